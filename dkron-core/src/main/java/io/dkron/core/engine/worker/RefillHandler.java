package io.dkron.core.engine.worker;

import io.dkron.core.engine.state.FeatureSwitch;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.worker.RunGrant;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerReply;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Claims waiting runs for the slots that a report frees, in the commit of that report (protocol P34).
 *
 * <p>Such a claim names no runs, so a late copy of it could take runs that its worker never hears of. Therefore the leader
 * chooses the token, and lets it take runs only once. Any other copy gets the same runs again, from any leader.
 */
final class RefillHandler {
    private final ApplicationRegistry applications;
    private final ClaimHandler claims;
    private final FeatureSwitch feature;
    private final String tokenPrefix;
    private long tokens;

    RefillHandler(LeaderContext context, ApplicationRegistry applications, ClaimHandler claims, FeatureSwitch feature) {
        this.applications = applications;
        this.claims = claims;
        this.feature = feature;
        // With the time, since a term can come again after the store was replaced.
        tokenPrefix = "r" + context.fence().term() + "." + context.electedAt().toEpochMilli() + ".";
    }

    /** Returns the response, which must wait for a commit. */
    WorkerReply.Refilled refill(
            String appName, String workerId, WorkerCall.Refill call, List<String> done, Instant now) {
        Optional<Application> app = applications.find(appName);
        // An older leader could not repeat a response that was lost, so no token is valid while one may follow.
        Optional<Worker> worker = app.flatMap(found -> found.worker(workerId)).filter(any -> feature.isSupported());
        List<String> runs;
        if (worker.flatMap(found -> found.refillToken).equals(Optional.of(call.token()))) {
            worker.get().refillToken = Optional.empty();
            runs = waiting(app.orElseThrow(), worker.get(), call.runs());
        } else {
            runs = app.map(found -> claimed(found, new WorkerClaim(workerId, call.token())))
                    .orElse(List.of());
        }
        List<RunGrant> granted = claims.claim(appName, workerId, new WorkerCall.Claim(call.token(), runs), now)
                .granted();
        app.ifPresent(found -> runs.forEach(id -> found.run(id).ifPresent(run -> run.unnamed = true)));
        return new WorkerReply.Refilled(
                done, granted, worker.map(this::nextToken).orElse(""));
    }

    private static List<String> waiting(Application app, Worker worker, int wanted) {
        return app.waiting.stream()
                .filter(run -> app.canRun(worker, run))
                .limit(Math.max(0, Math.min(wanted, app.freeSlots(worker))))
                .map(run -> run.id)
                .toList();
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

    private String nextToken(Worker worker) {
        if (worker.refillToken.isEmpty()) {
            tokens++;
            worker.refillToken = Optional.of(tokenPrefix + tokens);
        }
        return worker.refillToken.get();
    }
}
