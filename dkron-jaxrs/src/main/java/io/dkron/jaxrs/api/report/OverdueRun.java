package io.dkron.jaxrs.api.report;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A running execution that seems to hang. A job's own limits decide; most jobs have none, so their recent runs do.
 *
 * @param usual the median duration of the job's recent successes; empty if it has none
 */
record OverdueRun(Job job, Execution execution, Optional<Duration> usual) {
    private static final int MIN_SUCCESSES = 3;
    private static final Duration MIN_DURATION = Duration.ofMinutes(5);

    static Optional<OverdueRun> of(Job job, Execution execution, Instant now) {
        List<Duration> successes = job.state().recent().stream()
                .filter(group -> group.status() == JobStatus.SUCCESS)
                .map(RecentGroup::took)
                .sorted()
                .toList();
        Duration elapsed = Duration.between(execution.startedAt(), now);
        boolean overdue = job.definition().expect().has(Alert.Kind.LONGEST)
                ? job.state().watch().isOpen(Alert.Kind.LONGEST)
                : successes.size() >= MIN_SUCCESSES
                        && elapsed.compareTo(MIN_DURATION) > 0
                        && elapsed.compareTo(successes.get(successes.size() - 1).multipliedBy(2)) > 0;
        Optional<Duration> usual = successes.stream().skip(successes.size() / 2).findFirst();
        return overdue ? Optional.of(new OverdueRun(job, execution, usual)) : Optional.empty();
    }

    void write(JsonOut json) {
        json.startObject()
                .text("name", job.name().value())
                .text("owner", job.definition().owner())
                .text("execution", execution.id().toString())
                .text("node_name", execution.node())
                .time("started_at", execution.startedAt());
        usual.ifPresent(took -> json.number("usual_ms", took.toMillis()));
        json.endObject();
    }
}
