package io.dkron.server.service.queue;

import io.dkron.core.engine.ChainRunRepository;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.situation.JobFacts;
import io.dkron.core.situation.StoredWaitView;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.model.ReadModel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads the queue and the pools on this server, and changes queued runs. Safe for many threads. */
public final class QueueService {
    private final QueueCache cache;
    private final ReadModel model;
    private final RecordService records;
    private final ChainRunRepository chains;
    private final Supplier<JobFacts> facts;

    public QueueService(
            QueueCache cache,
            ReadModel model,
            RecordService records,
            ChainRunRepository chains,
            Supplier<JobFacts> facts) {
        this.cache = cache;
        this.model = model;
        this.records = records;
        this.chains = chains;
        this.facts = facts;
    }

    public QueueSnapshot snapshot() {
        return new QueueSnapshot(
                cache.all(),
                model.unsettled().stream()
                        .filter(run -> quarantineOf(run.job())
                                .map(fault -> fault.holdsSlots(run))
                                .orElse(true))
                        .toList(),
                records.all(StoredKinds.ORPHANED_RUNS).values(),
                records.all(StoredKinds.POOLS),
                this::job);
    }

    /** All queued runs, in their order. @throws NotLoadedException before the jobs were read from the store */
    public List<QueueSnapshot.Item> items() {
        requireLoaded();
        QueueSnapshot now = snapshot();
        return now.items(new StoredWaitView(facts.get(), now, chains));
    }

    /** Those of {@link #items()} that match. If there are none, the queue is not sorted. */
    public List<QueueSnapshot.Item> items(Predicate<PendingRun> wanted) {
        requireLoaded();
        return cache.all().stream().map(QueuedRun::run).noneMatch(wanted)
                ? List.of()
                : items().stream().filter(item -> wanted.test(item.run().run())).toList();
    }

    private void requireLoaded() {
        if (!model.loaded()) {
            throw new NotLoadedException();
        }
    }

    /** How many runs of such jobs wait. */
    public long count(Predicate<Job> wanted) {
        QueueSnapshot now = snapshot();
        return now.runs().stream()
                .filter(run -> now.jobOf(run).filter(wanted).isPresent())
                .count();
    }

    /** How many runs of the job wait. */
    public long count(JobName job) {
        return cache.all().stream()
                .filter(queued -> queued.run().job().equals(job))
                .count();
    }

    /** The job whose run waits under this id. */
    public Optional<JobName> jobOf(String id) {
        return cache.find(id).map(queued -> queued.run().job());
    }

    /** The request of a run that left the queue recently, with its group or its drop reason. */
    public Optional<RequestRecord> outcome(String id) {
        return cache.outcome(id);
    }

    /** See {@link Event.CancelQueued}. */
    public CompletionStage<Outcome> cancel(Request request, JobName job, String id) {
        return records.leader().ask(request, now -> new Event.CancelQueued(now, request, job, id));
    }

    /** See {@link Event.StartQueued}. */
    public CompletionStage<Outcome> start(Request request, JobName job, String id) {
        return records.leader().ask(request, now -> new Event.StartQueued(now, request, job, id));
    }

    private Optional<Job> job(JobName name) {
        return model.jobs().find(name).map(CatalogJob::job);
    }

    private Optional<WorkFault> quarantineOf(JobName job) {
        return records.find(StoredKinds.QUARANTINE, WorkOwner.of(job).key());
    }
}
