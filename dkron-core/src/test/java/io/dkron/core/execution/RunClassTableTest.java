package io.dkron.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the manual's table from {@link RunClass}. With {@code -Ddkron.write=true} it rewrites the page. */
class RunClassTableTest {
    private static final Path PAGE = Path.of("../docs/6-reference/runs.md");
    private static final String HEADER =
            "| a run | regular | rerun | backfill | task or item | step of a pipeline's task |\n|---|---|---|---|---|---|\n";
    private static final long GROUP = 1;

    /** Each variant differs from it in one way, and names the cells that it changes. */
    private static final Job PLAIN = job(JobDefinition.named("a").schedule("@daily"), GROUP + 1);

    private static final List<Variant> VARIANTS = List.of(
            new Variant(
                    "if the job has neither schedule nor parents",
                    job(JobDefinition.named("a").schedule("@manually"), GROUP + 1)),
            new Variant(
                    "if the job forbids overlap or has pools",
                    job(
                            JobDefinition.named("a").schedule("@daily").set(JobFields.CONCURRENCY, Concurrency.FORBID),
                            GROUP + 1)),
            new Variant(
                    "if no newer instant has run", job(JobDefinition.named("a").schedule("@daily"), GROUP)));

    private static final List<String> ROWS = List.of(
            row(
                    "decides the job's status, `last_success`, `last_error`, `suspend_after`, `unusual`, and the metrics of its last execution",
                    (each, job) -> each.affectsHealth(job, GROUP)),
            row(
                    "repairs a failure of the job's newest instant, and meets the `done_by` of its own",
                    RunClass::repairsHealth),
            row(
                    "counts in the job's counters and [reports](../2-jobs/alerts.md)",
                    (each, job) -> each.countsInTotals(job.definition())),
            row(
                    "counts in the [metrics](../5-operations/monitoring.md#of-single-jobs) of executions",
                    RunClass::countsInMetrics),
            row("is [notified](../2-jobs/notifications.md) when it fails", RunClass::isNotified),
            row("is notified when it succeeds, as `notify_on` says", RunClass::notifiesOfSuccess),
            row("is watched by `longest`", (each, job) -> each.isTimed(job.definition())),
            row(
                    "can stand for a scheduled run, and make up for a [missed one](alerts.md#missed-runs)",
                    RunClass::servesSchedule),
            row(
                    "makes a scheduled run skip if the job forbids [overlap](queues.md#overlap); otherwise that run waits",
                    RunClass::isFresh),
            row(
                    "is stopped by [`chain_timeout`](../3-pipelines/branches.md#set-a-deadline), unless a repair started it",
                    RunClass::hasDeadline),
            row("is cancelled by `overlap: replace`", RunClass::isReplaceable),
            row("sets the next run of `@after`, and deletes an `ephemeral` job", RunClass::advancesJob),
            row(
                    "takes only [pool and node slots](../2-jobs/queues.md) for which no other run waits",
                    RunClass::yieldsSlots),
            row("gives its pool slots back until its retry", RunClass::retriesAsNewRun),
            cells(
                    "shares the limits of [retention](jobs.md#retention) with",
                    each -> each.retainedWith().text() + " runs"));

    private record Variant(String condition, Job job) {}

    @Test
    void everyClassHasAHeading() {
        assertThat(HEADER.lines()).allMatch(line -> line.split("\\|").length == RunClass.values().length + 2);
    }

    @Test
    void theManualShowsTheTable() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf(HEADER);
        String shown = page.substring(start, page.indexOf("\n\n", start) + 1);
        String table = HEADER + String.join("", ROWS);
        if (Boolean.getBoolean("dkron.write")) {
            Files.writeString(PAGE, page.replace(shown, table));
        } else {
            assertThat(shown).isEqualTo(table);
        }
    }

    @Test
    void eachRuleHasARow() {
        assertThat(Stream.of(RunClass.class.getDeclaredMethods())
                        .map(Method::getName)
                        .filter(name -> !name.matches("values|valueOf|text|.*\\$.*")))
                .hasSameSizeAs(ROWS);
    }

    private static Job job(JobDefinition.Builder definition, long newestGroup) {
        return new Job(
                definition.build(),
                JobState.created("uid", Instant.EPOCH)
                        .with()
                        .addRecent(new RecentGroup(newestGroup, Instant.EPOCH, JobStatus.SUCCESS, Duration.ZERO), 1)
                        .build());
    }

    private static String row(String name, Predicate<RunClass> rule) {
        return row(name, (each, job) -> rule.test(each));
    }

    private static String row(String name, BiPredicate<RunClass, Job> rule) {
        return cells(
                name,
                each -> rule.test(each, PLAIN)
                        ? "yes"
                        : VARIANTS.stream()
                                .filter(variant -> rule.test(each, variant.job()))
                                .map(Variant::condition)
                                .findFirst()
                                .orElse("no"));
    }

    private static String cells(String name, Function<RunClass, String> cell) {
        return Stream.of(RunClass.values()).map(cell).collect(Collectors.joining(" | ", "| " + name + " | ", " |\n"));
    }
}
