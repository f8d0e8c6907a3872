package io.dkron.core.engine.worker;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.TaskGate;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobName;
import io.dkron.core.worker.RunGrant;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerReply;
import io.dkron.core.worker.WorkerRunId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Claims waiting runs for the slots that a report frees (protocol P34).
 *
 * <p>Such a claim names no runs, so a late copy of it could take runs that its worker never hears of. Therefore the leader
 * chooses the token, and lets it take runs only once. Any other copy gets the same runs again, from any leader.
 *
 * <p>The results of a large report keep the store busy, so the next tasks start only some commits later. The refill stays open
 * until then, and claims each task right after its start. Both writes of the execution then share a batch, which stores only the
 * second. A failover loses an open refill; the worker repeats it and gets the runs whose claims were stored.
 */
final class RefillHandler implements LeaderTask {
    /** The runs that a refill has claimed cannot begin while it is open. */
    private static final Duration MAX_OPEN = Duration.ofMillis(500);

    private final ApplicationRegistry applications;
    private final ClaimHandler claims;
    private final Writes writes;
    private final TaskGate tasks;
    private final Map<Worker, Refill> open = new LinkedHashMap<>();
    private final String tokenPrefix;
    private long tokens;

    /** A refill with a valid token that has no response yet. */
    private static final class Refill {
        final Application app;
        final String requestId;
        final List<String> done;
        final Set<JobName> reportedJobs = new HashSet<>();
        final List<RunGrant> granted = new ArrayList<>();
        int wanted;
        Instant closeAt;

        Refill(Application app, String requestId, List<String> done, int wanted, Instant closeAt) {
            this.app = app;
            this.requestId = requestId;
            this.done = done;
            this.wanted = wanted;
            this.closeAt = closeAt;
            done.forEach(id -> WorkerRunId.parse(app.name, id).ifPresent(run -> reportedJobs.add(run.job())));
        }
    }

    RefillHandler(
            LeaderContext context,
            ApplicationRegistry applications,
            ClaimHandler claims,
            Writes writes,
            TaskGate tasks) {
        this.applications = applications;
        this.claims = claims;
        this.writes = writes;
        this.tasks = tasks;
        // With the time, since a term can come again after the store was replaced.
        tokenPrefix = "r" + context.fence().term() + "." + context.electedAt().toEpochMilli() + ".";
    }

    /** Opens the refill if its token is valid. Otherwise responds with the runs that the token has claimed before. */
    void refill(Event.Work event, WorkerCall.Refill call, List<String> done, Instant now) {
        Optional<Application> app = applications.find(event.work().app());
        Optional<Worker> worker = app.flatMap(found -> found.worker(event.work().worker()));
        worker.ifPresent(this::close); // if this is a copy, the original must not claim more after it
        if (worker.flatMap(found -> found.refillToken).equals(Optional.of(call.token()))) {
            open.put(worker.get(), new Refill(app.get(), event.request().id(), done, call.runs(), now.plus(MAX_OPEN)));
        } else {
            WorkerClaim claim = new WorkerClaim(event.work().worker(), call.token());
            List<RunGrant> granted = app.map(found -> grant(found, claim, claimed(found, claim), now))
                    .orElse(List.of());
            respond(event.request().id(), done, granted, worker);
        }
    }

    /** Claims waiting runs for the oldest refill that can take some. */
    @Override
    public boolean advance(Instant now) {
        if (open.isEmpty() || !applications.cancelled.isEmpty()) { // a cancelled run must end before it is claimed
            return false;
        }
        for (Map.Entry<Worker, Refill> each : open.entrySet()) {
            if (!each.getValue().app.waiting.isEmpty() && take(each.getKey(), each.getValue(), now)) {
                return true;
            }
        }
        return false;
    }

    private boolean take(Worker worker, Refill refill, Instant now) {
        List<OpenRun> runs = refill.app.waiting.stream()
                .filter(run -> refill.app.canRun(worker, run))
                .limit(room(worker, refill))
                .toList();
        refill.wanted -= runs.size();
        if (runs.stream().anyMatch(run -> !run.isTask)) {
            refill.closeAt = now; // other runs do not wait for tasks
        }
        WorkerClaim claim = new WorkerClaim(worker.id, worker.refillToken.orElseThrow());
        refill.granted.addAll(
                grant(refill.app, claim, runs.stream().map(run -> run.id).toList(), now));
        return !runs.isEmpty();
    }

    private int room(Worker worker, Refill refill) {
        return Math.max(0, Math.min(refill.wanted, refill.app.freeSlots(worker)));
    }

    private List<RunGrant> grant(Application app, WorkerClaim claim, List<String> runs, Instant now) {
        List<RunGrant> granted = claims.claim(app.name, claim.worker(), new WorkerCall.Claim(claim.token(), runs), now)
                .granted();
        runs.forEach(id -> app.run(id).ifPresent(run -> run.unnamed = true));
        return granted;
    }

    private List<String> claimed(Application app, WorkerClaim claim) {
        return app.claimedBy(claim.worker()).stream()
                .map(run -> run.id)
                .filter(id -> applications
                        .execution(app.name, id)
                        .flatMap(WorkerClaim::of)
                        .equals(Optional.of(claim)))
                .toList();
    }

    /** Responds to the refills that have no reason to stay open. Call it once all runs that can start have started. */
    void closeFinished(Instant now) {
        for (Worker worker : List.copyOf(open.keySet())) {
            Refill refill = open.get(worker);
            if (room(worker, refill) == 0
                    || !now.isBefore(refill.closeAt)
                    || refill.reportedJobs.stream().noneMatch(job -> tasks.waitsForStore(job, now))) {
                close(worker);
            }
        }
    }

    /** Responds to the worker's open refill, if it has one. Its token claims nothing more. */
    void close(Worker worker) {
        Refill refill = open.remove(worker);
        if (refill != null) {
            worker.refillToken = Optional.empty();
            respond(refill.requestId, refill.done, refill.granted, Optional.of(worker));
        }
    }

    private void respond(String requestId, List<String> done, List<RunGrant> granted, Optional<Worker> worker) {
        String next = worker.map(this::nextToken).orElse("");
        writes.afterLeadershipConfirmed(
                new Effect.Answer(requestId, new Outcome.Reply(new WorkerReply.Refilled(done, granted, next))));
        writes.endStep();
    }

    private String nextToken(Worker worker) {
        if (worker.refillToken.isEmpty()) {
            tokens++;
            worker.refillToken = Optional.of(tokenPrefix + tokens);
        }
        return worker.refillToken.get();
    }
}
