package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A blocked task costs nothing while it waits, and starts with the event that frees it. */
class TaskWakeUpTest extends MachineBench {
    private static final String TASKS = "'tasks':{}";

    TaskWakeUpTest() {
        join("a");
        bench.passInSeconds(15);
    }

    @Test
    void anEnabledJob() {
        runs.save("job", ANY, TASKS, "'disabled':true");
        assertWaitsFor(() -> bench.toggle("job"));
    }

    @Test
    void theStartOfAJob() {
        runs.save("job", ANY, TASKS, "'starts_at':'" + bench.now.plusSeconds(300) + "'");
        assertWaitsFor(() -> bench.pass(Duration.between(bench.now, lastWakeUp())));
    }

    @Test
    void theEndOfASuspension() {
        runs.save("job", ANY, TASKS);
        Optional<Instant> until = Optional.of(bench.now.plusSeconds(300));
        runs.queue.ask(request -> MaintenanceSamples.suspend(bench.now, request, "j*", until));
        assertWaitsFor(() -> bench.pass(Duration.between(bench.now, lastWakeUp())));
    }

    @Test
    void aLargerPool() {
        holdPool();
        assertWaitsFor(() -> runs.queue.pool("db", 2));
    }

    @Test
    void aJobThatNoLongerNeedsThePool() {
        holdPool();
        assertWaitsFor(() -> runs.save("job", ANY, TASKS));
    }

    @Test
    void aCancelledRunThatWasAheadAtThePool() {
        runs.queue.pool("db", 2);
        holdPool();
        runs.save("large", "'pools':{'db':2}");
        String ahead = runs.queue.enqueue("large");
        assertWaitsFor(() ->
                runs.queue.ask(request -> new Event.CancelQueued(bench.now, request, new JobName("large"), ahead)));
    }

    @Test
    void aNodeWithMoreSlots() {
        bench.members(withSlots("1"));
        runs.save("hog");
        bench.run("hog");
        take();
        runs.save("job", TASKS);
        assertWaitsFor(() -> bench.members(withSlots("2")));
    }

    @Test
    void aFirstNodeThatMatches() {
        set("a", MemberStatus.LEFT);
        runs.save("job", ANY, TASKS);
        assertWaitsFor(() -> join("b"));
    }

    @Test
    void aHigherParallel() {
        runs.save("job", ANY, "'tasks':{'parallel':1}");
        changeTasks(TaskFixture.adding(false, "'key':'first'"));
        take();
        assertWaitsFor(() -> runs.save("job", ANY, "'tasks':{'parallel':2}"));
    }

    @Test
    void aHigherRate() {
        runs.save("job", ANY, "'tasks':{'parallel':2,'rate':'1/h'}");
        changeTasks(TaskFixture.adding(false, "'key':'first'"));
        take();
        assertWaitsFor(() -> runs.save("job", ANY, "'tasks':{'parallel':2}"));
    }

    private Member withSlots(String slots) {
        return bench.member("node1", Map.of(Member.SLOTS_TAG, slots));
    }

    private void holdPool() {
        runs.save("hog", POOL);
        bench.run("hog");
        take();
        runs.save("job", ANY, TASKS, POOL);
    }

    private Instant lastWakeUp() {
        return bench.all(Effect.WakeAt.class).stream()
                .reduce((first, last) -> last)
                .orElseThrow()
                .at();
    }

    private void assertWaitsFor(Runnable change) {
        changeTasks(TaskFixture.adding(false, "'key':'task'"));
        bench.passInSeconds(70); // until the timers of other work have passed
        assertThat(bench.orders).isEmpty();
        assertThat(lastWakeUp()).isAfter(bench.now.plusSeconds(60));

        change.run();

        assertThat(TaskFixture.keyOf(take())).isEqualTo("task");
    }
}
