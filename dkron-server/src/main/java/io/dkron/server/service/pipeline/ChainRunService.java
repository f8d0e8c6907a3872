package io.dkron.server.service.pipeline;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.store.StoreException;
import io.dkron.server.service.route.LeaderRoute;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads and resumes chain runs. May wait for the store, and throws {@link StoreException}. Thread-safe.
 *
 * @param confirmer see {@link io.dkron.core.verdict.ResumePreparer#confirm}; it reads the store anew in each call
 */
public record ChainRunService(
        ChainRunRepository stored,
        LeaderRoute leader,
        Function<ChainRunRecords, Optional<ChainRunRecords>> confirmer,
        Executor workers) {
    private static final System.Logger LOG = System.getLogger(ChainRunService.class.getName());
    private static final Comparator<ChainRun> NEWEST_FIRST =
            Comparator.comparing(ChainRun::startedAt).reversed().thenComparing(ChainRun::id);

    /** Empty also if the text is no id. */
    public Optional<ChainRun> find(String id) {
        return ChainRunIds.isValid(id) ? stored.find(id) : Optional.empty();
    }

    /** The newest chain runs of each of these roots, and all their open ones; newest first. */
    public List<ChainRun> of(Collection<Job> roots, int each) {
        return roots.stream()
                .flatMap(root -> ChainRunIds.allPrefixesOf(root.state().uid()))
                .flatMap(prefix -> stored.list(prefix, each))
                .sorted(NEWEST_FIRST)
                .toList();
    }

    /** As {@link #of}, without those of tasks. */
    public List<ChainRun> ofDays(Collection<Job> roots, int each) {
        return roots.stream()
                .flatMap(root -> stored.list(ChainRunIds.prefixOf(root.state().uid()), each))
                .sorted(NEWEST_FIRST)
                .toList();
    }

    /** Without the results, which only the leader needs. */
    public List<ChainStep> steps(ChainRun run) {
        return stored.steps(run).map(ChainStep::withoutResults).toList();
    }

    /** See {@link Event.ResumeChainRun} for the outcomes. */
    public CompletionStage<Outcome> resume(Request request, ChainRunRecords records, Optional<JobName> from) {
        return send(records, read -> leader.ask(request, now -> new Event.ResumeChainRun(now, request, read, from)));
    }

    /** See {@link Event.HoldJoins}. */
    public CompletionStage<Outcome> holdJoins(Request request, UUID hold, List<JobName> jobs) {
        return leader.ask(request, now -> new Event.HoldJoins(now, request, hold, jobs));
    }

    /** See {@link Event.MarkChainStep}. */
    public CompletionStage<Outcome> mark(Request request, ChainRunRecords records, JobName job, String reason) {
        return send(
                records, read -> leader.ask(request, now -> new Event.MarkChainStep(now, request, read, job, reason)));
    }

    /** A new leader cannot tell whether the records still hold, so they are compared with the store and sent again (protocol P51). */
    private CompletionStage<Outcome> send(
            ChainRunRecords records, Function<ChainRunRecords, CompletionStage<Outcome>> ask) {
        return ask.apply(records)
                .thenCompose(outcome -> outcome.equals(Outcome.NotResumable.UNCONFIRMED)
                        ? CompletableFuture.supplyAsync(() -> confirmed(records), workers)
                                .thenCompose(read ->
                                        read.map(ask).orElseGet(() -> CompletableFuture.completedStage(outcome)))
                        : CompletableFuture.completedStage(outcome));
    }

    private Optional<ChainRunRecords> confirmed(ChainRunRecords records) {
        try {
            return confirmer.apply(records);
        } catch (StoreException e) { // the refusal stands, and a repair goes on with its other days
            LOG.log(System.Logger.Level.DEBUG, "records of a resume not read again", e);
            return Optional.empty();
        }
    }

    /** See {@link Event.CancelChainRun}. */
    public CompletionStage<Outcome> cancel(Request request, String id) {
        return leader.ask(request, now -> new Event.CancelChainRun(now, request, id));
    }
}
