package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobWarning;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.problem.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rules of a managed kind that go beyond its declaration. {@link RecordRequests} calls them; a kind without hooks of its
 * own gets these defaults.
 */
public interface RecordHooks<T> {
    StoredKind<T> kind();

    /**
     * A reason to refuse the change, asked for before the generic checks.
     *
     * @param users the jobs that refer to the record, by name
     */
    default Optional<Outcome> refuse(RecordChange<T> change, Optional<T> before, List<JobEntry> users) {
        return Optional.empty();
    }

    /** Makes the change by running {@code write}, together with what it causes for the jobs that use the record. */
    default void apply(RecordChange<T> change, Runnable write, List<JobEntry> users, Instant now) {
        write.run();
    }

    /** What the audit record of a put says about the value. */
    default String auditDetail(T value) {
        return "";
    }

    /** The outcome that the caller gets in place of the generic one. */
    default Outcome translate(Outcome outcome) {
        return outcome;
    }

    /** Why the caller cannot save this job with its references to records of this kind. */
    default List<Problem> problems(JobDefinition job, Caller caller, Map<String, T> records) {
        return kind().referencedBy(job).stream()
                .filter(name -> !records.containsKey(name))
                .map(name -> new Problem(
                        field(job, name),
                        "there is no " + kind() + " " + name + JobWarning.hint(name, records.keySet())))
                .toList();
    }

    /** The field of the job that refers to this record. */
    default String field(JobDefinition job, String name) {
        return kind().name();
    }
}
