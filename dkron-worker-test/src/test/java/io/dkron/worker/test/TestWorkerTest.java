package io.dkron.worker.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobHandler;
import io.dkron.worker.JobNeed;
import io.dkron.worker.JobRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestWorkerTest {
    private final TestClock clock = TestClock.at(Instant.parse("2027-03-27T00:00:00Z"));
    private final JobRegistry jobs = new JobRegistry();

    private TestWorker worker() {
        return new TestWorker("billing", jobs, clock);
    }

    @Test
    void jobsRunInOrderWhileTheClockShowsTheirInstant() {
        jobs.add("daily", "@every 24h", run -> run.output().print(clock.instant()));
        jobs.add(
                JobDeclaration.named("night").withSchedule("0 30 2 * * *").withTimezone(ZoneId.of("Europe/Berlin")),
                run -> run.output().print(clock.instant()));
        jobs.add(JobDeclaration.named("off").withSchedule("@hourly").with("disabled", true), run -> {});

        assertThat(worker().advance(Duration.ofDays(2)))
                .map(attempt -> attempt.name() + " " + attempt.output())
                .containsExactly(
                        "night 2027-03-27T01:30:00Z",
                        "daily 2027-03-28T00:00:00Z",
                        "night 2027-03-28T01:00:00Z", // 02:30 does not exist on that day
                        "daily 2027-03-29T00:00:00Z");
    }

    @Test
    void startAndEndBoundASchedule() {
        jobs.add(
                JobDeclaration.named("season")
                        .withSchedule("@Daily")
                        .with("starts_at", "2027-04-01T00:00:00Z")
                        .with("expires_at", "2027-04-02T00:00:00Z"),
                run -> {});

        assertThat(worker().advance(Duration.ofDays(30)))
                .map(attempt -> attempt.scheduledAt().toString())
                .containsExactly("2027-04-01T00:00:00Z", "2027-04-02T00:00:00Z");
    }

    @Test
    void anInvalidResultFailsTheRunWithoutARetry() {
        jobs.add(JobDeclaration.named("a").withRetries(2), run -> run.result("b-c", "1"));

        List<Attempt> attempts = worker().run("a");

        assertThat(attempts).hasSize(1);
        assertThat(attempts.get(0).failure().orElseThrow()).hasMessageStartingWith("invalid result: the key \"b-c\"");
    }

    @Test
    void aFollowerGetsTheResultsOnceAllParentsHaveSucceeded() {
        jobs.add(JobDeclaration.named("a").withRetries(2), run -> run.result("n", "" + 10 / (run.attempt() - 1)));
        jobs.add(JobDeclaration.named("b"), run -> run.result("n", "2"));
        jobs.add(
                JobDeclaration.named("c").withParents("a", "b"),
                run -> run.output().print(run.parentResult("a") + " " + run.parentResult("b")));
        TestWorker worker = worker();

        List<Attempt> first = worker.run("a");
        assertThat(first).map(Attempt::isSuccess).containsExactly(false, true);
        assertThat(first.get(0).failure()).containsInstanceOf(ArithmeticException.class);
        assertThat(worker.run("b")).map(Attempt::output).containsExactly("", "{n=10} {n=2}");
        assertThat(worker.run("b")).map(Attempt::name).containsExactly("b");
    }

    private static JobDeclaration after(String name, JobNeed... needs) {
        return JobDeclaration.named(name).withNeeds(needs);
    }

    @ParameterizedTest
    @CsvSource({
        "all, find all publish:success/not_needed last:success",
        "mixed, find new publish:not_needed/success last:success",
        "none, find last:not_needed",
        "missing, find all! new! last:not_reached",
        "broken, find! alarm last:not_reached"
    })
    void aResultChoosesTheBranch(String mode, String ran) {
        jobs.add(
                JobDeclaration.named("find"),
                run -> run.result(mode.equals("broken") ? "-" : mode.equals("missing") ? "other" : "mode", mode));
        jobs.add(after("alarm", JobNeed.of("find").on("failure")), run -> {});
        jobs.add(after("all", JobNeed.of("find").when("mode", "all")), run -> {});
        jobs.add(after("new", JobNeed.of("find").when("mode", "new", "mixed")), run -> {});
        jobs.add(
                after("publish", JobNeed.of("all").optional(), JobNeed.of("new").optional()),
                run -> run.output()
                        .print(":" + run.parentState("all").orElseThrow() + "/"
                                + run.parentState("new").orElseThrow()));
        jobs.add(
                after("last", JobNeed.of("publish").on("always")),
                run -> run.output().print(":" + run.parentState("publish").orElseThrow()));

        assertThat(worker().run("find"))
                .map(attempt -> attempt.name() + (attempt.isSuccess() ? attempt.output() : "!"))
                .containsExactly(ran.split(" ", -1));
    }

    @Test
    void aToleratedFailureStartsFollowersUnlessTheirParameterSaysOtherwise() {
        Map<String, Object> dry = Map.of("dry", Map.of("default", "no"));
        jobs.add(JobDeclaration.named("rates").withAllowFailure(true).with("params", dry), run -> run.result("-", ""));
        jobs.add(
                JobDeclaration.named("report")
                        .withParents("rates")
                        .with("params", Map.of("dry", Map.of("default", "no", "inherit", true)))
                        .withWhen("dry", "no"),
                run -> run.result("rates", run.parentState("rates").orElseThrow()));
        TestWorker worker = worker();

        assertThat(worker.run("rates")).map(Attempt::result).containsExactly(Map.of(), Map.of("rates", "tolerated"));
        assertThat(worker.run("rates", Map.of("dry", "yes"))).map(Attempt::name).containsExactly("rates");
    }

    @Test
    void aJoinRunsOnceAndNeverWithAnEndOfAnEarlierChainRun() {
        jobs.add(JobDeclaration.named("a").withSchedule("@daily"), run -> {});
        jobs.add(
                JobDeclaration.named("b").withParents("a"),
                run -> run.result("n", "" + 1 / (run.scheduledDate().getDayOfMonth() - 28)));
        jobs.add(JobDeclaration.named("c").withParents("a"), run -> run.result("day", "" + run.scheduledDate()));
        jobs.add(
                JobDeclaration.named("d").withParents("a", "b", "c"),
                run -> run.output().print(run.parentResult("c")));

        assertThat(worker().advance(Duration.ofDays(2)))
                .filteredOn(attempt -> attempt.name().equals("d"))
                .map(Attempt::output)
                .containsExactly("{day=2027-03-29}");
    }

    @Test
    void theStepsOfAChainRunShareItsIdAndThePreviousInstant() {
        JobHandler print = run -> run.output()
                .print(run.chainRun().orElse("none") + " "
                        + run.previousScheduledAt().orElse(null));
        jobs.add(JobDeclaration.named("a").withSchedule("0 0 6 * * MON-FRI"), print);
        jobs.add(JobDeclaration.named("b").withParents("a"), print);
        jobs.add(JobDeclaration.named("alone").withSchedule("@every 60h"), print);

        assertThat(worker().advance(Duration.ofDays(3)))
                .map(Attempt::output)
                .containsExactly("1 2027-03-26T06:00:00Z", "1 2027-03-26T06:00:00Z", "none null");
    }

    @Test
    void parametersHaveTheirDefaults() {
        jobs.add(
                JobDeclaration.named("a").with("params", Map.of("limit", Map.of("type", "integer", "default", 100))),
                run -> run.result("limit", run.params().get("limit")));

        assertThat(worker().run("a").get(0).result()).containsEntry("limit", "100");
        assertThat(worker().run("a", Map.of("limit", "5")).get(0).result()).containsEntry("limit", "5");
        assertThatIllegalArgumentException().isThrownBy(() -> worker().run("a", Map.of("limt", "5")));
    }

    @Test
    void aScheduleThatAServerRefusesFailsTheTest() {
        jobs.add("a", "0 0 25 * * *", run -> {});

        assertThatIllegalArgumentException().isThrownBy(this::worker).withMessageContainingAll("billing-a", "hour");
    }

    @Test
    void aCycleFailsTheTest() {
        jobs.add(JobDeclaration.named("a").withParents("b"), run -> {});
        jobs.add(JobDeclaration.named("b").withParents("a"), run -> {});

        assertThatIllegalArgumentException().isThrownBy(this::worker).withMessageContaining("cycle");
    }

    @Test
    void aFollowerGetsTheDateAndTheInheritedValuesOfTheFirstJob() {
        jobs.add(
                JobDeclaration.named("a")
                        .withTimezone(ZoneId.of("America/New_York"))
                        .with("params", Map.of("region", Map.of(), "limit", Map.of("default", "1"))),
                run -> {});
        jobs.add(
                JobDeclaration.named("b").withParents("a").with("params", Map.of("region", Map.of("inherit", true))),
                run -> run.output().print(run.scheduledDate() + " " + run.params()));

        assertThat(worker().run("a", Map.of("region", "us")))
                .map(Attempt::output)
                .containsExactly("", "2027-03-26 {region=us}");
    }
}
