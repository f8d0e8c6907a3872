package io.dkron.core.engine.worker;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.TaskGate;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.worker.Deployment;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerReply;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.core.worker.WorkerRunId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Constructs the parts that serve workers, and takes requests and the passing of time to them. */
public final class WorkerCoordinator implements LeaderTask, RunListener {
    private static final SharedLimit MAX_WORKERS = new SharedLimit("workers", 10_000, SharedLimit.Unit.COUNT);
    private static final int DECLARATIONS_SHARE = 16; // of the memory for jobs, as JSON
    private static final int RETRY_SECONDS = 10;

    private final LeaderContext context;
    private final ApplicationRegistry applications;
    private final Timers timers;
    private final Writes writes;
    private final JobDeclarer declarer;
    private final DeploymentHandler deployments;
    private final OrphanedClaims orphans;
    private final OfferHandler offers;
    private final ClaimHandler claims;
    private final ReportHandler reports;
    private final RefillHandler refills;
    private final DeadRunHandler deadRuns;
    private final ApplicationViewer viewer;
    private final RunAdmission admission;
    private boolean counting;
    private boolean jobDeleted; // since the last second, and it was an application's

    public WorkerCoordinator(
            LeaderContext context,
            ApplicationRegistry applications,
            Jobs jobs,
            Timers timers,
            Writes writes,
            Runs runs,
            ChangeLog changes,
            JobDeclarer declarer,
            RunAdmission admission,
            TaskGate tasks) {
        this.context = context;
        this.applications = applications;
        this.timers = timers;
        this.writes = writes;
        this.declarer = declarer;
        this.admission = admission;
        RetirementDelay retirements =
                new RetirementDelay(applications, jobs, context.settings().lostAfter());
        deployments = new DeploymentHandler(context, writes, changes, declarer, retirements);
        orphans = new OrphanedClaims(runs.orphans(), runs.superseded());
        offers = new OfferHandler(
                applications, orphans, timers, writes, context.settings().lostAfter());
        claims = new ClaimHandler(applications, jobs, writes, runs.results(), admission, tasks);
        reports = new ReportHandler(applications, runs.reports(), orphans, writes);
        refills = new RefillHandler(context, applications, claims, writes, tasks);
        deadRuns = new DeadRunHandler(context, applications, jobs, writes, runs.results(), tasks);
        viewer = new ApplicationViewer(applications, deployments, declarer, jobs);
    }

    /** Must come before the part that starts tasks, so that each start is followed by its claim. */
    public LeaderTask refills() {
        return refills;
    }

    /** Takes over the stored applications. Their workers register again. */
    public void recover(Takeover takeover) {
        declarer.recover(takeover.records(StoredKinds.DECLARATIONS));
        deployments.recover(takeover.records(StoredKinds.APPLICATIONS));
    }

    /** Takes over an unfinished execution. Returns false if it is for a node, or is a retry that goes on waiting. */
    public boolean recover(JobEntry entry, Execution execution, Instant now) {
        return WorkerClaim.isForWorker(execution) && deadRuns.recover(entry, execution, now);
    }

    /** Handles a request. Each can be repeated and can be late, so none is remembered. */
    public void handle(Event.Work event, Instant now) {
        WorkerRequest request = event.work();
        Caller caller = event.request().caller();
        switch (request.call()) {
            case WorkerCall.Describe _ ->
                reply(event, new WorkerReply.Applications(viewer.describe(request.app(), caller)));
            case WorkerCall _
            when !caller.mayWork(request.app()) -> answer(event, new Outcome.Forbidden(Role.WORK, Optional.empty()));
            case WorkerCall.Register register -> answer(event, register(event, register, now));
            case WorkerCall.Poll poll -> poll(event, poll, now);
            case WorkerCall.Claim claim ->
                replyConfirmed(event, claims.claim(request.app(), request.worker(), claim, now));
            case WorkerCall.Report report -> report(event, report, now);
            case WorkerCall.ReadOutput read -> reply(event, reports.output(request.app(), read));
            case WorkerCall.Leave _ -> {
                applications.find(request.app()).ifPresent(app -> leave(app, request.worker(), now));
                reply(event, new WorkerReply.Empty());
            }
        }
    }

    private Outcome register(Event.Work event, WorkerCall.Register call, Instant now) {
        Application app = applications.open(event.work().app());
        String id = event.work().worker();
        Optional<Deployment> shared = app.deployment(call.deployment().digest());
        Optional<Outcome> refusal = deployments
                .refuse(app.name, call.deployment(), event.request().caller())
                .or(() -> noRoom(
                        event.request().caller(),
                        app.name,
                        app.worker(id).isEmpty(),
                        shared.isEmpty() ? call.deployment().bytes() : 0));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        app.worker(id).ifPresent(earlier -> remove(app, earlier));
        Worker worker = new Worker(id, call, shared.orElse(call.deployment()), event.request(), applications.second());
        boolean isFirstOfItsKind = app.workers().stream().noneMatch(worker::isLike);
        app.add(worker);
        boolean ruling = deployments.registered(app, worker, now);
        if (isFirstOfItsKind) {
            admission.membersChanged();
        }
        return new Outcome.Reply(new WorkerReply.Registered(ruling, deployments.problems(app, worker.deployment)));
    }

