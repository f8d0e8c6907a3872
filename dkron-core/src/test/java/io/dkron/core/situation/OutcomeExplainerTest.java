package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.NIGHTLY;
import static io.dkron.core.engine.SituationBench.night;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OutcomeExplainerTest {
    private final SituationBench bench = new SituationBench();

    @ParameterizedTest
    @EnumSource(JobStatus.class)
    void eachStatusIsExplained(JobStatus status) {
        bench.save("job", "'tags':{}");
        if (status != JobStatus.NONE) {
            bench.run("job");
        }
        String expected = switch (status) {
            case NONE -> "untriggered: It has not run yet.";
            case RUNNING -> "running: Running on far and node1.";
            case SUCCESS -> {
                bench.succeed("job", "job");
                yield "success: The last run, at 2026-03-01 10:00 UTC, succeeded.";
            }
            case FAILED -> {
                bench.fail("job", "job");
                yield "failed: The last run, at 2026-03-01 10:00 UTC, failed.";
            }
            case PARTIALLY_FAILED -> {
                bench.succeed("job");
                bench.fail("job");
                yield "partially_failed: The last run, at 2026-03-01 10:00 UTC, failed on some nodes.";
            }
            case CANCELLED -> {
                bench.cancel("job");
                bench.finish(ExecutionState.CANCELLED, "job", "job");
                yield "cancelled: The last run, at 2026-03-01 10:00 UTC, was cancelled.";
            }
        };
        assertThat(bench.explain("job")).isEqualTo(expected);
    }

    /** The tests of the engine show when it records each reason. */
    @ParameterizedTest
    @EnumSource(MissedFirings.Reason.class)
    void eachMissIsExplainedBeforeAnEarlierSuccess(MissedFirings.Reason reason) {
        bench.save("job", NIGHTLY);
        bench.run("job");
        bench.succeed("job");
        bench.outageUntil(2, 10);
        bench.storeMisses("job", new MissedFirings(reason, 1, night(2), night(2)));

        String missed = "missed: Missed the run of 2026-03-02 02:00 UTC: ";
        String skipped = "skipped: Skipped the run of 2026-03-02 02:00 UTC: ";
        String expected = switch (reason) {
            case DOWN -> missed + "no server was up.";
            case NO_LEADER -> missed + "there was no leader.";
            case STORE -> missed + "the store was unavailable.";
            case MISFIRE -> missed + "it was too late by the job's misfire policy.";
            case ROLLBACK -> missed + "the store went back in time, so it is unknown whether it ran.";
            case FORBID -> skipped + "another run of the job was running, or took its place in the queue.";
            case SUSPENDED -> skipped + "the job was suspended.";
            case CORDONED -> missed + "its nodes were cordoned.";
            case QUEUE_FULL -> missed + "the queue was full.";
            case QUEUE_TIMEOUT -> missed + "it waited for longer than the job's queue_timeout.";
            case CANCELLED -> skipped + "it was cancelled, or the job was disabled, while it waited.";
            case QUARANTINED -> missed + "the job was quarantined.";
            case NO_TARGET -> missed + "no node or worker could run it.";
            case RESULTS_TOO_LARGE -> missed + "the results of its parents were too large.";
            case RESULTS_DIFFER -> missed + "the nodes of a parent wrote different results.";
            case MISSING_KEY -> missed + "a result lacks a key that its condition needs.";
            case CHAIN_TIMEOUT -> missed + "its chain_timeout had passed.";
            case INCOMPLETE_PERIOD -> missed + "its parents had not all succeeded for that period.";
        };
        assertThat(bench.explain("job")).isEqualTo(expected);
    }

    @Test
    void aDisabledJobSaysSo() {
        bench.save("job", "'disabled':true");
        assertThat(bench.explain("job")).isEqualTo("disabled: The job is disabled.");
    }

    @Test
    void aSuspendedJobSaysByWhomAndWhyAndPromisesNoRun() {
        bench.save("job", NIGHTLY);
        bench.suspend("job");
        assertThat(bench.explain("job")).isEqualTo("suspended: Suspended by anna: upgrade.");
        assertThat(bench.situation("job").nextRun()).isEmpty();
    }

    @Test
    void aQuarantinedJobSaysSo() {
        bench.save("job");
        bench.storeQuarantine("job");
        assertThat(bench.explain("job"))
                .isEqualTo("quarantined: Quarantined: the scheduler failed on this job, and starts no run of it.");
    }

    @Test
    void theAdviceNamesTheRunThatFailedSinceALaterOneMayNotCount() {
        bench.save("report");
        bench.run("report");
        bench.fail("report");

        assertThat(bench.reasons("report").get(0).details())
                .containsEntry(
                        "advice",
                        "Read its output: dkron job logs report "
                                + bench.executions("report").get(0).group());
    }
}
