package io.dkron.core.engine.worker;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.JoinSaveRule;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.job.Saving;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.worker.Deployment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Brings an application's jobs in line with a deployment. Beside each job it stores the declaration that it applied last,
 * and writes only the fields in which the new one differs. Each job is a step of its own, and applying a deployment again
 * completes it. The stored declaration lacks the {@link SafeDefaults}, so they never replace what an existing job has.
 */
public final class JobDeclarer {
    private final Jobs jobs;
    private final Saving saving;
    private final Writes writes;
    private final Function<JobDefinition, List<Problem>> missingRecords;
    private final Map<String, SortedMap<JobName, JobDefinition>> applied = new HashMap<>(); // by application

    /** @param missingRecords what a job refers to but cannot have, such as a calendar */
    public JobDeclarer(Jobs jobs, Saving saving, Writes writes, Function<JobDefinition, List<Problem>> missingRecords) {
        this.jobs = jobs;
        this.saving = saving;
        this.writes = writes;
        this.missingRecords = missingRecords;
    }

    /** Takes the stored declarations, and deletes those whose jobs are gone. */
    void recover(Map<String, JobDefinition> stored) {
        stored.values()
                .forEach(declared -> WorkerTarget.declaring(declared)
                        .ifPresent(target -> appliedTo(target.app()).put(declared.name(), declared)));
        applied.values().forEach(this::dropOrphans);
    }

    private SortedMap<JobName, JobDefinition> appliedTo(String app) {
        return applied.computeIfAbsent(app, name -> new TreeMap<>());
    }

    /** Deletes the application's declarations whose jobs are gone. Call it before {@link #apply}. */
    void dropOrphans(String app) {
        dropOrphans(appliedTo(app));
        applied.remove(app, Map.of());
    }

    Set<String> taskMethods(String app) {
        return Deployment.taskMethods(applied.getOrDefault(app, new TreeMap<>()).values());
    }

    private void dropOrphans(SortedMap<JobName, JobDefinition> declarations) {
        for (JobDefinition declared : List.copyOf(declarations.values())) {
            if (owned(declared).isEmpty()) {
                declarations.remove(declared.name());
                // The job may be another application's by now, and so may the record.
                if (applied.values().stream().noneMatch(other -> other.containsKey(declared.name()))) {
                    writes.delete(StoredKinds.DECLARATIONS, declared.name().value());
                    writes.endStep();
                }
            }
        }
    }

    /** The jobs that the application has declared, including retired ones, by name. */
    List<JobDefinition> jobsOf(String app) {
        return applied.getOrDefault(app, new TreeMap<>()).values().stream()
                .flatMap(declared -> owned(declared).stream())
                .toList();
    }

    /** The stored job of this declaration; empty if there is none, or it runs something else. */
    Optional<JobDefinition> owned(JobDefinition declared) {
        return jobs.find(declared.name())
                .map(JobEntry::definition)
                .filter(stored -> WorkerTarget.declaring(stored).equals(WorkerTarget.declaring(declared)));
    }

    /** What keeps a declaration from being applied, whatever the others say. The fields are named as in the job. */
    List<Problem> conflicts(JobDefinition declared) {
        return jobs.find(declared.name()).isPresent() && owned(declared).isEmpty()
                ? List.of(new Problem("name", "is taken by a job that the application does not own"))
                : missingRecords.apply(declared);
    }

    /** Whether the declaration's job exists and is not retired. */
    boolean isActive(JobDefinition declared) {
        return owned(declared).filter(job -> !WorkerTarget.isRetired(job)).isPresent();
    }

    /** Whether applying the declaration would change nothing. */
    boolean isApplied(String app, JobDefinition declared) {
        return declared.equals(appliedTo(app).get(declared.name())) && isActive(declared);
    }

    /**
     * Takes parents before their followers. Returns what could not be applied, for people.
     *
     * @param dueSince a job that was retired because its profile started late gets a verdict for each instant from then on
     */
    List<String> apply(
            String app,
            List<JobDefinition> declarations,
            Instant dueSince,
            Caller caller,
            ChangeLog.Recorder recorder,
            Instant now) {
        SortedMap<JobName, JobDefinition> last = appliedTo(app);
        List<String> problems = new ArrayList<>();
        List<JobDefinition> refused = new ArrayList<>();
        Consumer<JobDefinition> declare = job -> {
            declare(job, last, dueSince, caller, recorder, now).ifPresent(why -> {
                problems.add("job " + job.name() + ": " + why);
                refused.add(job);
            });
            writes.endStep();
        };
        // A head gets its definition only once all its steps are stored, or a day or task could succeed without some of
        // them.
        for (JobDefinition job : declarations) {
            if (!job.isHead()) {
                declare.accept(job);
            } else if (owned(job).filter(JobDefinition::isHead).isEmpty()) {
                declare.accept(job.with().disabled(true).build());
            }
        }
        for (JobDefinition job : declarations) {
            if (job.isHead()
                    && refused.stream()
                            .noneMatch(other ->
                                    other.name().equals(job.name()) || PipelineHead.isStepOf(other, job.name()))) {
                declare.accept(job);
            }
        }
        return problems;
    }

