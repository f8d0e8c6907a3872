package io.dkron.core.notification;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Need;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BlockedJobFinderTest {
    private final Map<JobName, JobDefinition> jobs = new TreeMap<>();

    private JobDefinition add(String name, String owner, String parent, Need.Outcome on) {
        JobDefinition job = JobDefinition.named(name)
                .set(JobFields.OWNER, owner)
                .set(JobFields.NEEDS, List.of(new Need(new JobName(parent), on)))
                .build();
        jobs.put(job.name(), job);
        return job;
    }

    @Test
    void itNamesTheOwnersJobsThatNeedASuccessAndCountsTheOthers() {
        JobDefinition failed = add("load", "shop", "extract", Need.Outcome.SUCCESS);
        add("publish", "shop", "load", Need.Outcome.SUCCESS);
        add("audit", "finance", "publish", Need.Outcome.SUCCESS);
        add("mail", "shop", "audit", Need.Outcome.SUCCESS);
        add("cleanup", "shop", "load", Need.Outcome.ALWAYS);
        add("page", "shop", "load", Need.Outcome.FAILURE);
        BlockedJobFinder finder = new BlockedJobFinder(
                name -> Optional.ofNullable(jobs.get(name)),
                parent -> jobs.values().stream()
                        .filter(job -> job.parents().contains(parent))
                        .map(JobDefinition::name)
                        .toList());

        assertThat(finder.describe(failed)).isEqualTo("mail, publish, 1 other job");
    }
}
