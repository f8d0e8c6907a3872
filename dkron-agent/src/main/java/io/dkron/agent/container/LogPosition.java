package io.dkron.agent.container;

import java.time.Instant;

/**
 * A place in a container's log. A timestamp alone names none, as timestamps repeat and go back. A count from the
 * beginning names none either, as the engine drops the beginning of a long log. So frames are counted from the first one
 * that had the highest timestamp so far.
 *
 * @param newest the highest timestamp up to this place
 * @param frames how many frames lead from the first one with that timestamp to this place, both included
 * @param checksum of the last one, which shows whether the engine dropped some of those
 */
record LogPosition(Instant newest, long frames, long checksum) {
    static final LogPosition BEGINNING = new LogPosition(Instant.MIN, 0, 0);

    /** The place after the next frame. */
    LogPosition after(LogFrame frame) {
        return frame.time().isAfter(newest)
                ? new LogPosition(frame.time(), 1, frame.checksum())
                : new LogPosition(newest, frames + 1, frame.checksum());
    }

    boolean isAfter(LogPosition other) {
        return newest.equals(other.newest) ? frames > other.frames : newest.isAfter(other.newest);
    }
}
