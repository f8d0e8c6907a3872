package io.dkron.core.store;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Objects;
import java.util.Optional;

/**
 * The keys in a store. Jobs and executions have the same keys as in Dkron 1.x; our own records are below
 * {@code _dkron}. Each key belongs to one of the {@code StoredKinds}; a new kind needs no method here.
 */
public final class Keys {
    private final String keyspace;
    private final String root;
    private final String jobs;
    private final String executions;

    /** @param keyspace prefix of all keys, without surrounding slashes; the setting {@code keyspace} */
    public Keys(String keyspace) {
        this.keyspace = Objects.requireNonNull(keyspace, "keyspace");
        root = keyspace + "/";
        jobs = keyspace + "/jobs/";
        executions = keyspace + "/executions/";
    }

    /** @throws IllegalArgumentException if no store takes this key: it is empty, or has NUL or half a surrogate pair */
    public static void check(String key) {
        boolean plain = true;
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            plain &= c != 0 && c < Character.MIN_SURROGATE;
        }
        boolean text = plain
                || (key.indexOf('\0') < 0 && StandardCharsets.UTF_8.newEncoder().canEncode(key));
        if (key.isEmpty() || !text) {
            throw new IllegalArgumentException("a key is non-empty text without NUL, not \"" + key + "\"");
        }
    }

    /** Prefix of all keys. */
    public String root() {
        return root;
    }

    /** Exists while another store is copied to this keyspace; no server may lead meanwhile. */
    public String copying() {
        return keyspace + "/_dkron/copying";
    }

    /** The leader record, which fences commits: leader, term, and number of the last commit. */
    public String leader() {
        return keyspace + "/_dkron/leader";
    }

    /** Exists while new jobs are refused. */
    public String paused() {
        return keyspace + "/_dkron/paused";
    }

    /** Prefix of all accounts. */
    public String accounts() {
        return keyspace + "/_dkron/access/";
    }

    /** The account of this name. */
    public String account(String kind, String name) {
        return accounts() + kind + "/" + name;
    }

    /** The list of the days that have tallies. */
    public String closedDays() {
        return keyspace + "/_dkron/days";
    }

    /** Tallies of some jobs at the end of that day. */
    public String tallies(LocalDate day, int page) {
        return keyspace + "/_dkron/tallies/" + day + "-" + page;
    }

    /** Prefix of the records of what people changed. */
    public String history() {
        return keyspace + "/_dkron/history/";
    }

    /** Prefix of the records of requests. */
    public String requests() {
        return keyspace + "/_dkron/requests/";
    }

    /** The records of requests in one commit, ordered by the time at which they expire. */
    public String requests(long expiresNanos, long term, long sequence) {
        return requests() + KeyNumbers.padded(expiresNanos, 20) + "-" + term + "-" + sequence;
    }

    /** Prefix of deleted jobs whose executions still have to be deleted. */
    public String purges() {
        return keyspace + "/_dkron/purges/";
    }

    /** Exists until all executions of this deleted job are deleted. */
    public String purge(JobName job) {
        return purges() + job.value();
    }

    /** Prefix of the outbox of notifications. */
    public String notices() {
        return keyspace + "/_dkron/outbox/";
    }

    /** A notification in the outbox; the keys are ordered by age. */
    public String notice(long term, long number) {
        return notices() + KeyNumbers.padded(term, 20) + "-" + KeyNumbers.padded(number, 10);
    }

    /** Exists while a step that was too large for one batch is unfinished; contains the remaining work. */
    public String todo() {
        return keyspace + "/_dkron/todo";
    }

    /** Prefix of all jobs. */
    public String jobs() {
        return jobs;
    }

    public String job(JobName name) {
        return jobs() + name.value();
    }

    /** The name of the job with this key; empty if it is not the key of a job. */
    public Optional<JobName> jobOf(String key) {
        return key.startsWith(jobs()) && key.length() > jobs().length()
                ? Optional.of(new JobName(key.substring(jobs().length())))
                : Optional.empty();
    }

    /** Prefix of all executions. */
    public String executions() {
        return executions;
    }

    /** Prefix of the executions of this job. */
    public String executions(JobName job) {
        return executions() + job.value() + "/";
    }

    public String execution(JobName job, ExecutionId id) {
        return executions + job.value() + "/" + id.number() + "-" + id.node();
    }
}
