package io.dkron.core.schedule;

import java.time.Instant;
import java.util.Optional;

/**
 * An instant of a schedule whose run no longer follows the job's calendars, since an edit of them would have repeated or lost
 * it. See {@link CalendarEdit}.
 *
 * @param scheduled the instant that the schedule names
 * @param runsAt when it ran or will run; empty if it was skipped
 */
public record PinnedRun(Instant scheduled, Optional<Instant> runsAt) {}
