package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The record of a feature's first use. */
class FeatureUseTest {
    private static final FeatureSet USED = FeatureSet.parse("weekday-before-last-day");

    private final Bench bench = Bench.led();
    private final String key = bench.layout.keys().leader();

    private static JobDefinition.Builder withFeature() {
        return Bench.manual("close").schedule("0 0 0 L-3W * ?");
    }

    private LeaderRecord stored() {
        return LeaderRecords.JSON.read(bench.store.get(key).orElseThrow().value());
    }

    private void anotherVersionRecords(FeatureSet features) {
        LeaderRecord last = stored();
        LeaderRecord next = new LeaderRecord(last.clusterId(), last.term() + 1, "other", "x", 0, last.beat(), features);
        assertThat(bench.store.commit(new Batch().put(key, LeaderRecords.JSON.write(next))))
                .isInstanceOf(CommitResult.Committed.class);
    }

    @Test
    void p26TheBatchOfTheFirstUseRecordsIt() {
        bench.holdCommits = true;
        bench.step(new Event.Save(
                bench.now, bench.request(), withFeature().build(), List.of(), Condition.NONE, false, false));

        assertThat(bench.held).singleElement().satisfies(commit -> {
            var writes = commit.batch().writes();
            assertThat(writes).containsKey(bench.layout.keys().job(new JobName("close")));
            assertThat(LeaderRecords.JSON.read(writes.get(key).orElseThrow()).features())
                    .isEqualTo(USED);
        });
    }

    @Test
    void p26TheRecordOutlivesTheJobAndTheLeader() {
        assertThat(bench.restore(withFeature())).isInstanceOf(Outcome.Restored.class);
        assertThat(bench.delete("close", false)).isInstanceOf(Outcome.Deleted.class);
        bench.restart(Reason.DOWN);
        assertThat(stored().features()).isEqualTo(USED);
    }

    @Test
    void p26DryRunsRefusalsAndTakeoversAreNoUse() {
        Request dryRun = bench.request();
        bench.step(new Event.Save(bench.now, dryRun, withFeature().build(), List.of(), Condition.NONE, false, true));
        assertThat(bench.answer(dryRun)).isInstanceOf(Outcome.Checked.class);
        assertThat(bench.save(withFeature().parent(new JobName("missing")))).isInstanceOf(Outcome.ParentNotFound.class);
        assertThat(bench.save(Bench.manual("plain"))).isInstanceOf(Outcome.Saved.class);
        bench.restart(Reason.DOWN);

        assertThat(stored().features()).isEqualTo(FeatureSet.NONE);
    }

    @Test
    void p26ANewLeaderRecordsWhatAnEarlierVersionUsed() {
        bench.save(withFeature());
        anotherVersionRecords(FeatureSet.NONE);
        bench.restart(Reason.DOWN);
        assertThat(stored().features()).isEqualTo(USED);
    }

    @Test
    void p26AServerThatLacksAFeatureInUseDoesNotTakeOver() {
        anotherVersionRecords(USED.plus(FeatureSet.parse("time-travel")));
        LeaderRecord before = stored();

        assertThat(TakeoverAttempt.run(bench.store, bench.layout, "node1", Reason.DOWN, () -> "uid", bench.now))
                .isInstanceOfSatisfying(
                        Takeover.Result.Failed.class,
                        failed -> assertThat(failed.reason()).contains("lacks: time-travel;"));
        assertThat(stored()).isEqualTo(before);
    }
}
