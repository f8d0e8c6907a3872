package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Choice;
import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.job.ValueSchema.Type;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The fields of a job that the server computes. They are ignored if a client sends them. */
public enum ComputedField implements JobProperty {
    ID("The name again."),
    SUCCESS_COUNT("Successful executions."),
    ERROR_COUNT("Failed executions, each attempt counted. A failure does not count if another node took over because"
            + " the first refused the run or was not reached."),
    LAST_SUCCESS("The time of the last successful execution."),
    LAST_ERROR("The time of the last failed execution."),
    DEPENDENT_JOBS("The jobs that have this one as their parent."),
    STATUS("The result of the last run group; empty if the job never ran. partially_failed means on some nodes."),
    NEXT("The next scheduled run; the zero time if there is none."),
    MISSED_COUNT("Scheduled runs that were missed."),
    SKIPPED_COUNT("Scheduled runs that were skipped because an earlier run had not ended, or the job was suspended."),
    RECENT("Up to 20 last run groups, newest last.");

    private final String jsonName = name().toLowerCase(Locale.ROOT);
    private final String help;

    ComputedField(String help) {
        this.help = help;
    }

    @Override
    public String jsonName() {
        return jsonName;
    }

    @Override
    public String help() {
        return help;
    }

    @Override
    public boolean isNullable() {
        return this == LAST_SUCCESS || this == LAST_ERROR || this == DEPENDENT_JOBS;
    }

    @Override
    public ValueSchema schema() {
        ValueSchema count = ValueSchema.of(Type.INTEGER).format("int64");
        return switch (this) {
            case ID -> ValueSchema.TEXT;
            case SUCCESS_COUNT, ERROR_COUNT, MISSED_COUNT, SKIPPED_COUNT -> count;
            case LAST_SUCCESS, LAST_ERROR, NEXT -> ValueSchema.TIME;
            case DEPENDENT_JOBS -> ValueSchema.arrayOf(ValueSchema.TEXT);
            case STATUS ->
                ValueSchema.oneOf(Stream.of(JobStatus.values())
                        .map(status -> new Choice(status.text(), status.text()))
                        .toList());
            case RECENT ->
                ValueSchema.arrayOf(ValueSchema.object(
                        new Key("group", ValueSchema.TEXT, "Group", "The number of the run group."),
                        new Key("at", ValueSchema.TIME, "Time", "When it ran."),
                        new Key("status", ValueSchema.TEXT, "Status", "Its result."),
                        new Key("ms", count, "Duration", "Its duration in milliseconds."),
                        new Key(
                                "missed_after",
                                count,
                                "Missed",
                                "Scheduled runs that were missed between this group and the next; omitted if none.")));
        };
    }

    @Override
    public Optional<Comparator<Job>> order() {
        return switch (this) {
            case ID -> Optional.of(Comparator.comparing(Job::name));
            case SUCCESS_COUNT ->
                Optional.of(Comparator.comparingLong(job -> job.state().successCount()));
            case ERROR_COUNT ->
                Optional.of(Comparator.comparingLong(job -> job.state().errorCount()));
            case LAST_SUCCESS ->
                Optional.of(
                        Comparator.comparing(job -> job.state().lastSuccess().orElse(Instant.MIN)));
            case LAST_ERROR ->
                Optional.of(Comparator.comparing(job -> job.state().lastError().orElse(Instant.MIN)));
            case STATUS ->
                Optional.of(Comparator.comparing(job -> JobHealth.status(job).text()));
            case NEXT ->
                Optional.of(Comparator.comparing(job -> job.state().next().orElse(Instant.MIN)));
            case MISSED_COUNT ->
                Optional.of(Comparator.comparingLong(job -> job.state().missedCount()));
            case SKIPPED_COUNT ->
                Optional.of(Comparator.comparingLong(job -> job.state().skippedCount()));
            case DEPENDENT_JOBS, RECENT -> Optional.empty();
        };
    }
}
