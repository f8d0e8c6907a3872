package io.dkron.core.engine.commit;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.StoredKind;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the present step writes, and the effects that follow once it is stored. A step ends with {@link #endStep}; all that
 * it wrote is stored together, unless the step itself divides it into parts.
 */
public interface Writes {
    void put(Job job);

    void delete(JobName job);

    /** Makes the commit fail if another process changed the job. */
    void guard(JobName job);

    void put(Execution execution);

    void delete(JobName job, ExecutionId id);

    /** Deletes an execution after the present step. After a crash in between, a later pruning deletes it. */
    void deleteLater(JobName job, ExecutionId id);

    void put(String key, byte[] value);

    void delete(String key);

    /** Writes a record of a kind other than jobs and executions, which have methods of their own. */
    <T> void put(StoredKind<T> kind, String name, T value);

    /** The same for a small, immutable record that many steps write. Only its last value in a batch is encoded. */
    <T> void putLazily(StoredKind<T> kind, String name, T value);

    void delete(StoredKind<?> kind, String name);

    /** Remembers a request that the present step does. It counts as done from the first part on. */
    void done(RequestRecord request);

    /** Performs the effect when everything written so far is stored; at once when it is already. */
    void afterCommit(Effect effect);

    /** Performs the effect when what was written to these keys is stored, which may be before other writes are. */
    void afterStored(Collection<String> keys, Effect effect);

    /**
     * Performs the effect once a commit has shown that this node still leads. For answers that rest on memory alone:
     * another leader may have stored what this one does not know (protocol P19).
     */
    void afterLeadershipConfirmed(Effect effect);

    /**
     * Ends a part of the present step, if it wrote something. If no other part fits into the same batch, the store says
     * from then on what is left.
     *
     * @param left what the following parts do; asked for only when it is needed
     */
    void part(Supplier<RemainingWork> left);

    /** As {@link #part(Supplier)}, if the next leader can determine the remaining work without a record. */
    void part();

    /** Runs an action that may itself write in parts, while this is left to do after it. */
    void within(List<RemainingWork> left, Runnable writing);

    /** Ends the present step. */
    void endStep();

    /** Whether so much waits for the store that firings should wait too. */
    boolean full();

    /** Whether a whole batch waits for the store. Work of low priority should wait, so that firings do not queue behind it. */
    boolean busy();

    /** Logs a warning once everything written so far is stored. */
    default void warn(String message) {
        afterCommit(new Effect.Log(System.Logger.Level.WARNING, message));
    }

    /** Logs a message once everything written so far is stored. */
    default void info(String message) {
        afterCommit(new Effect.Log(System.Logger.Level.INFO, message));
    }
}
