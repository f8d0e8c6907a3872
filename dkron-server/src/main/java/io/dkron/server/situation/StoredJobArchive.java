package io.dkron.server.situation;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.OutcomeRepository;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.situation.ItemProgress;
import io.dkron.core.situation.JobArchive;
import io.dkron.core.store.StoreException;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.pipeline.BackfillService;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the past from this server's store and caches. For one request. */
final class StoredJobArchive implements JobArchive {
    private static final Logger LOG = System.getLogger(StoredJobArchive.class.getName());
    private static final int MAX_CHANGES = 1_000;

    private final ExecutionService executions;
    private final ChainRunCache chains;
    private final HistoryService history;
    private final BackfillService backfills;
    private final int executionsKept;
    private final BooleanSupplier inTime;
    private boolean failureLogged;

    /** @param inTime whether the request may still wait for a current chain run that is not cached */
    StoredJobArchive(
            ExecutionService executions,
            ChainRunCache chains,
            HistoryService history,
            BackfillService backfills,
            int executionsKept,
            BooleanSupplier inTime) {
        this.executions = executions;
        this.chains = chains;
        this.history = history;
        this.backfills = backfills;
        this.executionsKept = executionsKept;
        this.inTime = inTime;
    }

    @Override
    public List<Execution> executions(JobName job) {
        return executions.list(job).orElse(List.of());
    }

    @Override
    public String firstLine(Execution ended) {
        return executions.firstLine(ended);
    }

    @Override
    public RunDetails liveDetails(Execution running) {
        return executions.withDetails(running).details();
    }

    @Override
    public Optional<ItemProgress> items(Execution step) {
        if (!inTime.getAsBoolean()) {
            throw new StoreException("reading items took too long");
        }
        return ItemProgress.read(backfills.store(), backfills.keys(), step);
    }

    @Override
    public Stream<ChainRun> chainRuns(String prefix) {
        return chains.kept(prefix);
    }

    @Override
    public List<OutcomeEntry> outcomes(Job job) {
        return new OutcomeRepository(backfills.store(), backfills.keys())
                .of(job.state().uid());
    }

    @Override
    public OutcomeMarker marker(Instant now) {
        return new OutcomeRepository(backfills.store(), backfills.keys()).marker(now);
    }

    @Override
    public ChainRunSteps withSteps(ChainRun run) {
        return chains.withSteps(run);
    }

    @Override
    public Optional<ChainStep> step(ChainRun run, JobName job) {
        return new ChainRunRepository(backfills.store(), backfills.keys()).step(run, job);
    }

    @Override
    public Optional<JobName> observedOpener(Job join) {
        return backfills.observedOpener(join);
    }

    @Override
    public List<Change> changes(JobName job) {
        return new ChangeRepository(backfills.store(), backfills.keys())
                .of(new Change.Subject(Change.Subject.JOB, job.value()));
    }

    @Override
    public Optional<Instant> restoredAt() {
        return StoredKinds.RESTORED.find(backfills.store(), backfills.keys(), StoredKind.SINGLE);
    }

    @Override
    public int executionsKept() {
        return executionsKept;
    }

    @Override
    public Optional<ChainRunSteps> currentChainRun(Job root) {
        return chains.current(root, () -> {
            if (!inTime.getAsBoolean()) {
                throw new StoreException("reading chain runs took too long");
            }
        });
    }

    /** Pages ask every few seconds, and the store's own failure is logged where it is noticed. */
    @Override
    public void unavailable(StoreException failure) {
        if (!failureLogged) {
            failureLogged = true;
            LOG.log(Level.DEBUG, "situations explained without chain runs", failure);
        }
    }

    @Override
    public Optional<Revision> revision(JobName job, Instant at) {
        List<Revision> all = history.revisions(job);
        return all.stream()
                .filter(each ->
                        each.made().filter(change -> change.at().isAfter(at)).isEmpty())
                .findFirst();
    }

    @Override
    public boolean calendarChangedSince(String name, Instant at) {
        Change.Subject calendar = new Change.Subject(StoredKinds.CALENDARS.name(), name);
        return history.changes(
                                new ChangeRepository.Filter(
                                        Optional.of(calendar),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.of(at),
                                        Optional.empty()),
                                0,
                                1)
                        .total()
                > 0;
    }

    @Override
    public Optional<Suspension> suspension(Job job, Instant at) {
        return Suspension.afterFailures(
                        job,
                        alert -> !alert.opened().isAfter(at)
                                && alert.closed().filter(at::isAfter).isEmpty())
                .or(() -> audited(job, at));
    }

    private Optional<Suspension> audited(Job job, Instant at) {
        ChangeRepository.Filter before = new ChangeRepository.Filter(
                Optional.empty(),
                Optional.of(StoredKinds.SUSPENSIONS.name()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(at));
        List<Change> changes = history.changes(before, 0, MAX_CHANGES).changes();
        Set<Change.Subject> lifted = changes.stream()
                .filter(change -> change.action().equals(Change.DELETED))
                .map(Change::what)
                .collect(Collectors.toSet());
        return changes.stream()
                .filter(change -> !lifted.contains(change.what()))
                .flatMap(
                        change -> Suspension.ofSummary(
                                change.what().name(),
                                change.detail(),
                                change.at(),
                                change.origin().author())
                                .stream())
                .filter(each -> each.covers(job.definition())
                        && each.window().until().filter(at::isAfter).isEmpty())
                .findFirst();
    }
}
