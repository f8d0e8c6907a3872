package io.dkron.server.service.model;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobStatus;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which jobs to list: all conditions must hold.
 *
 * @param metadata exact values by key
 * @param tags exact stored values by key, a count included
 * @param owner exact; empty for any
 * @param text part of name or display name, case-sensitive; empty for any
 * @param search part of name, display name or owner, whatever its case; empty for any
 * @param status exact; empty for any
 * @param disabled exact; empty for any
 * @param visible further condition: what the one who asks may see; empty for all
 * @param order empty for by name
 * @param start first row, from 0
 * @param end row after the last
 */
public record JobQuery(
        Map<String, String> metadata,
        Map<String, String> tags,
        Optional<String> owner,
        String text,
        String search,
        Optional<JobStatus> status,
        Optional<Boolean> disabled,
        Optional<Predicate<Job>> visible,
        Optional<Comparator<Job>> order,
        int start,
        int end) {
    /** Every job, by name. */
    public static final JobQuery ALL = new JobQuery(
            Map.of(),
            Map.of(),
            Optional.empty(),
            "",
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            0,
            Integer.MAX_VALUE);

    /** What is asked for by somebody who may see all. */
    public JobQuery(
            Map<String, String> metadata,
            Map<String, String> tags,
            Optional<String> owner,
            String text,
            String search,
            Optional<JobStatus> status,
            Optional<Boolean> disabled,
            Optional<Comparator<Job>> order,
            int start,
            int end) {
        this(metadata, tags, owner, text, search, status, disabled, Optional.empty(), order, start, end);
    }

    public JobQuery {
        metadata = Map.copyOf(metadata);
        tags = Map.copyOf(tags);
        Objects.requireNonNull(owner, "owner");
        Objects.requireNonNull(text, "text");
        search = lower(search);
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(disabled, "disabled");
        Objects.requireNonNull(visible, "visible");
        Objects.requireNonNull(order, "order");
        if (start < 0 || end < start) {
            throw new IllegalArgumentException("rows " + start + " to " + end);
        }
    }

    /** The jobs with this text in their name, display name or owner. */
    public static JobQuery searching(String search) {
        return new JobQuery(
                Map.of(),
                Map.of(),
                Optional.empty(),
                "",
                search,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                Integer.MAX_VALUE);
    }

    /** The same query for another part of the list. */
    public JobQuery rows(int first, int afterLast) {
        return new JobQuery(metadata, tags, owner, text, search, status, disabled, visible, order, first, afterLast);
    }

    /** These conditions on the jobs that somebody may see. */
    public JobQuery visible(Predicate<Job> to) {
        return new JobQuery(metadata, tags, owner, text, search, status, disabled, Optional.of(to), order, start, end);
    }

    /** Whether every job is wanted, by name. */
    boolean isPlain() {
        return metadata.isEmpty()
                && tags.isEmpty()
                && owner.isEmpty()
                && text.isEmpty()
                && search.isEmpty()
                && status.isEmpty()
                && disabled.isEmpty()
                && visible.isEmpty()
                && order.isEmpty();
    }

    public boolean matches(Job job) {
        JobDefinition d = job.definition();
        return (status.isEmpty() || status.get() == JobHealth.status(job))
                && (disabled.isEmpty() || disabled.get() == d.disabled())
                && (owner.isEmpty() || owner.get().equals(d.owner()))
                && (text.isEmpty()
                        || d.name().value().contains(text)
                        || d.displayName().contains(text))
                && (search.isEmpty()
                        || lower(d.name().value()).contains(search)
                        || lower(d.displayName()).contains(search)
                        || lower(d.owner()).contains(search))
                && holds(metadata, d.metadata())
                && holds(tags, d.tags())
                && (visible.isEmpty() || visible.get().test(job));
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private static boolean holds(Map<String, String> wanted, Map<String, String> stored) {
        for (Map.Entry<String, String> e : wanted.entrySet()) {
            if (!e.getValue().equals(stored.get(e.getKey()))) {
                return false;
            }
        }
        return true;
    }
}
