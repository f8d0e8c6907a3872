package io.dkron.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeploymentReaderTest {
    private static JobDefinition joinWith(String field) {
        List<Object> declarations = Stream.of(
                        "{'name':'a'}",
                        "{'name':'b'}",
                        "{'name':'c','needs':[{'job':'shop-a'},{'job':'shop-b'}]," + field + "}")
                .map(each -> Json.read(each.replace('\'', '"')))
                .toList();
        Problems problems = new Problems();
        Deployment deployment = new DeploymentReader("shop", problems).read("1", declarations);
        assertThat(problems.list()).isEmpty();
        return deployment.jobs().getLast();
    }

    @Test
    void aDeclaredJoinCanTakeTheNewestRuns() {
        assertThat(joinWith("'join_newest':true").get(JobFields.JOIN_NEWEST)).isTrue();
    }

    @Test
    void aDeclaredJoinCanNameTheStartOfItsRounds() {
        assertThat(joinWith("'round_starts_with':'shop-b'").get(JobFields.ROUND_STARTS_WITH))
                .contains(new JobName("shop-b"));
    }
}
