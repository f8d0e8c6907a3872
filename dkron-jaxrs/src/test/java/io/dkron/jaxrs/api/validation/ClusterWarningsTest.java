package io.dkron.jaxrs.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterWarningsTest {
    private static final JobDefinition ANYWHERE =
            JobDefinition.named("a").executor("shell").build();
    private static final JobDefinition ON_DB = ANYWHERE.with()
            .set(JobFields.TAGS, new TreeMap<>(Map.of("role", "db:2")))
            .build();

    static Member node(MemberStatus status, Map<String, String> tags) {
        return new Member("id", "n1", "127.0.0.1", 1, 2, false, new TreeMap<>(tags), status, "j", Set.of("shell"), 0);
    }

    private static List<String> of(JobDefinition job, MemberStatus status, Map<String, String> tags) {
        return Warnings.messages(new ClusterWarnings(List.of(node(status, tags)), "eu", false).of(job));
    }

    @Test
    void aNodeCountsUntilItHasLeft() {
        assertThat(of(ON_DB, MemberStatus.ALIVE, Map.of("role", "db"))).isEmpty();
        assertThat(of(ON_DB, MemberStatus.FAILED, Map.of("role", "db"))).isEmpty();
        assertThat(of(ON_DB, MemberStatus.LEFT, Map.of("role", "db")))
                .containsExactly("no node matches the tags role=db: the job cannot run");
    }

    @Test
    void eachLastingReasonIsNamed() {
        Map<String, String> idle = Map.of("role", "db", Member.RUN_JOBS_TAG, "false");
        assertThat(of(ON_DB, MemberStatus.ALIVE, idle).toString()).contains("run-jobs: false");
        assertThat(of(ANYWHERE, MemberStatus.ALIVE, idle).toString()).contains("no node runs jobs");
        assertThat(of(ANYWHERE, MemberStatus.ALIVE, Map.of("region", "us")).toString())
                .contains("leader's region");
        JobDefinition heavy = ANYWHERE.with().set(JobFields.WEIGHT, 3).build();
        assertThat(of(heavy, MemberStatus.ALIVE, Map.of(Member.SLOTS_TAG, "2")).toString())
                .contains("weight 3");
        JobDefinition container = ANYWHERE.with().executor("docker").build();
        assertThat(of(container, MemberStatus.ALIVE, Map.of()).toString()).contains("executor docker");
    }

    @Test
    void aJobOfAnApplicationNeedsNoNode() {
        JobDefinition job = ANYWHERE.with()
                .executor("worker")
                .executorConfig(Map.of("app", "shop", "method", "pay"))
                .build();
        assertThat(of(job, MemberStatus.ALIVE, Map.of())).isEmpty();
    }

    @Test
    void anAddressNeedsAMailServer() {
        JobDefinition job = ANYWHERE.with().ownerEmail("ops@example.com").build();
        List<Member> nodes = List.of(node(MemberStatus.ALIVE, Map.of()));

        assertThat(new ClusterWarnings(nodes, "", true).of(job)).isEmpty();
        assertThat(new ClusterWarnings(nodes, "", false).of(job))
                .extracting(Problem::field)
                .containsExactly("owner_email");
    }
}
