package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.json.JsonOut;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.situation.MissedParentExplainer;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.execution.RunQuery;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps that failed or were not reached, in chain runs that did not succeed, and joins that a parent in another
 * chain run kept from starting. The newest chain run comes first. */
@Path("v1/chain-steps")
@ApplicationScoped
public class ChainStepsResource {
    private static final List<StepState> STATES = List.of(StepState.FAILED, StepState.NOT_REACHED);

    // There is no index, so these bound the reads of the store.
    private static final int MAX_ROOTS = 200;
    private static final int RUNS_PER_ROOT = 100;
    private static final int MAX_EXAMINED = 200;
    private static final int MAX_UNSTARTED = 10_000;

    @Inject
    private ChainRunService chains;

    @Inject
    private JobService jobs;

    @Inject
    private SituationService situations;

    /** @param fields writes into an open object */
    private record Row(JobName job, StepState state, Instant at, Instant since, Consumer<JsonOut> fields) {
        void write(JsonOut json) {
            fields.accept(json.startObject()
                    .text("job_name", job.value())
                    .text("state", state.text())
                    .time("at", at)
                    .time("chain_started_at", since));
            json.endObject();
        }
    }

    private static Row row(ChainRunView view, ChainStep step, boolean mayRun, Supplier<Verdict> verdict) {
        ChainRun run = view.run();
        return new Row(step.job(), view.resultOf(step), run.at(), run.startedAt(), json -> {
            json.text("chain_run", run.id()).bool("resumable", mayRun && view.resumeReaches(step));
            step.run().ifPresent(own -> json.number("group", own.group()));
            json.text("verdict", verdict.get().state().text());
            view.endMessage(step).ifPresent(text -> json.text("message", text));
        });
    }

    /** The followers of runs that did not start, so that there is no chain run. */
    private Stream<Row> unstarted(Call call, Collection<Job> followers, RunQuery query) {
        MissedParentExplainer explainer = situations.missedParentExplainer(call.caller());
        return followers.stream()
                .flatMap(job -> explainer
                        .above(job)
                        .filter(miss -> query.overlaps(
                                miss.record().first(), miss.record().last()))
                        .map(miss -> new Row(
                                job.name(),
                                StepState.NOT_REACHED,
                                miss.worksFor(),
                                miss.record().last(),
                                json -> json.bool("resumable", false)
                                        .number("count", miss.record().count())
                                        .text("message", explainer.cause(miss)))))
                .limit(MAX_UNSTARTED);
    }

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        RunQuery query = RunQuery.read(call.query(), in);
        List<StepState> states = in.choice("state", ChainStepsResource::state, "failed, not_reached")
                .map(List::of)
                .orElse(STATES);
        Parameters.Rows rows = in.rows();
        in.check();
        JobVisibility visibility = JobVisibility.of(call, jobs);
        Map<JobName, Job> matching =
                query.jobs(jobs, visibility).stream().collect(Collectors.toMap(Job::name, job -> job));
        ChainRunExplainer explainer = situations.chainRunExplainer(call.caller());
        VerdictProvider verdicts = situations.verdicts();
        Stream<Row> steps = examined(matching.keySet(), query, states.contains(StepState.NOT_REACHED))
                .map(run -> new ChainRunView(run, chains.steps(run), jobs::find, visibility, explainer))
                .flatMap(view -> undone(view)
                        .filter(step -> states.contains(view.resultOf(step)))
                        .flatMap(step -> Optional.ofNullable(matching.get(step.job()))
                                .filter(view::includes)
                                .map(job -> row(
                                        view,
                                        step,
                                        call.caller().may(Role.RUN, job.definition()),
                                        () -> verdicts.reader().of(job, view.run())))
                                .stream()));
        boolean withUnstarted = call.query().flag("unstarted") && states.contains(StepState.NOT_REACHED);
        List<Row> all = Stream.concat(steps, withUnstarted ? unstarted(call, matching.values(), query) : Stream.empty())
                .sorted(Comparator.comparing(Row::since).reversed())
                .toList();
        Response.ResponseBuilder response = call.ok(Rendered.json(json -> {
            json.startArray();
            rows.of(all).forEach(row -> row.write(json));
            json.endArray();
        }));
        return Rendered.counted(response, call, all.size(), rows).build();
    }

    /** Successful chain runs have their own bound, so that they crowd out no failure. */
    private Stream<ChainRun> examined(Set<JobName> wanted, RunQuery query, boolean withJoins) {
        Map<Boolean, List<ChainRun>> bySuccess = chains.ofDays(roots(wanted), RUNS_PER_ROOT).stream()
                .filter(run -> query.overlaps(run.startedAt(), run.finishedAt().orElse(Instant.MAX)))
                .collect(Collectors.partitioningBy(run -> run.state() == ChainRun.State.SUCCESS));
        Set<JobName> aboveJoins = withJoins ? aboveSpanningJoins(wanted) : Set.of();
        return Stream.concat(
                bySuccess.get(false).stream().limit(MAX_EXAMINED),
                bySuccess.get(true).stream()
                        .filter(run -> aboveJoins.contains(run.root()))
                        .limit(MAX_EXAMINED));
    }

    /** The jobs whose chain runs can reach a join that also takes parents from others. */
    private Set<JobName> aboveSpanningJoins(Set<JobName> below) {
        List<JobName> joins = withAncestors(below).stream()
                .filter(job -> parents(job).size() > 1
                        && withAncestors(List.of(job)).stream()
                                        .filter(above -> parents(above).isEmpty())
                                        .count()
                                > 1)
                .toList();
        return withAncestors(joins);
    }

    /** In a chain run that succeeded, only a join that another one has kept from starting is undone. */
    private static Stream<ChainStep> undone(ChainRunView view) {
        boolean succeeded = view.state() == ChainRun.State.SUCCESS;
        return view.visibleSteps()
                .filter(step -> succeeded
                        ? view.isBlockedElsewhere(step)
                        : !view.isNotNeeded(step) && !step.status().isTolerated());
    }

    private Set<JobName> withAncestors(Collection<JobName> below) {
        return Lineage.reachable(below, this::parents);
    }

    private List<JobName> parents(JobName job) {
        return jobs.find(job).map(found -> found.job().definition().parents()).orElse(List.of());
    }

    private static Optional<StepState> state(String text) {
        return STATES.stream().filter(state -> state.text().equals(text)).findFirst();
    }

    /** Any job with dependents is a root if it is run by hand. First jobs are preferred, then those that ran last. */
    private List<Job> roots(Set<JobName> below) {
        return withAncestors(below).stream()
                .flatMap(name -> jobs.find(name).stream())
                .filter(found -> !found.dependents().isEmpty())
                .map(CatalogJob::job)
                .sorted(Comparator.comparing((Job job) -> job.definition().hasParents())
                        .thenComparing(job -> job.state().lastNumber(), Comparator.reverseOrder()))
                .limit(MAX_ROOTS)
                .toList();
    }
}
