package io.dkron.server.rpc;

import io.dkron.agent.rpc.proto.ForwardReceipt;
import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.core.engine.Receipt;
import io.dkron.core.engine.Request;
import io.dkron.server.service.route.Deadlines;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * How long it takes until a request is late; it is sent with the request. The time left needs no common clock, but only
 * counts from the arrival at the leader. The deadline also covers the time on the network.
 *
 * @param left the time left when it is sent; zero or less if it is late
 * @param until the deadline in the leader's time; empty if that time is not known
 */
record TimeLeft(Duration left, Optional<Instant> until) {
    TimeLeft {
        Objects.requireNonNull(left, "left");
        Objects.requireNonNull(until, "until");
    }

    boolean isOver() {
        return left.isZero() || left.isNegative();
    }

    /** Adds this to a request. */
    ForwardRequest with(ForwardRequest request) {
        if (isOver()) { // only the answer of an earlier attempt is wanted
            return ForwardRequest.newBuilder()
                    .setId(request.getId())
                    .setClientKey(request.getClientKey())
                    .setShortKey(request.getShortKey())
                    .setPast(request)
                    .setLeftMillis(0)
                    .build();
        }
        ForwardRequest.Builder timed = request.toBuilder().setLeftMillis(left.toMillis());
        until.ifPresent(at -> timed.setUntilMillis(at.toEpochMilli()));
        return timed.build();
    }

    /**
     * Adds this and a receipt to a request, so that it can be done even if it is late.
     *
     * @param patience how much longer the sender waits for the answer
     */
    ForwardRequest with(ForwardRequest request, Receipt receipt, Duration patience) {
        ForwardReceipt.Builder sent = ForwardReceipt.newBuilder().setPosition(receipt.position());
        until.ifPresent(
                at -> sent.setExpiresMillis(at.minus(left).plus(patience).toEpochMilli()));
        return with(request).toBuilder().setReceipt(sent).build();
    }

    /**
     * The request in a message that has just arrived. It is late if its age is unknown, and has no receipt if its
     * sender has stopped waiting.
     *
     * @param deadlines by the time of this server, the leader
     */
    static Request read(ForwardRequest message, Deadlines deadlines) {
        Deadlines.Stamp arrival = deadlines.next();
        Instant now = arrival.receipt().at();
        Request request = new Request(
                        message.getId(),
                        message.getClientKey(),
                        until(message, arrival),
                        RequestMessages.caller(message))
                .withShortKey(message.getShortKey());
        ForwardReceipt receipt = message.getReceipt();
        boolean expired = receipt.hasExpiresMillis() && now.toEpochMilli() > receipt.getExpiresMillis();
        return message.hasReceipt() && !expired ? request.with(new Receipt(now, receipt.getPosition())) : request;
    }

    private static Instant until(ForwardRequest message, Deadlines.Stamp arrival) {
        if (message.hasPast()) {
            return Instant.EPOCH;
        }
        Instant counted = message.hasLeftMillis()
                ? arrival.receipt().at().plusMillis(message.getLeftMillis())
                : arrival.until(); // a worker's request
        if (!message.hasUntilMillis()) {
            return arrival.afterStall() ? Instant.EPOCH : counted;
        }
        Instant dated = Instant.ofEpochMilli(message.getUntilMillis());
        // A date far ahead is from before the clock was set back, and cannot tell how long a stall took.
        boolean setBack = dated.isAfter(counted.plus(Deadlines.DECIDED_WITHIN));
        return arrival.afterStall() && setBack ? Instant.EPOCH : dated.isBefore(counted) ? dated : counted;
    }
}
