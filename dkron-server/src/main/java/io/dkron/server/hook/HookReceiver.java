package io.dkron.server.hook;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.KeyQuota;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.hook.HookLog;
import io.dkron.core.hook.HookPayloadReader;
import io.dkron.core.hook.HookRequest;
import io.dkron.core.hook.HookVerifier;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.JobName;
import io.dkron.server.hook.GuessLimiter.Decision;
import io.dkron.server.secret.CannotOpenException;
import io.dkron.server.secret.SecretDirectory;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.route.LeaderRoute;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Takes deliveries to the webhooks of jobs (protocol P33). Thread-safe. */
public final class HookReceiver {
    private static final System.Logger LOG = System.getLogger(HookReceiver.class.getName());
    private static final int DELIVERIES_PER_MINUTE = 60;

    /** What the sender is told. */
    public sealed interface Reply {
        /** The sender has not proved that it knows the secret of this job's hook, or there is no such hook. */
        record Unauthorized() implements Reply {}

        /** @param retryAfter when the next request can pass */
        record Throttled(Duration retryAfter) implements Reply {}

        /** @param acceptSkipped as in the hook */
        record Handled(HookDelivery delivery, boolean acceptSkipped) implements Reply {}

        /** The leader could not decide. */
        record Failed(Outcome outcome) implements Reply {}
    }

    private final JobService jobs;
    private final SecretDirectory secrets;
    private final LeaderRoute leader;
    private final Function<JobName, Optional<HookLog>> logs;
    private final InstantSource clock;
    private final RateLimiter runs;
    private final RateLimiter notes;
    private final GuessLimiter guesses;
    private final RateLimiter warnings;

    /** @param logs reads the stored list of a job's deliveries */
    public HookReceiver(
            JobService jobs,
            SecretDirectory secrets,
            LeaderRoute leader,
            Function<JobName, Optional<HookLog>> logs,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.jobs = jobs;
        this.secrets = secrets;
        this.leader = leader;
        this.logs = logs;
        this.clock = clock;
        runs = new RateLimiter(DELIVERIES_PER_MINUTE, nanoTime);
        notes = new RateLimiter(DELIVERIES_PER_MINUTE, nanoTime);
        guesses = new GuessLimiter(nanoTime);
        warnings = new RateLimiter(1, nanoTime);
    }

    /** The last deliveries to the job, newest first. */
    public List<HookDelivery> deliveries(Job job) {
        return logs.apply(job.name())
                .filter(log -> log.jobUid().equals(job.state().uid()))
                .map(HookLog::deliveries)
                .orElse(List.of());
    }

    /** @param request with a random id, the deadline and the sender's address; its caller does not count */
    public CompletionStage<Reply> receive(Request request, JobName addressed, HookRequest delivery) {
        JobName name = jobs.startOf(addressed);
        String address = request.origin().map(Origin::address).orElse("");
        Optional<Job> job = jobs.find(name).map(CatalogJob::job);
        Optional<JobHook> hook = job.flatMap(found -> found.definition().get(JobFields.HOOK));
        boolean guess = delivery.token().isPresent();
        Decision decision = guess ? guesses.acquire(address, name, hook.isPresent()) : Decision.VERIFY;
        if (decision == Decision.THROTTLE) {
            return done(new Reply.Throttled(guesses.retryAfter()));
        }
        if (decision == Decision.REFUSE || hook.isEmpty()) {
            return done(new Reply.Unauthorized());
        }
        String secret = hook.get().secret();
        // Read before the value, so that a change in between cannot lend a new date to the old value.
        Instant changed = secrets.changed(secret).orElse(Instant.EPOCH);
        HookVerifier.Verdict verdict = verify(job.get(), hook.get(), delivery);
        if (verdict instanceof HookVerifier.Verdict.Authentic authentic) {
            if (guess) {
                guesses.release(address, name);
            }
            HookDelivery received = new HookDelivery(
                    clock.instant(), delivery.label(), address, HookDelivery.Result.STARTED, "", OptionalLong.empty());
            Request proven = request.verifiedBy(Optional.of(new VerifiedAccess.BySecret(secret, changed)));
            return accept(new Verified(proven, job.get(), hook.get(), received), authentic.identity(), delivery);
        }
        if (verdict instanceof HookVerifier.Verdict.Refused refused && warnings.tryAcquire(name.value())) {
            logRefusal(name, address, refused.reason());
        }
        return done(new Reply.Unauthorized());
    }

    /** Logs a delivery that was refused unread, if there is such a hook. Wrong signatures do not suppress this line. */
    public void tooLarge(JobName name, String address, long limit) {
        boolean hasHook = jobs.find(name)
                .filter(found -> found.job().definition().isSet(JobFields.HOOK))
                .isPresent();
        if (hasHook && warnings.tryAcquire(name + "\tsize")) {
            logRefusal(name, address, "the body is larger than " + limit + " bytes");
        }
    }

