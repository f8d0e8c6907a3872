package io.dkron.core.job;

import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.Every;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A job as its user defined it: a value for each field of {@link JobFields}. Immutable. Comes from validated input
 * ({@link JobJson}) or from the store.
 *
 * <p>{@link #get} and {@link Builder#set} work for every field. The named methods are shorthands; a new field needs none.
 */
public final class JobDefinition {
    private final JobName name;

    // By the index of the field; null for a default. It ends with the last field that is set, so a job does not grow
    // with fields that it does not use, and equal definitions have equal arrays.
    private final Object[] values;

    /** Kept by {@link Footprint}, which is asked with each write of the job; 0 until then. Threads may compute it twice. */
    int footprint;

    private JobDefinition(JobName name, Object[] values) {
        this.name = name;
        this.values = values;
    }

    /** A builder for a job with this name; all other fields have their defaults. */
    public static Builder named(String name) {
        return new Builder(new Object[0]).name(new JobName(name));
    }

    /** A builder that starts from this definition. */
    public Builder with() {
        return new Builder(values).name(name);
    }

    @SuppressWarnings("unchecked") // Builder.set stores only values of the field's type
    public <T> T get(JobField<T> field) {
        return isSet(field) ? (T) values[field.index()] : field.defaultValue();
    }

    /** Whether the field has another value than its default. */
    public boolean isSet(JobField<?> field) {
        return field.index() < values.length && values[field.index()] != null;
    }

    public JobName name() {
        return name;
    }

    public String displayName() {
        return get(JobFields.DISPLAY_NAME);
    }

    public String timezone() {
        return get(JobFields.TIMEZONE);
    }

    public String schedule() {
        return get(JobFields.SCHEDULE);
    }

    public String owner() {
        return get(JobFields.OWNER);
    }

    public String ownerEmail() {
        return get(JobFields.OWNER_EMAIL);
    }

    public boolean disabled() {
        return get(JobFields.DISABLED);
    }

    /** Whether nothing starts the job by itself: it is disabled, or its method was removed from its application. */
    public boolean disabledOrRetired() {
        return disabled() || WorkerTarget.isRetired(this);
    }

    public SortedMap<String, String> tags() {
        return get(JobFields.TAGS);
    }

    public SortedMap<String, String> metadata() {
        return get(JobFields.METADATA);
    }

    /** Only {@code parent_job}; see {@link #needs} for all parents. */
    public Optional<JobName> parent() {
        return get(JobFields.PARENT_JOB);
    }

    /** All parents with their conditions: that of {@code parent_job}, then those of {@code needs}. */
    public List<Need> needs() {
        List<Need> listed = get(JobFields.NEEDS);
        if (parent().isEmpty()) {
            return listed;
        }
        Need first = Need.successOf(parent().get());
        return listed.isEmpty()
                ? List.of(first)
                : Stream.concat(Stream.of(first), listed.stream()).toList();
    }

    /** The jobs of {@link #needs}. */
    public List<JobName> parents() {
        List<Need> needs = needs();
        // A walk through a pipeline calls this for each step, and most steps have one parent.
        return switch (needs.size()) {
            case 0 -> List.of();
            case 1 -> List.of(needs.getFirst().job());
            default -> needs.stream().map(Need::job).distinct().toList();
        };
    }

    /** Whether the job runs after others, and so has no firings of its own. */
    public boolean hasParents() {
        return isSet(JobFields.PARENT_JOB) || isSet(JobFields.NEEDS);
    }

    /** The path of the field that names this parent, for a problem. */
    public String fieldOf(JobName parent) {
        int index = get(JobFields.NEEDS).stream().map(Need::job).toList().indexOf(parent);
        return index < 0 ? "parent_job" : "needs[" + index + "].job";
    }

    /** This job without some of its parents. */
    public JobDefinition withoutParents(Predicate<JobName> dropped) {
        return with().set(JobFields.PARENT_JOB, parent().filter(dropped.negate()))
                .set(
                        JobFields.NEEDS,
                        get(JobFields.NEEDS).stream()
                                .filter(need -> !dropped.test(need.job()))
                                .toList())
                .build();
    }

    public Map<String, SortedMap<String, String>> processors() {
        return get(JobFields.PROCESSORS);
    }

    /** Whether it has a schedule or parents. */
    public boolean startsByItself() {
        return hasParents() || !schedule().equals("@manually");
    }

    /** Whether it is enabled, and within {@code starts_at} and {@code expires_at}. */
    public boolean isActiveAt(Instant now) {
        return !disabledOrRetired()
                && startsAt().filter(now::isBefore).isEmpty()
                && expiresAt().filter(now::isAfter).isEmpty();
    }

    public Concurrency concurrency() {
        return get(JobFields.CONCURRENCY);
    }

    /** Whether the job allows one run at a time. */
    public boolean isExclusive() {
        return concurrency() == Concurrency.FORBID || isSet(JobFields.OVERLAP) || Every.followsRuns(schedule());
    }

    public String executor() {
        return get(JobFields.EXECUTOR);
    }

    public SortedMap<String, String> executorConfig() {
        return get(JobFields.EXECUTOR_CONFIG);
    }

    public boolean ephemeral() {
        return get(JobFields.EPHEMERAL);
    }

    public Optional<Instant> startsAt() {
        return get(JobFields.STARTS_AT);
    }

    public Optional<Instant> expiresAt() {
        return get(JobFields.EXPIRES_AT);
    }

    public String timeout() {
        return get(JobFields.TIMEOUT);
    }

    public NotifyOn notifyOn() {
        return get(JobFields.NOTIFY_ON);
    }

    public Optional<KeepLogs> keepLogs() {
        return get(JobFields.KEEP_LOGS);
    }

    public String lostAfter() {
        return get(JobFields.LOST_AFTER);
    }

    public Expectations expect() {
        return get(JobFields.EXPECT);
    }

    public RetryPolicy retry() {
        return new RetryPolicy(
                get(JobFields.RETRIES),
                get(JobFields.RETRY_DELAY),
                get(JobFields.RETRY_MAX_DELAY),
                get(JobFields.RETRY_BACKOFF),
                get(JobFields.RETRY_JITTER));
    }

    public MisfirePolicy misfire() {
        return new MisfirePolicy(get(JobFields.MISFIRE), get(JobFields.MISFIRE_LIMIT), get(JobFields.MISFIRE_GRACE));
    }

    public DayRules days() {
        boolean any = isSet(JobFields.EXCLUDE)
                || isSet(JobFields.ONLY)
                || isSet(JobFields.ON_EXCLUDED)
                || isSet(JobFields.EVERY_WEEKS);
        return any
                ? new DayRules(
                        get(JobFields.EXCLUDE),
                        get(JobFields.ONLY),
                        get(JobFields.ON_EXCLUDED),
                        get(JobFields.EVERY_WEEKS))
                : DayRules.NONE;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JobDefinition that && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    /** Without the values, which hold commands and variables. */
    @Override
    public String toString() {
        return JobFields.all().stream()
                .filter(this::isSet)
                .map(JobField::jsonName)
                .collect(Collectors.joining(", ", "JobDefinition[" + name + " with ", "]"));
    }

    /** Builds definitions without checks, which are left to {@link JobJson}. Not thread-safe. */
    public static final class Builder {
        private final Object[] values;
        private JobName name;

        private Builder(Object[] start) {
            values = Arrays.copyOf(start, JobFields.all().size());
        }

        public <T> Builder set(JobField<T> field, T value) {
            if (field.equals(JobFields.NAME)) {
                return name(new JobName((String) value));
            }
            boolean isDefault = Objects.requireNonNull(value, field.jsonName()).equals(field.defaultValue());
            values[field.index()] = isDefault ? null : field.intern(value);
            return this;
        }

        public Builder name(JobName value) {
            name = value;
            values[JobFields.NAME.index()] = value.value();
            return this;
        }

        public Builder displayName(String value) {
            return set(JobFields.DISPLAY_NAME, value);
        }

        public Builder timezone(String value) {
            return set(JobFields.TIMEZONE, value);
        }

        public Builder schedule(String value) {
            return set(JobFields.SCHEDULE, value);
        }

        public Builder owner(String value) {
            return set(JobFields.OWNER, value);
        }

        public Builder ownerEmail(String value) {
            return set(JobFields.OWNER_EMAIL, value);
        }

        public Builder disabled(boolean value) {
            return set(JobFields.DISABLED, value);
        }

        public Builder tags(Map<String, String> value) {
            return set(JobFields.TAGS, new TreeMap<>(value));
        }

        public Builder metadata(Map<String, String> value) {
            return set(JobFields.METADATA, new TreeMap<>(value));
        }

        public Builder parent(JobName value) {
            return set(JobFields.PARENT_JOB, Optional.of(value));
        }

        public Builder noParent() {
            return set(JobFields.PARENT_JOB, Optional.empty());
        }

        public Builder processors(Map<String, SortedMap<String, String>> value) {
            return set(JobFields.PROCESSORS, value);
        }

        public Builder concurrency(Concurrency value) {
            return set(JobFields.CONCURRENCY, value);
        }

        public Builder executor(String value) {
            return set(JobFields.EXECUTOR, value);
        }

        public Builder executorConfig(Map<String, String> value) {
            return set(JobFields.EXECUTOR_CONFIG, new TreeMap<>(value));
        }

        public Builder ephemeral(boolean value) {
            return set(JobFields.EPHEMERAL, value);
        }

        public Builder startsAt(Optional<Instant> value) {
            return set(JobFields.STARTS_AT, value);
        }

        public Builder expiresAt(Optional<Instant> value) {
            return set(JobFields.EXPIRES_AT, value);
        }

        public Builder timeout(String value) {
            return set(JobFields.TIMEOUT, value);
        }

        public Builder notifyOn(NotifyOn value) {
            return set(JobFields.NOTIFY_ON, value);
        }

        public Builder keepLogs(Optional<KeepLogs> value) {
            return set(JobFields.KEEP_LOGS, value);
        }

        public Builder lostAfter(String value) {
            return set(JobFields.LOST_AFTER, value);
        }

        public Builder expect(Expectations value) {
            return set(JobFields.EXPECT, value);
        }

        public Builder retry(RetryPolicy value) {
            return set(JobFields.RETRIES, value.retries())
                    .set(JobFields.RETRY_DELAY, value.delay())
                    .set(JobFields.RETRY_MAX_DELAY, value.maxDelay())
                    .set(JobFields.RETRY_BACKOFF, value.backoff())
                    .set(JobFields.RETRY_JITTER, value.jitter());
        }

        public Builder misfire(MisfirePolicy value) {
            return set(JobFields.MISFIRE, value.mode())
                    .set(JobFields.MISFIRE_LIMIT, value.limit())
                    .set(JobFields.MISFIRE_GRACE, value.grace());
        }

        public Builder days(DayRules value) {
            return set(JobFields.EXCLUDE, value.exclude())
                    .set(JobFields.ONLY, value.only())
                    .set(JobFields.ON_EXCLUDED, value.onExcluded())
                    .set(JobFields.EVERY_WEEKS, value.everyWeeks());
        }

        public JobDefinition build() {
            int length = values.length;
            while (values[length - 1] == null) { // ends at the name
                length--;
            }
            return new JobDefinition(name, Arrays.copyOf(values, length));
        }
    }

    /** The parents whose failure keeps the job from running. */
    public List<JobName> requiredParents() {
        return needs().stream()
                .filter(need -> need.on() == Need.Outcome.SUCCESS)
                .map(Need::job)
                .toList();
    }

    /** See {@link PipelineHead}. */
    public boolean isHead() {
        return executor().equals(PipelineHead.EXECUTOR)
                && PipelineHead.isHead(
                        name.value(), executor(), Optional.ofNullable(metadata().get(PipelineHead.KEY)));
    }

    /** How its tasks or its items may run; empty if it has neither. */
    public Optional<TaskPolicy> taskPolicy() {
        return isSet(JobFields.FOR_EACH) && !isSet(JobFields.TASKS)
                ? Optional.of(TaskPolicy.DEFAULT)
                : get(JobFields.TASKS);
    }

    /** Whether callers may add tasks. The tasks of a job with {@code for_each} are its items. */
    public boolean takesTasks() {
        return isSet(JobFields.TASKS) && !isSet(JobFields.FOR_EACH);
    }

    /** Whether nodes run it, and not workers or the leader. */
    public boolean runsOnNodes() {
        return WorkerTarget.of(this).isEmpty() && !isHead();
    }

    /** Whether its next run waits or is skipped until its followers have ended too. */
    public boolean excludesChainRuns() {
        return isSet(JobFields.OVERLAP_SCOPE) || (isHead() && isExclusive());
    }
}
