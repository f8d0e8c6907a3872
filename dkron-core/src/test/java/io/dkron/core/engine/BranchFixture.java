package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.job.JobName;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A fork whose branches {@code left} and {@code right} meet in {@code join}, on the second of March. */
abstract class BranchFixture {
    final VerdictBench pipeline = new VerdictBench();
    final RunBench runs = pipeline.days.runs;
    final ChainBench chains = pipeline.chains;
    final Bench bench = pipeline.bench;

    void passUntil(int day, int hour) {
        bench.pass(Duration.between(bench.now, march(day, hour)));
    }

    String verdict(String job) {
        Verdict verdict = pipeline.verdict(job, 2);
        return (verdict.state().text() + " " + verdict.reason()).strip();
    }

    Optional<String> resumeRefusal(ChainRun run, String... from) {
        ChainRunRecords stored = chains.stored.records(run);
        return pipeline.explainer()
                .droppedWork(
                        pipeline.explainer().forResume(stored),
                        Stream.of(from).findFirst().map(JobName::new));
    }

    static String when(String mode) {
        return "'needs':[{'job':'extract','when':{'mode':'" + mode + "'}}]";
    }

    void branches(String... extract) {
        runs.save("extract", extract.length == 0 ? daily(2) : daily(2) + "," + extract[0]);
        runs.save("left", when("all"), "'expect':{'done_by':'05:00'}");
        runs.save("right", when("new"), "'expect':{'done_by':'05:00'}");
        runs.save("join", "'needs':[{'job':'left','optional':true},{'job':'right','optional':true}]");
        passUntil(2, 2);
    }

    static String inRegion(String region) {
        return "'parent_job':'extract','params':{'region':{'default':'','inherit':true}},'when':{'region':'" + region
                + "'}";
    }

    void regions() {
        runs.save("extract", daily(2), "'params':{'region':{'default':'eu'}}");
        runs.save("left", inRegion("eu"));
        runs.save("right", inRegion("us"));
        runs.save("join", "'needs':[{'job':'left','optional':true},{'job':'right','optional':true}]");
        passUntil(2, 2);
    }

    /** As a person does, so that the change is recorded. */
    void edit(String job, String... fields) {
        bench.pass(Duration.ofSeconds(2));
        bench.recordsSaves = true;
        runs.save(job, fields);
    }

    /** The second of March, with all jobs that these tests use. */
    RepairPlan planFrom(String... start) {
        return pipeline.planDays(
                List.of("extract", "rates", "prices", "right", "left", "join", "publish"),
                2,
                2,
                Caller.SYSTEM,
                Set.of(start));
    }

    /** Such as {@code step-gone [load]}; empty text if the day has not changed. */
    String change() {
        return planFrom().changed().stream()
                .map(day -> day.cause().text() + " "
                        + day.start().stream().map(Verdict::job).toList())
                .collect(Collectors.joining("; "));
    }

    /** Returns what ran, such as {@code left 03-02}. */
    List<String> repairFrom(String... start) {
        return pipeline.during(() -> pipeline.commands(planFrom(start)).forEach(Runnable::run));
    }
}