    private Optional<Outcome> noRoom(Caller caller, String name, boolean newWorker, long newBytes) {
        Function<Application, String> holderOf = app -> DeploymentHandler.holder(app.name, caller);
        LimitUsage workers = LimitUsage.count(
                applications.all(), holderOf, app -> app.workers().size());
        LimitUsage bytes = LimitUsage.count(
                applications.all(),
                holderOf,
                app -> app.representatives().stream()
                        .mapToLong(worker -> worker.deployment.bytes())
                        .sum());
        SharedLimit maxBytes = new SharedLimit(
                "the declarations of live deployments",
                context.settings().jobsHeap() / DECLARATIONS_SHARE,
                SharedLimit.Unit.BYTES);
        String holder = DeploymentHandler.holder(name, caller);
        return MAX_WORKERS
                .refusal(workers, holder, 1, caller)
                .filter(any -> newWorker)
                .or(() -> maxBytes.refusal(bytes, holder, newBytes, caller)
                        .filter(any -> newBytes > 0)
                        .map(why -> why + " Give every server more memory, for example with DKRON_JAVA_OPTS=-Xmx1g."))
                .map(Outcome.CapacityExceeded::new);
    }

    private void poll(Event.Work event, WorkerCall.Poll call, Instant now) {
        Optional<Application> app = applications.find(event.work().app());
        app.flatMap(found -> found.worker(event.work().worker()))
                .ifPresentOrElse(
                        worker -> {
                            deadRuns.polled(app.get(), worker.id, call, now);
                            offers.poll(app.get(), worker, event.request().id(), call, now);
                        },
                        () -> answer(event, new Outcome.NotRegistered()));
    }

    private void report(Event.Work event, WorkerCall.Report call, Instant now) {
        List<String> done = reports.report(event.work().app(), event.work().worker(), call, now);
        if (call.refill().isPresent()) {
            refills.refill(event, call.refill().get(), done, now);
        } else if (done.isEmpty()) {
            reply(event, new WorkerReply.Reported(done));
        } else {
            replyConfirmed(event, new WorkerReply.Reported(done));
        }
    }

    private void leave(Application app, String id, Instant now) {
        app.worker(id).ifPresent(worker -> remove(app, worker));
        deadRuns.abandoned(app, id, now);
        orphans.abandoned(app.name, id, now);
        deployments.review(app, now);
    }

    private void remove(Application app, Worker worker) {
        offers.endPoll(app, worker);
        refills.close(worker);
        app.remove(worker);
        app.clearOrphans(worker.id);
        if (app.deployment(worker.deployment.digest()).isEmpty()) {
            deployments.ended(app, worker.deployment);
        }
        if (app.workers().stream().noneMatch(worker::isLike)) {
            admission.membersChanged();
        }
    }

    private void reply(Event.Work event, WorkerReply body) {
        answer(event, new Outcome.Reply(body));
    }

    private void answer(Event.Work event, Outcome outcome) {
        writes.afterCommit(new Effect.Answer(event.request().id(), outcome));
    }

    /** For answers that a worker acts on for good: a former leader must not give them from its memory. */
    private void replyConfirmed(Event.Work event, WorkerReply body) {
        writes.afterLeadershipConfirmed(new Effect.Answer(event.request().id(), new Outcome.Reply(body)));
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {}

    @Override
    public void jobDeleted(JobEntry entry) {
        jobDeleted |= WorkerTarget.declaring(entry.definition()).isPresent();
    }

    /** Comes after the tasks that start runs, so that all runs of one event share the answers to the polls. */
    @Override
    public boolean advance(Instant now) {
        if (applications.all().isEmpty() && !jobDeleted) {
            return false;
        }
        if (!applications.cancelled.isEmpty()) {
            Execution asked = applications.cancelled.remove();
            if (orphans.contains(asked)) {
                wakeWorker(asked);
            } else {
                next(asked).ifPresent(execution -> cancel(execution, now));
            }

            return true;
        }
        refills.closeFinished(now);
        applications.changed.forEach(app -> offers.offer(app, now));
        applications.changed.clear();
        writes.endStep();
        if (!counting) {
            counting = true;
            timers.at(now.plusSeconds(1), this::countSecond);
        }
        return false;
    }

    /** Its next poll gets the cancellation. */
    private void wakeWorker(Execution claimed) {
        applications
                .find(WorkerClaim.app(claimed))
                .ifPresent(app -> WorkerClaim.of(claimed)
                        .flatMap(claim -> app.worker(claim.worker()))
                        .ifPresent(worker -> offers.endPoll(app, worker)));
    }

    /** The execution as it is now; empty for none, and if it has ended. */
    private Optional<Execution> next(Execution polled) {
        return Optional.ofNullable(polled).flatMap(e -> applications.execution(WorkerClaim.app(e), WorkerRunId.of(e)));
    }

    private void cancel(Execution execution, Instant now) {
        if (WorkerClaim.of(execution).isEmpty()) {
            deadRuns.cancelUnclaimed(execution, now);
        } else {
            applications
                    .find(WorkerClaim.app(execution))
                    .ifPresent(app -> app.run(WorkerRunId.of(execution)).ifPresent(run -> offers.cancel(app, run)));
        }
    }

    private void countSecond(Instant now) {
        counting = false;
        if (applications.countSecond() || jobDeleted) {
            jobDeleted = false;
            deployments.forgetUnused(app -> applications.find(app).isPresent());
        }
        Duration lostAfter = context.settings().lostAfter();
        for (Application app : List.copyOf(applications.all())) {
            List<Worker> silent = app.workers().stream()
                    .filter(worker -> applications.second() - worker.heard > lostAfter.toSeconds())
                    .toList();
            silent.forEach(worker -> {
                writes.info("worker dropped, it is silent app=" + app.name + " worker=" + worker.id);
                remove(app, worker);
            });
            deployments.review(app, now);
            if (applications.second() % RETRY_SECONDS == 0) {
                deployments.retry(app, now);
            }
            deadRuns.check(app, now);
        }
    }
}