    /** The application's jobs that have none of these methods, and are not retired yet. */
    List<JobName> undeclared(String app, Set<String> methods) {
        return jobsOf(app).stream()
                .filter(job -> !WorkerTarget.isRetired(job)
                        && !methods.contains(
                                WorkerTarget.declaring(job).orElseThrow().method()))
                .map(JobDefinition::name)
                .toList();
    }

    void retire(JobName job, ChangeLog.Recorder recorder, Instant now) {
        saving.save(WorkerTarget.withRetired(jobs.find(job).orElseThrow().definition(), true), now, recorder);
        writes.endStep();
    }

    private Optional<String> declare(
            JobDefinition declared,
            Map<JobName, JobDefinition> last,
            Instant dueSince,
            Caller caller,
            ChangeLog.Recorder recorder,
            Instant now) {
        Optional<JobDefinition> stored = owned(declared);
        Optional<JobDefinition> before = Optional.ofNullable(last.get(declared.name()));
        JobDefinition merged;
        try {
            merged = stored.map(job -> merged(job, before, declared))
                    // The declaration was checked on arrival.
                    .map(job -> job.equals(SafeDefaults.apply(declared)) ? job : checked(job))
                    .orElseGet(() -> SafeDefaults.apply(declared));
        } catch (InvalidInputException e) {
            return Optional.of(text(e.problems().get(0)));
        }
        if (!stored.equals(Optional.of(merged))) {
            Optional<String> refusal = refusal(declared, merged, last, caller);
            if (refusal.isPresent()) {
                return refusal;
            }
            JobEntry saved = saving.save(merged, now, recorder);
            if (stored.filter(job -> WorkerTarget.isRetired(job) && !job.disabled())
                    .isPresent()) {
                jobs.catchUp(saved, dueSince, now);
            }
            writes.part(); // both may not fit into one batch; without the second, the same fields are written again
        }
        last.put(declared.name(), declared);
        writes.put(StoredKinds.DECLARATIONS, declared.name().value(), declared);
        return Optional.empty();
    }

    private static JobDefinition merged(JobDefinition stored, Optional<JobDefinition> before, JobDefinition declared) {
        JobDefinition base = before.orElseGet(
                () -> JobDefinition.named(stored.name().value()).build());
        JobDefinition.Builder merged = stored.with();
        JobDefinition safe = SafeDefaults.apply(declared);
        for (JobField<?> field : JobFields.all()) {
            if (!base.get(field).equals(declared.get(field))) {
                copy(field, safe, merged);
            }
        }
        return WorkerTarget.withRetired(merged.build(), false);
    }

    /** Reads the job as a client's save is read: what a person set may not go with the new fields. */
    private static JobDefinition checked(JobDefinition merged) {
        Job job = new Job(merged, JobState.created("", Instant.EPOCH));
        return JobJson.merge(job, Json.write(Map.of()), JobJson.Reading.of(Profile.V4, name -> true))
                .definition();
    }

    private static <T> void copy(JobField<T> field, JobDefinition from, JobDefinition.Builder to) {
        to.set(field, from.get(field));
    }

    private Optional<String> refusal(
            JobDefinition declared, JobDefinition merged, Map<JobName, JobDefinition> last, Caller caller) {
        List<Problem> problems = new ArrayList<>(conflicts(declared));
        for (JobName parent : declared.parents()) {
            if (!last.containsKey(parent)) { // a foreign job may have that name
                problems.add(new Problem("", "its parent " + parent + " could not be declared"));
            }
        }
        problems.addAll(
                new JoinSaveRule(jobs.graph(), jobs::childrenOf).problems(merged, job -> last.containsKey(job.name())));
        return problems.isEmpty()
                ? saving.refuse(merged, List.of(), Condition.NONE, caller).map(JobDeclarer::text)
                : Optional.of(text(problems.get(0)));
    }

    private static String text(Outcome refusal) {
        return switch (refusal) {
            case Outcome.Invalid invalid -> text(invalid.problems().get(0));
            case Outcome.CapacityExceeded full -> full.reason();
            case Outcome.SuspensionHolds held -> "the change would take it out of the suspension of " + held.scope();
            case Outcome.Paused _ -> "changes of jobs are paused";
            default -> "a parent does not exist";
        };
    }

    static String text(Problem problem) {
        return (problem.field() + " " + problem.message()).strip();
    }
}