    private static void logRefusal(JobName name, String address, String reason) {
        LOG.log(
                System.Logger.Level.WARNING,
                "webhook refused job={0} address={1} reason=\"{2}\"",
                name,
                address,
                reason);
    }

    private HookVerifier.Verdict verify(Job job, JobHook hook, HookRequest delivery) {
        try {
            return HookVerifier.verify(
                    hook.verify(), secrets.open(hook.secret(), job.definition()), delivery, clock.instant());
        } catch (CannotOpenException e) {
            return new HookVerifier.Verdict.Refused(e.getMessage());
        }
    }

    private record Verified(Request request, Job job, JobHook hook, HookDelivery delivery) {
        String uid() {
            return job.state().uid();
        }

        Reply handled(HookDelivery outcome) {
            return new Reply.Handled(outcome, hook.acceptSkipped());
        }

        /** @param remembered whether the id identifies repetitions of the delivery */
        Request forLeader(String id, boolean remembered) {
            Optional<Origin> origin = request.origin()
                    .map(from -> new Origin("webhook", hook.verify().text(), from.address(), from.client()));
            return new Request(id, remembered, request.until(), Caller.SYSTEM, origin, request.receipt())
                    .verifiedBy(request.verified());
        }

        /** A request that no other delivery repeats. */
        Request unique() {
            return forLeader(request.id(), false);
        }

        Request identifiedBy(String identity) {
            Duration window = HookVerifier.dedupeApplies(hook, identity)
                    ? hook.dedupeWindow().orElse(Duration.ZERO)
                    : KeyQuota.Room.DAY.kept();
            // A client's own key cannot contain a tab, so no client can take this id first.
            return window.isZero()
                    ? unique()
                    : forLeader("hook\t" + uid() + "\t" + identity, true)
                            .withShortKey(window.compareTo(KeyQuota.Room.SHORT.kept()) <= 0);
        }
    }

    private CompletionStage<Reply> accept(Verified verified, Optional<String> identity, HookRequest sent) {
        HookPayloadReader.Payload payload = HookPayloadReader.read(verified.hook(), sent);
        if (payload instanceof HookPayloadReader.Payload.NoRun none) {
            return note(verified, none.result(), none.reason());
        }
        if (!runs.tryAcquire(verified.uid())) {
            return done(new Reply.Throttled(runs.interval()));
        }
        Request request = identity.map(verified::identifiedBy).orElseGet(verified::unique);
        return ask(verified, request, verified.delivery(), ((HookPayloadReader.Payload.Run) payload).params())
                .thenCompose(outcome -> switch (outcome) {
                    case Outcome.Repeated _ -> {
                        runs.release(verified.uid()); // or a replayed delivery could crowd out new ones
                        yield repeated(verified, request);
                    }
                    case Outcome.Delivered delivered -> done(verified.handled(delivered.delivery()));
                    case Outcome.JobNotFound _, Outcome.AccessRevoked _ -> done(new Reply.Unauthorized());
                    default -> done(new Reply.Failed(outcome));
                });
    }

    private CompletionStage<Reply> repeated(Verified verified, Request request) {
        // A forge sends an id with each delivery. Without one, this may be a script's new call that looks like a
        // replay. It cannot be run safely, so the sender must not be told that it was accepted.
        if (verified.hook().verify() == JobHook.Scheme.GITHUB
                && verified.delivery().label().isEmpty()) {
            return note(
                    verified,
                    HookDelivery.Result.SKIPPED,
                    "an equal body was accepted within 24 hours, so this could be a replay; add a unique value to each body");
        }
        String reason = "an earlier copy of it was accepted";
        return note(
                verified,
                HookDelivery.Result.REPEATED,
                HookVerifier.dedupeApplies(verified.hook(), request.id()) ? reason + " within hook.dedupe" : reason);
    }

    /** Lists a delivery that starts nothing. Its outcome is known here, so the sender gets it even if it cannot be listed. */
    private CompletionStage<Reply> note(Verified verified, HookDelivery.Result result, String reason) {
        HookDelivery delivery = verified.delivery().with(result, reason);
        Reply reply = verified.handled(delivery);
        return notes.tryAcquire(verified.uid())
                ? ask(verified, verified.unique(), delivery, Map.of()).thenApply(listed -> reply)
                : done(reply);
    }

    private CompletionStage<Outcome> ask(
            Verified verified, Request request, HookDelivery delivery, Map<String, Object> params) {
        return leader.ask(
                request,
                now -> new Event.DeliverHook(
                        now,
                        request,
                        verified.job().name(),
                        verified.uid(),
                        verified.hook().secret(),
                        delivery,
                        params));
    }

    private static CompletionStage<Reply> done(Reply reply) {
        return CompletableFuture.completedStage(reply);
    }
}
