package io.dkron.core.engine.state;

import io.dkron.core.job.Timetable;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The timetable of a quarantined job. It may be what fails, and the job must still get its results and be saved. Where
 * it throws, nothing is due.
 */
record FailSafeTimetable(Supplier<Timetable> source) implements Timetable {
    private static final System.Logger LOG = System.getLogger(FailSafeTimetable.class.getName());

    @Override
    public Optional<Instant> next(Instant after) {
        return ask(timetable -> timetable.next(after), Optional.empty());
    }

    @Override
    public Span between(Instant after, Instant until) {
        return ask(timetable -> timetable.between(after, until), Span.NONE);
    }

    @Override
    public ZoneId zone() {
        return ask(Timetable::zone, ZoneOffset.UTC);
    }

    @Override
    public boolean followsRuns() {
        return ask(Timetable::followsRuns, false);
    }

    @Override
    public Kind kind() {
        return ask(Timetable::kind, Kind.INTERVAL);
    }

    private <T> T ask(Function<Timetable, T> question, T fallback) {
        try {
            return question.apply(source.get());
        } catch (RuntimeException | StackOverflowError e) {
            LOG.log(Level.DEBUG, "schedule of a quarantined job failed", e);
            return fallback;
        }
    }
}
