package io.dkron.jaxrs.api.alert;

import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Selects and orders the alerts of jobs. All conditions must hold. */
record AlertQuery(Optional<String> job, Optional<Alert.Kind> kind, Set<State> states) {
    /** In the order of the list. */
    enum State {
        UNACKNOWLEDGED,
        ACKNOWLEDGED,
        CLOSED;

        static Optional<State> named(String text) {
            return Stream.of(values())
                    .filter(state -> state.name().toLowerCase(Locale.ROOT).equals(text))
                    .findFirst();
        }

        static State of(Alert alert, Instant now) {
            if (!alert.isOpen()) {
                return CLOSED;
            }
            boolean acknowledged = alert.acknowledged()
                    .filter(seen -> seen.until().map(now::isBefore).orElse(true))
                    .isPresent();
            return acknowledged ? ACKNOWLEDGED : UNACKNOWLEDGED;
        }
    }

    record Row(JobDefinition job, Alert alert, State state, boolean jobDeleted) {
        boolean isOpenRunLost() {
            return alert.isOpen() && alert.kind() == Alert.Kind.RUN_LOST;
        }
    }

    /** The states that the parameters {@code state} and {@code open} both allow. */
    static Set<State> states(Optional<State> state, boolean onlyOpen) {
        Set<State> states = state.map(EnumSet::of).orElseGet(() -> EnumSet.allOf(State.class));
        if (onlyOpen) {
            states.remove(State.CLOSED);
        }
        return states;
    }

    /** The matching alerts by state, and within a state the newest first. */
    List<Row> select(Stream<Job> jobs, Stream<Job> deleted, Instant now) {
        return Stream.concat(rows(jobs, false, now), rows(deleted, true, now))
                .filter(row -> states.contains(row.state())
                        && kind.map(row.alert().kind()::equals).orElse(true))
                .sorted(Comparator.comparing(Row::state)
                        .thenComparing(row -> row.alert().opened(), Comparator.reverseOrder()))
                .toList();
    }

    private Stream<Row> rows(Stream<Job> jobs, boolean deleted, Instant now) {
        return jobs.filter(each -> job.map(each.name().value()::equals).orElse(true))
                .flatMap(each -> each.state().watch().alerts().stream()
                        .map(alert -> new Row(each.definition(), alert, State.of(alert, now), deleted)));
    }
}
