package io.dkron.core.engine;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.access.VerifiedAccess;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Identifies a request, so that it can be repeated safely (protocol P16), and limits the time in which it may be
 * carried out.
 *
 * @param id the client's {@code Idempotency-Key}, or a random id from the server that received the request; unique
 * @param clientKey whether the id is from the client. Then it is remembered for 24 hours, else for 30 minutes, which
 *     leaves enough time for repetitions even if the next leader's clock is ahead
 * @param until engine time from which on the request is late: its client may have given up and sent a newer one. If
 *     it was already carried out, it still gets its answer
 * @param caller who asks; the engine does nothing that this caller may not do
 * @param origin what is recorded of the caller with each change; empty for the node's own requests, which are not recorded
 * @param receipt with it, a late request is refused only if what it changes has changed since; without it, always
 * @param shortKey whether the client needs its key only while it retries ({@link KeyQuota.Room#SHORT})
 * @param verified the stored data by which a server admitted the sender; empty if the sender's access does not depend on any
 */
public record Request(
        String id,
        boolean clientKey,
        Instant until,
        Caller caller,
        Optional<Origin> origin,
        Optional<Receipt> receipt,
        boolean shortKey,
        Optional<VerifiedAccess> verified) {
    public Request {
        Objects.requireNonNull(verified, "verified");
        Objects.requireNonNull(receipt, "receipt");
        Objects.requireNonNull(origin, "origin");
        Objects.requireNonNull(caller, "caller");
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(until, "until");
        if (id.isEmpty()) {
            throw new IllegalArgumentException("empty request id");
        }
    }

    public Request(
            String id,
            boolean clientKey,
            Instant until,
            Caller caller,
            Optional<Origin> origin,
            Optional<Receipt> receipt) {
        this(id, clientKey, until, caller, origin, receipt, false, Optional.empty());
    }

    /** A request without a receipt. */
    public Request(String id, boolean clientKey, Instant until, Caller caller, Optional<Origin> origin) {
        this(id, clientKey, until, caller, origin, Optional.empty());
    }

    /** A request that is not recorded. */
    public Request(String id, boolean clientKey, Instant until, Caller caller) {
        this(id, clientKey, until, caller, Optional.empty());
    }

    /** A request of the node itself: it has all rights and is not recorded. */
    public static Request system(String id, boolean clientKey, Instant until) {
        return new Request(id, clientKey, until, Caller.SYSTEM);
    }

    /** A request of the node itself without a time limit. */
    public static Request system(String id, boolean clientKey) {
        return system(id, clientKey, Instant.MAX);
    }

    /** The same request by that caller. */
    public Request by(Caller other) {
        return new Request(id, clientKey, until, other, origin, receipt, shortKey, verified);
    }

    public Request withShortKey(boolean value) {
        return new Request(id, clientKey, until, caller, origin, receipt, value, verified);
    }

    /** The same request from there. */
    public Request from(Origin other) {
        return new Request(id, clientKey, until, caller, Optional.of(other), receipt, shortKey, verified);
    }

    /** A part of this request, with an id and a time limit of its own. */
    public Request part(String partId, Instant partUntil) {
        return new Request(partId, clientKey, partUntil, caller, origin, receipt, shortKey, verified);
    }

    /** The same request with that receipt. */
    public Request with(Receipt other) {
        return new Request(id, clientKey, until, caller, origin, Optional.of(other), shortKey, verified);
    }

    /** The same request from a sender that was admitted by those data. */
    public Request verifiedBy(Optional<VerifiedAccess> other) {
        return new Request(id, clientKey, until, caller, origin, receipt, shortKey, other);
    }

    /** Whether its age was unknown when it was read, so that no part of it may get more time. */
    public boolean lateOnArrival() {
        return receipt.filter(read -> isLate(read.at())).isPresent();
    }

    /** Whether the deadline has passed, or may have: after the clock was set back, it says nothing about the age. */
    public boolean isLate(Instant now) {
        boolean setBack = receipt.filter(read -> now.isBefore(read.at())).isPresent();
        return !now.isBefore(until) || (setBack && !until.equals(Instant.MAX));
    }
}
