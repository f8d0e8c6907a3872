package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.FAR;
import static io.dkron.core.engine.SituationBench.NIGHTLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.SituationBench;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WaitExplainerTest {
    private static final String DB = "'pools':{'db':1}";
    private static final String ON_AGENT = FAR + ",'misfire_grace':'1h'";

    private final SituationBench bench = new SituationBench();

    /** The switch has no default, so a new reason of the engine needs a case. */
    @ParameterizedTest
    @EnumSource(
            value = WaitReason.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"QUARANTINE", "INACTIVE"})
    void aQueuedRunSaysWhatItWaitsFor(WaitReason reason) {
        String job = "shop-mail";
        String cause = switch (reason) {
            case QUARANTINE, INACTIVE -> throw new AssertionError("the job's own state comes first");
            case PREVIOUS_DAY -> {
                bench.save(
                        job,
                        NIGHTLY
                                + ",'executor':'pipeline','tags':{},'metadata':{'dkron_pipeline':'shop-mail'},'overlap':'queue','after_previous':true");
                bench.backfill(job, "2024-02-29", "2024-02-29");
                yield "the day before it is not known to be done yet";
            }
            case POOL -> {
                queueBehind("vacuum", job, DB);
                yield "pool db is held by vacuum";
            }
            case OVERLAP -> {
                bench.save(job, "'overlap':'queue','overlap_scope':'chain'");
                bench.follower("slow", job);
                bench.run(job);
                bench.succeed(job);
                bench.run(job);
                yield "an earlier run of the pipeline has not ended";
            }
            case SUSPENSION -> {
                bench.save("extract", NIGHTLY);
                bench.follower(job, "extract");
                bench.suspend(job);
                bench.backfill("extract", "2024-02-29", "2024-02-29");
                bench.succeed("extract");
                yield "the job is suspended";
            }
            // The store does not tell these three apart, so they share a message.
            case NO_WORKER, WORKERS_UNKNOWN, WORKERS_BUSY -> {
                bench.methodWithoutWorker();
                bench.run(job);
                yield "no worker of shop has taken it yet";
            }
            case NODE_FULL -> {
                queueBehind("hog", job, ON_AGENT);
                yield "its nodes are full";
            }
            case CORDON -> {
                queueBehind("hog", job, ON_AGENT);
                bench.cordon("far");
                yield "its nodes are cordoned";
            }
            case NODE_AWAY -> {
                queueBehind("hog", job, ON_AGENT);
                bench.far(MemberStatus.FAILED);
                yield "its nodes are down or stopping";
            }
        };
        assertThat(bench.explain(job)).isEqualTo("queued: Queued: " + cause + ".");
    }

    @Test
    void aRunningJobSaysWhereAndForHowLong() {
        bench.save("vacuum");
        bench.run("vacuum");
        assertThat(bench.explain("vacuum")).isEqualTo("running: Running on node1.");
        bench.pass(Duration.ofMinutes(12));
        assertThat(bench.explain("vacuum")).isEqualTo("running: Running for 12 minutes on node1.");
    }

    @Test
    void aRetrySaysWhenItStarts() {
        bench.save("flaky", "'retries':1,'retry_delay':'1h','retry_max_delay':'1h'");
        bench.run("flaky");
        bench.fail("flaky");
        Instant due = bench.executions("flaky").stream()
                .flatMap(run -> run.notBefore().stream())
                .findFirst()
                .orElseThrow();
        Situation situation = bench.situation("flaky");
        assertThat(situation.nextRetry()).contains(due);
        assertThat(bench.explain("flaky"))
                .isEqualTo("retrying: Attempt 1 failed; the next one starts at "
                        + MessageText.time(due, situation.zone()) + ".");
    }

    @Test
    void aWaveSaysWhenItStarts() {
        bench.save("patch", "'tags':{},'wave':{'size':1,'pause':'1h'}");
        bench.run("patch");
        bench.succeed("patch");
        assertThat(bench.explain("patch")).isEqualTo("waiting: Waiting: wave 2 starts at 2026-03-01 11:00 UTC.");
    }

    @Test
    void aScheduledRunWaitsForCordonedNodesOutsideTheQueue() {
        bench.cordon("far");
        bench.save("due", ON_AGENT, "'schedule':'@every 1s'");
        bench.pass(Duration.ofSeconds(2));
        assertThat(bench.explain("due")).isEqualTo("waiting: Waiting: its nodes are cordoned.");
    }

    @Test
    void aFollowerWaitsForItsQueuedParent() {
        queueBehind("vacuum", "report", DB);
        bench.follower("mail", "report");
        assertThat(bench.explain("mail")).isEqualTo("waiting: Waiting for report, whose run has not started yet.");
    }

    private void queueBehind(String holder, String job, String fields) {
        bench.pool("db", 1);
        for (String name : List.of(holder, job)) {
            bench.save(name, fields);
            bench.run(name);
        }
    }

    @Test
    void aTaskNamesThePoolAtWhichItYieldsToAQueuedRun() {
        bench.pool("db", 2);
        bench.save("hog", DB);
        bench.save("large", "'pools':{'db':2}");
        bench.save("remind", DB, "'tasks':{}");
        bench.run("hog");
        bench.run("large");
        bench.addTask("remind");
        bench.pass(Duration.ofSeconds(10));

        assertThat(bench.explain("remind")).endsWith("pool db keeps its free slots for a queued run.");
    }
}
