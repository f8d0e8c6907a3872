package io.dkron.jaxrs.api.validation;

import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Problem;
import io.dkron.core.store.StoreException;
import io.dkron.core.verdict.VerdictState;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.message.Call;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds the warnings that depend on the other jobs of a pipeline, in this server's copy of the store. */
@ApplicationScoped
public class PipelineChecker {
    private static final System.Logger LOG = System.getLogger(PipelineChecker.class.getName());
    private static final int MAX_NAMED_DAYS = 10;
    private static final ScheduleTimetables SCHEDULES = new ScheduleTimetables(ZoneId.systemDefault());

    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @Inject
    private BackfillService backfills;

    @Inject
    private SituationService situations;

    /** @param job as it was saved, or would be */
    public List<Problem> ofSave(Call call, Job job) {
        try {
            Set<JobName> chain = withFollowers(job.name());
            if (chain.size() == 1 && !job.definition().hasParents()) {
                return List.of();
            }
            PipelineGraph graph = graph(name -> name.equals(job.name()) ? Optional.of(job) : find(name));
            return new PipelineWarnings(graph, JobVisibility.of(call, jobs)::has).of(job, chain);
        } catch (NotLoadedException e) { // the leader has saved it all the same
            LOG.log(Level.DEBUG, "pipeline of a job not checked", e);
            return List.of();
        }
    }

    /** The job as the caller sees it before a save; empty if it is new or hidden, or if this server cannot tell yet. */
    public Optional<Job> beforeSave(Call call, JobName name) {
        try {
            return find(name).filter(JobVisibility.of(call, jobs)::has);
        } catch (NotLoadedException e) { // the leader can save it all the same
            LOG.log(Level.DEBUG, "edit of a job not checked", e);
            return Optional.empty();
        }
    }

    /** @param before from {@link #beforeSave} */
    public Optional<Problem> ofEdit(Optional<Job> before, Job after) {
        return before.flatMap(old ->
                new ScheduleEditWarnings(graph(this::find).timetables(), at -> isDone(after, at)).of(old, after));
    }

    private boolean isDone(Job job, Instant at) {
        try {
            return job.state().lastNumber() > 0
                    && Set.of(VerdictState.SUCCESS, VerdictState.RUNNING)
                            .contains(situations
                                    .verdicts()
                                    .reader()
                                    .ofFiring(job, at)
                                    .state());
        } catch (NotLoadedException | StoreException e) { // the leader has saved it all the same
            LOG.log(Level.WARNING, "runs of an edited job not checked", e);
            return false;
        }
    }

    /** Ask before the deletion. The step's own verdicts go with it. */
    public List<String> ofDeletion(Call call, JobName name) {
        try {
            List<String> days = beforeSave(call, name).stream()
                    .filter(job -> job.definition().hasParents())
                    .flatMap(job ->
                            situations.chainRunExplainer(call.caller()).undoneDays(name, MAX_NAMED_DAYS).stream())
                    .map(LocalDate::toString)
                    .toList();
            String more = days.size() > MAX_NAMED_DAYS ? " and earlier days" : "";
            return days.isEmpty()
                    ? List.of()
                    : List.of(name + " was not done for "
                            + String.join(", ", days.subList(0, Math.min(MAX_NAMED_DAYS, days.size()))) + more
                            + "; those days stay undone, and a repair asks where to start them");
        } catch (NotLoadedException | StoreException e) { // the leader can delete it all the same
            LOG.log(Level.DEBUG, "verdicts of a deleted job not checked", e);
            return List.of();
        }
    }

    /** For a backfill with {@code chain}. */
    public List<String> ofBackfill(Call call, JobName root, Supplier<List<Instant>> instants) {
        return ofBackfill(call, root, instants, true);
    }

    /** A repair knows the verdicts of a join's other parents, and lists what it leaves, so it needs no advice on those. */
    public List<String> ofRepair(Call call, JobName root, List<Instant> instants) {
        return ofBackfill(call, root, () -> instants, false);
    }

    private List<String> ofBackfill(Call call, JobName root, Supplier<List<Instant>> instants, boolean advises) {
        BackfillWarnings warnings = new BackfillWarnings(graph(this::find), JobVisibility.of(call, jobs)::has, advises);
        try {
            return warnings.of(root, withFollowers(root), instants.get());
        } catch (NotLoadedException | StoreException e) { // the leader has started it all the same
            LOG.log(Level.WARNING, "followers of a backfill not checked", e);
            return List.of("this server could not check which followers will run; ask again with a dry run");
        }
    }

    private PipelineGraph graph(Function<JobName, Optional<Job>> find) {
        return new PipelineGraph(find, job -> SCHEDULES.of(job, records.all(StoredKinds.CALENDARS)));
    }

    private Optional<Job> find(JobName name) {
        return jobs.find(name).map(CatalogJob::job);
    }

    private Set<JobName> withFollowers(JobName job) {
        return Lineage.reachable(
                List.of(job),
                name -> jobs.find(name).map(CatalogJob::dependents).orElse(List.of()));
    }
}
