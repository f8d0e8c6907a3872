package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.task.TaskRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompactRecordsTest extends TaskFixture {
    CompactRecordsTest() {
        super(Bench.led());
    }

    private String stored(String key) {
        return new String(bench.store.get(key).orElseThrow().value(), UTF_8);
    }

    private String storedJob() {
        return stored(bench.layout.keys().job(JOB));
    }

    private void runJob(int times) {
        save("'schedule':'@every 1m'");
        for (int i = 0; i < times; i++) {
            bench.pass(Duration.ofMinutes(1));
            bench.finishAll(ExecutionState.SUCCESS);
        }
    }

    @Test
    void aFullHistoryIsPacked() {
        runJob(JobState.MAX_RECENT - 1);
        int plain = storedJob().length();
        List<RecentGroup> before = bench.job("remind").state().recent();

        bench.pass(Duration.ofMinutes(1));

        assertThat(storedJob()).contains("packed_recent").hasSizeLessThan(plain / 2);
        assertThat(bench.job("remind").state().recent())
                .hasSize(JobState.MAX_RECENT)
                .containsSequence(before);
    }

    @Test
    void bothFormsOfPayloadsRunAndReplaceEachOther() {
        String large = "1".repeat(300);
        add("'key':'old','in':'1m','payload':'" + large + "'", "'key':'replaced','in':'1m','payload':'" + large + "'");
        ask(adding(true, "'key':'replaced','in':'1m','payload':3"));
        assertThat(taskKeysInStore())
                .filteredOn(key -> key.contains("task-payloads"))
                .hasSize(1);

        bench.restart(Reason.DOWN);
        bench.pass(Duration.ofMinutes(1));

        assertThat(bench.orders)
                .extracting(order -> order.variables().payload())
                .containsExactly("\"" + large + "\"", "3");
    }

    @ParameterizedTest
    @ValueSource(ints = {254, 255})
    void aPayloadIsKeptForARetryAndGoneAfterASuccess(int letters) {
        String text = "x".repeat(letters);
        add("'key':'a','payload':'" + text + "'");
        assertThat(taskKeysInStore().stream().anyMatch(key -> key.contains("task-payloads")))
                .isEqualTo(letters > 254);
        finish("a", ExecutionState.FAILED);

        ask(new TaskRequest.Retry("a"));
        assertThat(bench.orders.get(0).variables().payload()).contains(text);
        finish("a", ExecutionState.SUCCESS);

        assertThat(taskKeysInStore()).noneMatch(key -> stored(key).contains(text));
        assertThat(totals().payloadBytes()).isZero();
    }

    @Test
    void p41ASingleAddIsInTheNextCommit() {
        bench.holdCommits = true;
        bench.step(new Event.ChangeTasks(bench.now, bench.request(), JOB, adding(false, "'key':'a','in':'1h'")));
        int reads = reads();

        bench.step(new Event.ChangeTasks(bench.now, bench.request(), JOB, adding(false, "'key':'b','in':'1h'")));

        assertThat(reads()).as("while the first commit is in flight").isEqualTo(reads + 1);
        bench.commit(bench.held.remove(0));
        bench.commit(bench.held.remove(0));
        assertThat(task("b")).isPresent();
    }

    @Test
    void p41ATaskThatHasLeftTheMemoryIsReadOnlyOnceItIsStored() {
        bench.settings = Bench.withJobsHeap(bench.settings, 4_000);
        bench.restart(Reason.DOWN);
        bench.holdCommits = true;
        bench.step(new Event.ChangeTasks(bench.now, bench.request(), JOB, adding(false, "'key':'a','in':'1h'")));
        int reads = reads();

        bench.step(new Event.ChangeTasks(bench.now, bench.request(), JOB, adding(false, "'key':'a','in':'1h'")));

        assertThat(reads()).isEqualTo(reads);
        bench.releaseCommits();
        assertThat(reads()).isEqualTo(reads + 1);
        assertThat(totals().all()).isOne();
    }

    private int reads() {
        return (int) bench.effects.stream()
                .filter(effect -> effect instanceof Effect.ReadRecords read
                        && !read.keys().isEmpty())
                .count();
    }
}
