package io.dkron.server.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.WorkFailedException;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EngineLoopTest {
    private final List<Effect> performed = new CopyOnWriteArrayList<>();
    private final AtomicInteger brains = new AtomicInteger();
    private volatile Function<Event, List<Effect>> brain = event -> List.of();
    private final AtomicReference<Throwable> end = new AtomicReference<>();
    private volatile Duration setBack = Duration.ZERO;
    private EngineLoop loop;
    private Thread thread;

    @AfterEach
    void stop() throws InterruptedException {
        if (loop != null) {
            loop.stop(Duration.ofSeconds(10));
            thread.join();
        }
    }

    @Test
    void aRequestGetsTheAnswerThatTheEngineGivesIt() {
        brain = event -> event instanceof Event.Pause p
                ? List.of(new Effect.Answer(p.request().id(), new Outcome.PauseSet(p.paused())))
                : List.of();
        start();
        assertThat(ask("a")).isEqualTo(new Outcome.PauseSet(true));
    }

    @Test
    void p16OneKeyAskedTwiceAtATimeGetsTwoAnswers() {
        brain = event -> event instanceof Event.Tick
                ? List.of(
                        new Effect.Answer("a", new Outcome.PauseSet(true)),
                        new Effect.Answer("a", new Outcome.PauseSet(true)))
                : List.of();
        start();
        CompletableFuture<Outcome> first = pause("a");
        CompletableFuture<Outcome> second = pause("a");
        loop.tell(Event.Tick::new);
        assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(10, TimeUnit.SECONDS);
    }

    @Test
    void theEngineIsWokenWhenItWantsToBe() {
        Instant at = Instant.now().plusMillis(30);
        List<Instant> ticks = new CopyOnWriteArrayList<>();
        brain = event -> {
            if (event instanceof Event.Tick t) {
                ticks.add(t.now());
                return List.of();
            }
            return List.of(new Effect.WakeAt(at));
        };
        start();
        loop.tell(now -> new Event.Members(now, List.of()));
        await().atMost(10, TimeUnit.SECONDS).until(() -> !ticks.isEmpty());
        assertThat(ticks.get(0)).isAfterOrEqualTo(at);
    }

    @Test
    void p17AnIdleEngineSeesBothTimesWhenTheClockIsSetBack() {
        List<Instant> times = new CopyOnWriteArrayList<>();
        brain = event -> {
            times.add(event.now());
            return List.of();
        };
        start();
        loop.tell(Event.Tick::new);
        await().atMost(30, TimeUnit.SECONDS).until(() -> times.size() == 1);
        setBack = Duration.ofHours(2);
        await().atMost(30, TimeUnit.SECONDS).until(() -> times.size() == 3);
        assertThat(times.get(1)).isAfterOrEqualTo(times.get(0));
        assertThat(times.get(2)).isBefore(times.get(0).minus(Duration.ofHours(1)));
    }

    @Test
    void f75AnErrorOfTheEngineEndsNothing() {
        brain = event -> {
            if (event instanceof Event.Pause) {
                throw new IllegalStateException("a bug");
            }
            return List.of();
        };
        start();
        assertThat(ask("a")).isInstanceOf(Outcome.Unavailable.class);
        await().atMost(10, TimeUnit.SECONDS).until(() -> !performed.isEmpty());
        assertThat(brains).hasValue(2);
        assertThat(performed).hasExactlyElementsOfTypes(Effect.Reload.class);
        brain = event -> event instanceof Event.Pause p
                ? List.of(new Effect.Answer(p.request().id(), new Outcome.PauseSet(p.paused())))
                : List.of();
        assertThat(ask("b")).isEqualTo(new Outcome.PauseSet(true));
    }

    @Test
    void anErrorOfTheJvmEndsNothingEither() {
        brain = event -> {
            if (event instanceof Event.Pause) {
                throw new StackOverflowError();
            }
            return List.of();
        };
        start();
        assertThat(ask("a")).isInstanceOf(Outcome.Unavailable.class);
        brain = this::paused;
        assertThat(ask("b")).isEqualTo(new Outcome.PauseSet(true));
        assertThat(thread.isAlive()).isTrue();
    }

    @Test
    void aRequestThatTheEngineFailedOnIsNotTriedAgain() {
        brain = event -> {
            if (event instanceof Event.Pause p && p.request().id().equals("a")) {
                throw new IllegalStateException("a bug");
            }
            return paused(event);
        };
        start();
        for (int i = 0; i < 2 * Failures.MOST; i++) { // as a route does that had no answer
            assertThat(ask("a")).isInstanceOf(Outcome.Unavailable.class);
        }
        assertThat(ask("b")).isEqualTo(new Outcome.PauseSet(true));
        assertThat(brains).hasValue(2);
    }

    @Test
    void aResultThatTheEngineFailsOnIsLeftWithItsAgentAndAllOthersAreTaken() {
        List<RunReport> reports = List.of(report("a"), report("bad"), report("c"));
        List<String> taken = new CopyOnWriteArrayList<>();
        brain = event -> {
            if (event instanceof Event.Reported r) {
                if (r.reports().stream().anyMatch(each -> each.job().value().equals("bad"))) {
                    throw new IllegalStateException("a bug");
                }
                r.reports().forEach(each -> taken.add(each.job().value()));
            }
            return paused(event);
        };
        start();
        for (int i = 0; i < 2 * Failures.MOST; i++) { // as an agent does until they are acknowledged
            loop.tell(now -> new Event.Reported(now, "n", reports));
        }
        assertThat(ask("a")).isEqualTo(new Outcome.PauseSet(true));
        assertThat(taken).contains("a", "c").doesNotContain("bad");
        assertThat(brains).hasValue(3);
    }

    @Test
    void p36FailuresThatTheEngineContainsNeitherReplaceNorEndIt() {
        brain = event -> {
            if (event instanceof Event.Tick) {
                throw WorkFailedException.of(Optional.of(WorkOwner.of(new JobName("bad"))), new ArithmeticException());
            }
            return paused(event);
        };
        start();
        for (int i = 0; i < 2 * Failures.MOST; i++) {
            loop.tell(Event.Tick::new);
        }

        assertThat(ask("a")).isEqualTo(new Outcome.PauseSet(true));
        assertThat(performed).hasSize(2 * Failures.MOST).allMatch(effect -> ((Effect.Reload) effect).atOnce());
        assertThat(brains).hasValue(1);
    }

    @Test
    void aRequestIsTriedAgainOnceWhatFailedInItsStepIsQuarantined() {
        Suspects suspects = new Suspects();
        Event.Command resume = new Event.Resume(Instant.EPOCH, Request.system("r", false), "s");
        IntStream.range(0, WorkFault.IGNORED).forEach(i -> suspects.failedOn(resume, false));
        assertThat(suspects.toTry(resume)).containsExactly(resume);
    }

    @Test
    void aFailingRequestWithEverNewIdsIsTriedThreeTimesAMinute() {
        Suspects suspects = new Suspects();
        BiFunction<Integer, String, Event.Command> run = (second, job) -> new Event.Run(
                Instant.ofEpochSecond(second), Request.system("r" + second, false), new JobName(job), false);
        IntStream.range(0, 3).forEach(second -> suspects.failedOn(run.apply(second, "bad")));

        assertThat(suspects.toTry(run.apply(3, "bad"))).isEmpty();
        assertThat(suspects.toTry(run.apply(4, "good"))).hasSize(1);
        assertThat(suspects.toTry(run.apply(60, "bad"))).hasSize(1);
    }

    @Test
    void anEngineThatFailsAgainAndAgainEndsAndSaysOnWhat() throws InterruptedException {
        brain = event -> {
            if (event instanceof Event.Tick) {
                throw new IllegalStateException("a bug");
            }
            return List.of();
        };
        start();
        for (int i = 0; i < Failures.MOST; i++) {
            loop.tell(Event.Tick::new);
        }
        thread.join(TimeUnit.SECONDS.toMillis(10));
        assertThat(thread.isAlive()).isFalse();
        assertThat(end.get())
                .hasMessageContaining("10 times")
                .hasMessageContaining("Tick")
                .hasMessageContaining("a bug");
        assertThat(brains).hasValue(Failures.MOST); // the last failure makes no new one
        assertThat(loop.turnedWithin(Duration.ofDays(1))).isFalse();
        assertThat(ask("a")).isInstanceOf(Outcome.NoLeader.class);
    }

    @Test
    void afterMissingMemoryNothingIsTriedAgain() throws InterruptedException {
        brain = event -> {
            throw new OutOfMemoryError("of a test");
        };
        start();
        CompletableFuture<Outcome> open = pause("a");
        thread.join(TimeUnit.SECONDS.toMillis(10));
        assertThat(end.get()).isInstanceOf(OutOfMemoryError.class);
        assertThat(open).succeedsWithin(10, TimeUnit.SECONDS).isInstanceOf(Outcome.Unavailable.class);
        assertThat(brains).hasValue(1);
    }

    private List<Effect> paused(Event event) {
        return event instanceof Event.Pause p
                ? List.of(new Effect.Answer(p.request().id(), new Outcome.PauseSet(p.paused())))
                : List.of();
    }

    private static RunReport report(String job) {
        Instant at = Instant.EPOCH;
        return new RunReport(
                new ExecutionId(1, "n"),
                new RunKey(job, "due:1", "n", 1),
                new JobName(job),
                ExecutionState.SUCCESS,
                at,
                at,
                "",
                OutputTail.EMPTY);
    }

    @Test
    void whoStillWaitsAtTheEndIsAnswered() throws InterruptedException {
        start();
        CompletableFuture<Outcome> open = pause("a");
        loop.stop(Duration.ofSeconds(10));
        assertThat(open).succeedsWithin(10, TimeUnit.SECONDS).isInstanceOf(Outcome.Unavailable.class);
        assertThat(pause("b")).succeedsWithin(10, TimeUnit.SECONDS).isInstanceOf(Outcome.NoLeader.class);
    }

    private Outcome ask(String id) {
        return pause(id).orTimeout(10, TimeUnit.SECONDS).join();
    }

    private CompletableFuture<Outcome> pause(String id) {
        return loop.ask(Request.system(id, true), now -> new Event.Pause(now, Request.system(id, true), true))
                .toCompletableFuture();
    }

    private void start() {
        Performers performers = new Performers();
        for (Class<?> kind : Effect.class.getPermittedSubclasses()) {
            performers.on(kind.asSubclass(Effect.class), performed::add);
        }
        loop = new EngineLoop(
                () -> {
                    brains.incrementAndGet();
                    return event -> brain.apply(event);
                },
                () -> Instant.now().minus(setBack),
                System::nanoTime,
                performers,
                Runnable::run);
        thread = new Thread(loop, "engine");
        thread.setUncaughtExceptionHandler((of, thrown) -> end.set(thrown));
        thread.start();
    }
}
