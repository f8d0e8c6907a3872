package io.dkron.server.service.job;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.problem.Problem;
import io.dkron.server.service.memory.BodyRoom;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobCatalog;
import io.dkron.server.service.model.JobPage;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.model.ReadModel;
import io.dkron.server.service.route.LeaderRoute;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads jobs from memory, and lets the leader's engine change them. Answers to changes are completed on a worker
 * thread, never exceptionally. Safe for many threads.
 */
public final class JobService {
    private final ReadModel model;
    private final LeaderRoute leader;
    private final BodyRoom room = BodyRoom.ofHeap();

    public JobService(ReadModel model, LeaderRoute leader) {
        this.model = Objects.requireNonNull(model, "model");
        this.leader = Objects.requireNonNull(leader, "leader");
    }

    // ------------------------------------------------------------------ reading

    /** The job of that name. @throws NotLoadedException before the jobs were read from the store */
    public Optional<CatalogJob> find(JobName name) {
        return loaded().find(name);
    }

    /** The head of the pipeline if this is its only first step, which stands for it in a run, backfill, hook or pause. Else the name itself. */
    public JobName startOf(JobName name) {
        return model.jobs()
                .find(name)
                .map(step -> step.job().definition())
                .filter(step -> step.parents().size() == 1)
                .flatMap(step -> model.jobs()
                        .find(step.parents().getFirst())
                        .filter(head -> head.dependents().size() == 1
                                && PipelineHead.isFirstStepOf(step, head.job().definition())))
                .map(head -> head.job().name())
                .orElse(name);
    }

    /** As {@link #startOf}, but a step that is disabled itself must be able to be enabled. */
    public JobName switchOf(JobName name) {
        return model.jobs()
                        .find(name)
                        .filter(step -> step.job().definition().disabled())
                        .isPresent()
                ? name
                : startOf(name);
    }

    /** Whether a job of this name is stored; false for an empty name. */
    public boolean exists(String name) {
        return !name.isEmpty() && loaded().find(new JobName(name)).isPresent();
    }

    /** The jobs that match the query. @throws NotLoadedException before the jobs were read from the store */
    public JobPage list(JobQuery query) {
        return loaded().list(query);
    }

    /** How many jobs there are; 0 before they were read. */
    public int size() {
        return model.jobs().size();
    }

    /** How many bytes of memory all jobs take together; 0 before they were read. */
    public long footprint() {
        return model.jobs().footprint();
    }

    /** Whether new jobs are refused. */
    public boolean paused() {
        return model.paused();
    }

    // ------------------------------------------------------------------ changing

    /** See {@link Event.Save}. A dry run needs the same role as the save. */
    public CompletionStage<Outcome> save(
            Request request, JobDefinition job, List<Problem> unlessStored, Condition condition, SaveMode mode) {
        if (mode.dryRun() && !mayEdit(request.caller(), job)) { // the leader checks a job for any reader
            return CompletableFuture.completedStage(new Outcome.Forbidden(Role.EDIT, Optional.of(job.name())));
        }
        return send(request, job, unlessStored, condition, mode);
    }

    /** Checks a job that somebody else may save, so the role read is enough. */
    public CompletionStage<Outcome> validate(Request request, JobDefinition job) {
        return send(request, job, List.of(), Condition.NONE, SaveMode.DRY_RUN);
    }

    private boolean mayEdit(Caller caller, JobDefinition job) {
        return caller.mayAlways(Role.EDIT)
                || (caller.may(Role.EDIT, job)
                        && find(job.name()).stream()
                                .allMatch(stored ->
                                        caller.may(Role.EDIT, stored.job().definition())));
    }

    private CompletionStage<Outcome> send(
            Request request, JobDefinition job, List<Problem> unlessStored, Condition condition, SaveMode mode) {
        return room.ask(
                Footprint.of(job),
                () -> leader.ask(
                        request,
                        now -> new Event.Save(now, request, job, unlessStored, condition, mode.run(), mode.dryRun())));
    }

    /**
     * How to save.
     *
     * @param run start a run afterwards
     * @param dryRun only check
     */
    public record SaveMode(boolean run, boolean dryRun) {
        /** Store it, nothing else. */
        public static final SaveMode STORE = new SaveMode(false, false);

        public static final SaveMode DRY_RUN = new SaveMode(false, true);
    }

    /** See {@link Event.Delete}. */
    public CompletionStage<Outcome> delete(Request request, JobName job, Condition condition, boolean cascade) {
        return leader.ask(request, now -> new Event.Delete(now, request, job, condition, cascade));
    }

    /** See {@link Event.CheckDeletion}. */
    public CompletionStage<Outcome> checkDeletion(Request request, JobName job) {
        return leader.ask(request, now -> new Event.CheckDeletion(now, request, job));
    }

    /** See {@link Event.Toggle}. */
    public CompletionStage<Outcome> toggle(
            Request request, JobName job, Condition condition, Optional<Boolean> disabled) {
        return leader.ask(request, now -> new Event.Toggle(now, request, job, condition, disabled));
    }

    /** See {@link Event.Restore}. */
    public CompletionStage<Outcome> restore(Request request, List<Job> jobs, boolean dryRun) {
        return room.ask(
                jobs.stream().mapToLong(job -> Footprint.of(job.definition())).sum(),
                () -> leader.ask(request, now -> new Event.Restore(now, request, jobs, dryRun)));
    }

    /** See {@link Event.Pause}. */
    public CompletionStage<Outcome> pause(Request request, boolean paused) {
        return leader.ask(request, now -> new Event.Pause(now, request, paused));
    }

    private JobCatalog loaded() {
        if (!model.loaded()) {
            throw model.tooMuch().map(NotLoadedException::new).orElseGet(NotLoadedException::new);
        }
        return model.jobs();
    }

    /** Notes that somebody sees to an open alert. */
    public CompletionStage<Outcome> acknowledge(
            Request request, JobName job, Alert.Kind kind, Alert.Acknowledgement seen) {
        return leader.ask(request, now -> new Event.AcknowledgeAlert(now, request, job, kind, seen));
    }
}
