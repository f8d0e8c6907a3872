package io.dkron.worker.test;

import io.dkron.client.TaskRequest;
import io.dkron.worker.JobRun;
import io.dkron.worker.internal.PlannedRun;
import io.dkron.worker.internal.RunResult;
import io.dkron.worker.internal.StepEnd;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Keeps what a method reports, within the limits of a real worker. Thread-safe. */
final class RecordingRun implements JobRun {
    private final PlannedRun input;
    private final int attempt;
    private final StringWriter printed = new StringWriter();
    private final RunResult result;
    private volatile double fraction;

    RecordingRun(PlannedRun input, int attempt) {
        this.input = input;
        this.attempt = attempt;
        this.result = new RunResult(input.task().isPresent());
    }

    @Override
    public String job() {
        return input.job();
    }

    @Override
    public String id() {
        return input.id();
    }

    @Override
    public int attempt() {
        return attempt;
    }

    @Override
    public boolean isLastAttempt() {
        return !input.retriesAfter(attempt);
    }

    @Override
    public Instant scheduledAt() {
        return input.scheduledAt();
    }

    @Override
    public LocalDate scheduledDate() {
        return input.scheduledDate();
    }

    @Override
    public Optional<String> taskKey() {
        return input.task().map(TaskRequest::key);
    }

    @Override
    public String payloadJson() {
        return input.task().map(TaskRequest::payloadJson).orElse("null");
    }

    @Override
    public Map<String, String> params() {
        return input.params();
    }

    @Override
    public Map<String, String> parentResult(String parent) {
        return Optional.ofNullable(input.parents().get(input.declaration().parentPrefix() + parent))
                .map(StepEnd::result)
                .orElse(Map.of());
    }

    @Override
    public Optional<String> parentState(String parent) {
        return Optional.ofNullable(input.parents().get(input.declaration().parentPrefix() + parent))
                .map(end -> end.state().text());
    }

    @Override
    public List<String> failedSteps() {
        return input.parents().entrySet().stream()
                .filter(parent -> parent.getValue().state() == StepEnd.State.FAILED)
                .map(parent -> parent.getKey()
                        .substring(input.declaration().parentPrefix().length()))
                .sorted()
                .toList();
    }

    @Override
    public Optional<String> chainRun() {
        return input.chainRun();
    }

    @Override
    public Optional<Instant> previousScheduledAt() {
        return input.chain().previous().get();
    }

    @Override
    public PrintWriter output() {
        return new PrintWriter(printed);
    }

    @Override
    public void progress(double done, String message) {
        Objects.requireNonNull(message, "message");
        fraction = done > 0 ? Math.min(1, done) : 0;
    }

    @Override
    public void result(String key, String value) {
        result.put(key, value);
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    String printed() {
        return printed.toString();
    }

    Map<String, String> result() {
        return result.values();
    }

    double fraction() {
        return fraction;
    }
}
