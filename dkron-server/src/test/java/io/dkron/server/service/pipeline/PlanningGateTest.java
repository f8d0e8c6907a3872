package io.dkron.server.service.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobState;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.server.service.route.LeaderRoute;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanningGateTest {
    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private static final Job JOB = new Job(
            JobDefinition.named("report").schedule("@hourly").timezone("UTC").build(), JobState.created("uid", NOW));

    private final List<Event.Command> atEngine = new ArrayList<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final LeaderRoute route = new PlanningGate(
                    new PlanningGate.Source(
                            name -> Optional.of(JOB),
                            new RecordCache(new Keys("dkron"), new MemoryStore(Limits.NONE), StoredKinds.all()),
                            id -> Optional.empty(),
                            () -> {
                                throw new AssertionError("a backfill without only needs no verdicts");
                            }),
                    InstantSource.fixed(NOW),
                    tasks::add)
            .before((request, event) -> {
                atEngine.add(event.apply(NOW));
                return CompletableFuture.completedStage(
                        event.apply(NOW) instanceof Event.Save save
                                ? new Outcome.Checked(new Job(save.definition(), JOB.state()), true)
                                : new Outcome.Done());
            });

    private CompletableFuture<Outcome> ask(String grant, String from, boolean dryRun) {
        Request request = Request.system("r", false)
                .by(new Caller(grant, List.of(Grant.parse(grant).orElseThrow())));
        BackfillRequest wanted = new BackfillRequest(from, "2026-02-01", 1, BackfillRequest.Only.ALL, false, Map.of());
        return route.ask(request, now -> new Event.StartBackfill(now, request, JOB.name(), wanted, dryRun))
                .toCompletableFuture();
    }

    @Test
    void onlyAValidPreviewReachesTheEngineAndHasItsPlan() {
        List<CompletableFuture<Outcome>> typed = Stream.of("0002", "0202", "2002", "2026")
                .map(year -> ask("run", year + "-02-01", true))
                .toList();
        tasks.forEach(Runnable::run);

        assertThat(typed.subList(0, 3)).allMatch(answer -> answer.join() instanceof Outcome.Invalid);
        assertThat(atEngine).singleElement().isInstanceOfSatisfying(Event.StartBackfill.class, start -> {
            assertThat(start.dryRun()).isTrue();
            assertThat(start.draft().orElseThrow().plan().orThrow().size()).isEqualTo(24);
        });
    }

    @Test
    void theEngineGetsAStartWithItsPlanAndDecidesAboutAReader() {
        assertThat(ask("read", "2026-02-01", true)).isDone();
        assertThat(ask("run", "2026-02-01", false)).isNotDone();
        tasks.forEach(Runnable::run);

        assertThat(atEngine)
                .extracting(start -> ((Event.StartBackfill) start)
                        .draft()
                        .map(draft -> draft.plan().orThrow().size()))
                .containsExactly(Optional.empty(), Optional.of(24));
    }

    @Test
    void aCallerWithManyOpenPreviewsWaitsAndOthersDoNot() {
        IntStream.range(0, 8)
                .forEach(i -> assertThat(ask("run", "2026-02-01", true)).isNotDone());
        assertThat(ask("run", "2026-02-01", true).join()).isInstanceOf(Outcome.NoLeader.class);
        assertThat(ask("edit", "2026-02-01", true)).isNotDone();

        tasks.remove().run();
        assertThat(ask("run", "2026-02-01", true)).isNotDone();
    }

    @Test
    void theDryRunOfAJobWithCalendarsGetsItsNextFiringHere() {
        JobDefinition job = JOB.definition()
                .with()
                .set(JobFields.EXCLUDE, List.of("holidays"))
                .build();
        Request request = Request.system("r", false);
        CompletionStage<Outcome> answer =
                route.ask(request, now -> new Event.Save(now, request, job, List.of(), Condition.NONE, false, true));
        tasks.remove().run();

        assertThat(((Outcome.Checked) answer.toCompletableFuture().join())
                        .job()
                        .state()
                        .next())
                .contains(NOW.plusSeconds(3_600));
    }
}
