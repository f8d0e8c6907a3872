package io.dkron.worker.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobNeed;
import io.dkron.worker.JobRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TestWorkerPipelinesTest {
    private final JobRegistry jobs = new JobRegistry();
    private final JobDeclaration sales = JobDeclaration.pipeline("sales");

    private TestWorker worker() {
        return new TestWorker("shop", jobs, TestClock.at(Instant.parse("2030-01-01T00:00:00Z")));
    }

    @Test
    void aPipelineTakesItsBranchesAndItsHandlerRunsOnlyAfterAFailure() {
        JobDeclaration head = sales.withSchedule("@daily").with("params", Map.of("mode", Map.of("default", "all")));
        jobs.add(head.step("find"), run -> run.result("mode", run.params().get("mode")))
                .add(head.step("load").withNeeds(JobNeed.of("find").whenNot("mode", "dry")), run -> {
                    if (run.parentResult("find").get("mode").equals("broken")) {
                        throw new IllegalStateException("broken");
                    }
                })
                .add(head.step("send").withParents("load"), run -> {})
                .add(head.step("alert").withOnFailure(true), run -> run.output().print(run.failedSteps()));
        TestWorker worker = worker();

        assertThat(worker.advance(Duration.ofDays(1)))
                .map(Attempt::name)
                .containsExactly("sales-find", "sales-load", "sales-send");
        assertThat(worker.run("sales", Map.of("mode", "dry")))
                .map(Attempt::name)
                .containsExactly("sales-find");
        List<Attempt> broken = worker.run("sales", Map.of("mode", "broken"));
        assertThat(broken).map(Attempt::name).containsExactly("sales-find", "sales-load", "sales-alert");
        assertThat(broken.get(2).output()).isEqualTo("[load]");
    }

    @Test
    void whatNeedsAServerIsRefused() {
        jobs.add(sales.step("find"), run -> {})
                .add(sales.step("each").withForEach("find", "list"), run -> {})
                .add(sales.step("files").withWorkspace(true), run -> {})
                .add(
                        JobDeclaration.pipeline("days")
                                .withSchedule("@daily")
                                .withAfterPrevious(true)
                                .step("a"),
                        run -> {})
                .add(JobDeclaration.pipeline("orders").withTasks(1).step("a"), run -> {});
        TestWorker worker = worker();

        assertThat(worker.run("sales"))
                .filteredOn(attempt -> attempt.toString().contains("needs a server"))
                .map(Attempt::name)
                .containsExactlyInAnyOrder("sales-each", "sales-files");
        assertThat(worker.advance(Duration.ofDays(1)))
                .singleElement()
                .asString()
                .contains("after_previous, which needs a server");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> worker.run("sales-each"))
                .withMessageContaining("needs a server");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> worker.tasks().schedule("orders", "k", null))
                .withMessageContaining("need a server");
    }

    @Test
    void aKeyIsKnownForAsLongAsItsJobRemembersIt() {
        jobs.add(JobDeclaration.named("mail").withRemember(Duration.ofDays(3)), run -> {});
        TestWorker worker = worker();
        worker.tasks().schedule("mail", "k", null);

        worker.advance(Duration.ofDays(2));
        assertThat(worker.tasks().find("mail", "k")).isPresent();
        worker.advance(Duration.ofDays(2));
        assertThat(worker.tasks().find("mail", "k")).isEmpty();
    }
}
