package io.dkron.worker.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.Task;
import io.dkron.client.TaskRequest;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import io.dkron.worker.NoRetryException;
import io.dkron.worker.PayloadConverter;
import io.dkron.worker.RetryAtException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TestWorkerTasksTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration DAY = Duration.ofDays(1);

    /** The kit has no JSON library. */
    private static final class Numbers implements PayloadConverter {
        @Override
        public String toJson(Object payload) {
            return payload.toString();
        }

        @Override
        public Object fromJson(String json, Type type) {
            return Integer.valueOf(json);
        }
    }

    private final TestClock clock = TestClock.at(START);
    private final List<String> calls = new ArrayList<>();
    private final TestWorker worker = new TestWorker(
            "billing",
            new JobRegistry(new Numbers())
                    .addTask(JobDeclaration.named("remind").withRetries(1), Integer.class, this::remind),
            clock);
    private final DkronTasks tasks = worker.tasks();

    private void remind(Integer number, JobRun run) {
        String key = run.taskKey().orElseThrow();
        calls.add(key + "=" + number + " on day "
                + Duration.between(START, clock.instant()).toDays());
        if (key.equals("again") && number > 0) {
            tasks.schedule("remind", TaskRequest.of(key).withDelay(DAY).withReplace(), number - 1);
        } else if (number < 0) {
            throw new IllegalStateException("negative");
        }
    }

    @Test
    void aTaskRunsAtItsTimeUnlessItIsCancelled() {
        tasks.schedule("remind", "unpaid", 17, START.plus(DAY.multipliedBy(3)));
        tasks.schedule("remind", "paid", 18, START.plus(DAY.multipliedBy(3)));

        assertThat(worker.advance(DAY)).isEmpty();
        tasks.cancel("remind", "paid");

        assertThat(worker.advance(DAY.multipliedBy(2))).map(Attempt::taskKey).containsExactly(Optional.of("unpaid"));
        assertThat(calls).containsExactly("unpaid=17 on day 3");
        assertThat(tasks.find("remind", "unpaid").map(Task::state)).contains("success");
    }

    @Test
    void aKnownKeyChangesNothingForADayUnlessItIsReplaced() {
        tasks.cancel("remind", "early");
        tasks.schedule("remind", "early", 1);
        tasks.schedule("remind", "kept", 1);
        tasks.schedule("remind", "kept", 2);
        tasks.schedule("remind", "replaced", 1);
        tasks.schedule("remind", TaskRequest.of("replaced").withReplace(), 2);
        worker.advance(DAY.plusSeconds(1));
        tasks.schedule("remind", "kept", 3);
        worker.advance(Duration.ZERO);

        assertThat(calls).containsExactly("kept=1 on day 0", "replaced=2 on day 0", "kept=3 on day 1");
    }

    @Test
    void retriesTakeNoTimeUnlessTheMethodDecides() {
        List<String> attempts = new ArrayList<>();
        JobRegistry jobs = new JobRegistry(new Numbers())
                .addTask(JobDeclaration.named("call").withRetries(4), Integer.class, (giveUpAt, run) -> {
                    attempts.add(Duration.between(START, clock.instant()).toSeconds()
                            + (run.isLastAttempt() ? " last" : ""));
                    if (run.attempt() == giveUpAt) {
                        throw new NoRetryException("refused");
                    }
                    throw run.attempt() == 4
                            ? new RetryAtException(START.plusSeconds(500), "busy")
                            : new IllegalStateException();
                });
        TestWorker calling = new TestWorker("billing", jobs, clock);

        calling.tasks().schedule("call", "a", 0);
        calling.advance(Duration.ofSeconds(1_000));
        calling.tasks().schedule("call", "b", 1);
        calling.advance(DAY);

        assertThat(attempts).containsExactly("0", "0", "0", "0", "500 last", "1000");
    }

    @Test
    void aCallerLearnsOfAKnownKeyAndCanRunItsTaskNow() {
        assertThat(tasks.scheduleDirectly("remind", TaskRequest.of("a").withDelay(DAY), 1))
                .isTrue();
        assertThat(tasks.scheduleDirectly("remind", TaskRequest.of("a"), 2)).isFalse();
        assertThat(tasks.runNow("remind", "a")).isTrue();

        worker.advance(Duration.ZERO);

        assertThat(calls).containsExactly("a=1 on day 0");
        assertThat(tasks.runNow("remind", "a")).isFalse();
    }

    @Test
    void aPartitionGoesByTheTimeAskedForEvenAPastOne() {
        tasks.schedule("remind", TaskRequest.of("now").withPartition("p"), 1);
        tasks.schedule("remind", TaskRequest.of("past").withPartition("p").withTime(START.minus(DAY)), 1);

        worker.advance(Duration.ZERO);

        assertThat(calls).containsExactly("past=1 on day 0", "now=1 on day 0");
    }

    @Test
    void aRunningTaskCanScheduleItsSuccessor() {
        tasks.schedule("remind", "again", 2);

        worker.advance(DAY.multipliedBy(9));

        assertThat(calls).containsExactly("again=2 on day 0", "again=1 on day 1", "again=0 on day 2");
    }

    @Test
    void aPartitionWaitsForRetriesButNotForATaskThatHasFailed() {
        tasks.schedule("remind", TaskRequest.of("first").withPartition("p"), -1);
        tasks.schedule("remind", TaskRequest.of("second").withPartition("p"), 1);

        worker.advance(Duration.ZERO);

        assertThat(calls).containsExactly("first=-1 on day 0", "first=-1 on day 0", "second=1 on day 0");
        assertThat(tasks.find("remind", "first").flatMap(Task::error).orElseThrow())
                .contains("negative");
    }
}
