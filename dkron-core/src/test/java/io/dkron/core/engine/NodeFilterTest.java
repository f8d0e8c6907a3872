package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeFilterTest {
    private final NodeFilter filter = new NodeFilter("eu", Map.of());

    private String verdict(Map<String, String> tags, MemberStatus status, JobDefinition job) {
        Member member = new Member("id", "a1", "127.0.0.1", 1, 2, false, new TreeMap<>(tags), status, "j");
        return filter.check(member, job)
                .map(why -> why.text() + ": " + filter.describe(why, member, job))
                .orElse("matches");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dkron_slots    | 2     | ALIVE   | matches
            role           | db    | FAILED  | tags: lacks the tag role=web (it has role=db)
            dkron_run_jobs | false | ALIVE   | runs-no-jobs: has run-jobs: false
            dkron_slots    | 1     | ALIVE   | too-small: has slots: 1, less than the job's weight of 2
            region         | us    | ALIVE   | region: is in region us, but the leader is in eu
            region         | eu    | FAILED  | away: is out of reach
            region         | eu    | LEAVING | away: is shutting down
            region         | eu    | LEFT    | left: has left the cluster
            """)
    void eachReasonIsNamed(String key, String value, MemberStatus status, String expected) {
        Map<String, String> tags = new HashMap<>(Map.of("role", "web"));
        tags.put(key, value);
        JobDefinition job = JobDefinition.named("a")
                .tags(Map.of("role", "web:1"))
                .set(JobFields.WEIGHT, 2)
                .build();

        assertThat(verdict(tags, status, job)).isEqualTo(expected);
    }

    @Test
    void noMemberRunsTheJobOfAnApplication() {
        JobDefinition job = JobDefinition.named("a")
                .executor("worker")
                .executorConfig(Map.of("app", "billing", "method", "send"))
                .build();

        assertThat(verdict(Map.of(), MemberStatus.ALIVE, job))
                .isEqualTo("unsupported: is no worker of the application billing");
    }
}
