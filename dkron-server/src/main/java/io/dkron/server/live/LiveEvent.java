package io.dkron.server.live;

import io.dkron.core.job.JobName;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An event for watchers.
 *
 * @param id its position; an event that belongs to no commit has the id of the newest one that does
 * @param job the job that it is about; empty for members and the cluster
 * @param data one line of JSON
 */
public record LiveEvent(EventId id, Type type, Optional<JobName> job, String data) {
    /** The kind of an event. */
    public enum Type {
        JOB("job"),
        JOB_DELETED("job-deleted"),
        EXECUTION("execution"),
        MISSED("missed"),
        ALERT("alert"),
        MEMBER("member"),
        CLUSTER("cluster"),
        MAINTENANCE("maintenance"),
        /** The watcher has missed events and must read everything again. */
        RESET("reset");

        private final String text;

        Type(String text) {
            this.text = text;
        }

        /** Whether such events belong to commits. These are the same on every server, with the same ids. */
        boolean ofCommit() {
            return this != MEMBER && this != CLUSTER && this != MAINTENANCE && this != RESET;
        }

        /** The name of the server-sent event. */
        public String text() {
            return text;
        }

        /** The type with this name, except {@link #RESET}; empty if there is none. */
        public static Optional<Type> of(String text) {
            for (Type type : values()) {
                if (type != RESET && type.text.equals(text)) {
                    return Optional.of(type);
                }
            }
            return Optional.empty();
        }
    }

    public LiveEvent {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(data, "data");
    }

    /**
     * An event of a commit that has no id yet.
     *
     * @param lazy whether the hub may keep {@code data} uncalled until a watcher needs it. It must then be small, and return
     *     the same at any time and on any thread
     */
    public record Draft(Type type, JobName job, Supplier<String> data, boolean lazy) {
        public Draft(Type type, JobName job, String data) {
            this(type, job, () -> data, false);
        }

        public Draft {
            Objects.requireNonNull(type, "type");
            Objects.requireNonNull(job, "job");
            Objects.requireNonNull(data, "data");
        }

        @Override
        public String toString() {
            return "Draft[" + type + " " + job + "]";
        }
    }

    @Override
    public String toString() {
        return "LiveEvent[" + id + " " + type + "]";
    }
}
