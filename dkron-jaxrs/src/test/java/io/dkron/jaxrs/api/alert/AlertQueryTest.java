package io.dkron.jaxrs.api.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobWatch;
import io.dkron.jaxrs.api.alert.AlertQuery.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AlertQueryTest {
    private static final Instant NOW = Instant.parse("2026-11-24T03:00:00Z");
    private static final Set<State> ANY_STATE = AlertQuery.states(Optional.empty(), false);
    private static final List<Job> JOBS = List.of(
            job("closed-old", opened(50, Alert.Kind.LONGEST).closedAt(NOW)),
            job("closed-new", acknowledged(opened(1, Alert.Kind.LONGEST), 60).closedAt(NOW)),
            job("acknowledged", acknowledged(opened(2, Alert.Kind.DONE_BY), 60)),
            job("expired", acknowledged(opened(30, Alert.Kind.LONGEST), -1)),
            job("open", opened(20, Alert.Kind.DONE_BY)));

    private static Alert opened(int secondsAgo, Alert.Kind kind) {
        return new Alert(
                kind, "", NOW.minusSeconds(secondsAgo), Optional.empty(), 1, Optional.empty(), Optional.empty());
    }

    private static Alert acknowledged(Alert alert, int secondsLeft) {
        return alert.with(new Alert.Acknowledgement("anna", "", Optional.of(NOW.plusSeconds(secondsLeft))));
    }

    private static Job job(String name, Alert alert) {
        JobState state = JobState.created("u", Instant.EPOCH)
                .with()
                .watch(JobWatch.NONE.with(List.of(alert)))
                .build();
        return new Job(JobDefinition.named(name).build(), state);
    }

    private static List<String> names(Optional<String> job, Optional<Alert.Kind> kind, Set<State> states) {
        return new AlertQuery(job, kind, states)
                .select(JOBS.stream(), Stream.empty(), NOW).stream()
                        .map(row -> row.job().name().value())
                        .toList();
    }

    private static List<String> inState(Optional<State> state, boolean onlyOpen) {
        return names(Optional.empty(), Optional.empty(), AlertQuery.states(state, onlyOpen));
    }

    @Test
    void unacknowledgedAlertsComeFirstAndTheHistoryIsInOrderOfTime() {
        assertThat(inState(Optional.empty(), false))
                .containsExactly("open", "expired", "acknowledged", "closed-new", "closed-old");
    }

    @Test
    void alertsAreSelectedByStateJobAndKind() {
        assertThat(inState(Optional.empty(), true)).containsExactly("open", "expired", "acknowledged");
        assertThat(inState(State.named("unacknowledged"), false)).containsExactly("open", "expired");
        assertThat(inState(State.named("closed"), true)).isEmpty();
        assertThat(names(Optional.of("open"), Optional.empty(), ANY_STATE)).containsExactly("open");
        assertThat(names(Optional.empty(), Optional.of(Alert.Kind.DONE_BY), ANY_STATE))
                .containsExactly("open", "acknowledged");
    }
}
