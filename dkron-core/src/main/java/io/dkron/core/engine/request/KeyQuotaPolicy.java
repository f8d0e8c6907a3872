package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.KeyQuota;
import io.dkron.core.engine.KeyQuota.Room;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord.Kind;
import io.dkron.core.engine.commit.RequestMemory;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Decides where a client's key is counted, and refuses one for which there is no room (protocol P37).
 *
 * @param jobsHeap most bytes of memory that all jobs together may take
 */
public record KeyQuotaPolicy(RequestMemory memory, long jobsHeap) {
    private static final Set<Kind> STOPS_WORK = Set.of(Kind.CANCEL, Kind.CANCEL_QUEUED, Kind.SUSPEND, Kind.PAUSE);

    /** Empty if there is room, or if no key is stored, as for a cordon or a dry run. */
    Optional<Outcome> refusal(Event.Command asked) {
        boolean dryRun = (asked instanceof Event.Save save && save.dryRun())
                || (asked instanceof Event.Restore restore && restore.dryRun());
        if (!asked.request().clientKey()
                || dryRun
                || CommandTypes.of(asked).recordKind().isEmpty()) {
            return Optional.empty();
        }
        KeyQuota quota = quotaOf(asked);
        Caller reader = asked instanceof Event.DeliverHook
                ? Caller.NOBODY
                : asked.request().caller();
        return quota.room()
                .limit(jobsHeap)
                .refusal(
                        memory.usage(quota.room()),
                        quota.holder(),
                        RequestMemory.bytes(asked.request().id()),
                        reader)
                .map(
                        why -> new Outcome.CapacityExceeded(
                                why
                                        + " Send the request without the key, or give every server more memory, for example with DKRON_JAVA_OPTS=-Xmx1g."));
    }

    /** For a request with a client's key that is remembered. */
    KeyQuota quotaOf(Event.Command asked) {
        Room own = asked.request().shortKey() ? Room.SHORT : Room.DAY;
        String holder = holderOf(asked);
        Kind kind = CommandTypes.of(asked).recordKind().orElseThrow();
        if (STOPS_WORK.contains(kind)
                && !own.limit(jobsHeap)
                        .admits(
                                memory.usage(own),
                                holder,
                                RequestMemory.bytes(asked.request().id()))) {
            // By kind, so that a script that cancels all day leaves room to suspend under the same name.
            return new KeyQuota(Room.EMERGENCY, holder + " (" + kind.name().toLowerCase(Locale.ROOT) + ")");
        }
        return new KeyQuota(own, holder);
    }

    private static String holderOf(Event.Command asked) {
        if (asked instanceof Event.DeliverHook delivery) {
            return "the webhook of " + delivery.job();
        }
        return asked.request()
                .origin()
                .map(from -> from.caller().equals(Origin.ANONYMOUS) ? from.address() : from.caller())
                .orElse("");
    }
}
