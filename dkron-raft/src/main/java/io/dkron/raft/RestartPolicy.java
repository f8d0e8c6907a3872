package io.dkron.raft;

import io.dkron.core.store.StoreDamagedException;
import io.dkron.core.store.StoreException;
import io.dkron.raft.jgroups.SafeRaft;
import io.dkron.raft.log.CorruptLogException;
import io.dkron.raft.log.LogFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides whether and when a member that stopped by itself starts again from its disk. After a disk error it always
 * does, since such errors pass. After other errors it does so only a few times, since these may never pass. The caller
 * passes the time. Used by one thread.
 */
final class RestartPolicy {
    static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
    /** A member that worked for this long has recovered; the next error starts a new count. */
    static final Duration LASTING = Duration.ofMinutes(1);
    /** This many other errors in quick succession end the process. */
    static final int MAX_UNKNOWN = 3;

    /** What to do after a member stopped. */
    enum Decision {
        /** Start again when the disk accepts writes. */
        WHEN_DISK_WORKS,
        /** Start again after a pause. */
        AFTER_PAUSE,
        /** Do not start again: an operator must decide to replace its data. */
        STAY_OUT,
        /** End the process, so that its supervisor restarts it. */
        END_PROCESS
    }

    private boolean away;
    private long due;
    private long since;
    private OptionalLong back = OptionalLong.empty();
    private int unknown;
    private Duration pause = FIRST_PAUSE;

    /**
     * A member stopped by itself.
     *
     * @param now in nanoseconds of a monotonic clock, as everywhere in this class
     */
    Decision ended(SafeRaft.Failure failure, long now) {
        boolean soon = back.isPresent() && now - back.getAsLong() < LASTING.toNanos();
        pause = soon ? shorter(pause.multipliedBy(2), LONGEST_PAUSE) : FIRST_PAUSE;
        unknown = soon ? unknown : 0;
        Decision decision = decision(failure);
        away = decision == Decision.WHEN_DISK_WORKS || decision == Decision.AFTER_PAUSE;
        since = now;
        due = now + pause.toNanos();
        return decision;
    }

    private Decision decision(SafeRaft.Failure failure) {
        if (failure.cause().isEmpty()) {
            return Decision.STAY_OUT;
        }
        Throwable cause = failure.cause().get();
        if (has(cause, IOException.class) || has(cause, StoreException.class) || has(cause, LogFailedException.class)) {
            return has(cause, CorruptLogException.class) ? Decision.AFTER_PAUSE : Decision.WHEN_DISK_WORKS;
        }
        unknown++;
        return unknown < MAX_UNKNOWN ? Decision.AFTER_PAUSE : Decision.END_PROCESS;
    }

    /** Whether a stopped member is to start again. */
    boolean away() {
        return away;
    }

    /** Whether it is time to try. */
    boolean due(long now) {
        return away && now - due >= 0;
    }

    /** Starting failed, since the disk does not work yet. */
    void failed(long now) {
        due = now + FIRST_PAUSE.toNanos();
    }

    /** The member works again. @return how long it was stopped */
    Duration returned(long now) {
        away = false;
        back = OptionalLong.of(now);
        return Duration.ofNanos(now - since);
    }

    static boolean isDamage(Throwable failure) {
        return has(failure, StoreDamagedException.class) || has(failure, CorruptLogException.class);
    }

    private static boolean has(Throwable failure, Class<? extends Throwable> kind) {
        int depth = 0;
        for (Throwable cause = failure; cause != null && depth < 20; cause = cause.getCause()) {
            if (kind.isInstance(cause)) {
                return true;
            }
            depth++;
        }
        return false;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
