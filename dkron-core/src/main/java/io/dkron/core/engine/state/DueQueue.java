package io.dkron.core.engine.state;

import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Jobs by the time at which something is due; every operation takes O(log n). */
public final class DueQueue {
    private record Due(Instant at, int priority, JobName job) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            int byTime = at.compareTo(other.at);
            if (byTime != 0) {
                return byTime;
            }
            return priority != other.priority ? Integer.compare(other.priority, priority) : job.compareTo(other.job);
        }
    }

    private final TreeSet<Due> queue = new TreeSet<>();
    private final Map<JobName, Due> byJob = new HashMap<>();

    /** Sets or removes the job's next firing. */
    public void set(JobName job, Optional<Instant> next) {
        set(job, next, 0);
    }

    /** @param priority of jobs that are due at the same instant, those with a higher one come first */
    void set(JobName job, Optional<Instant> next, int priority) {
        Due old = byJob.get(job);
        if (old != null && next.isPresent() && old.at.equals(next.get()) && old.priority == priority) {
            return;
        }
        if (old != null) {
            queue.remove(old);
            byJob.remove(job);
        }
        next.ifPresent(at -> {
            Due due = new Due(at, priority, job);
            queue.add(due);
            byJob.put(job, due);
        });
    }

    /** The earliest firing. */
    public Optional<Instant> first() {
        return queue.isEmpty() ? Optional.empty() : Optional.of(queue.first().at);
    }

    /** Takes out the job that is due first, if it is due by now. */
    public Optional<JobName> pollDue(Instant now) {
        if (queue.isEmpty() || queue.first().at.isAfter(now)) {
            return Optional.empty();
        }
        Due due = queue.pollFirst();
        byJob.remove(due.job);
        return Optional.of(due.job);
    }
}
