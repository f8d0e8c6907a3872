package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.job.PipelineFinder;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.KnownParameters;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.service.queue.QueueService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs of jobs together with all that followed from them. */
@Path("v1/chain-runs")
@ApplicationScoped
public class ChainRunsResource {
    private static final int DEFAULT_LIMIT = 20;
    private static final int MAX_LIMIT = 100;
    private static final long MAX_BODY = 64 << 10;

    /** Each possible root costs two reads of the store, and each chain run that is looked at one more. */
    private static final int MAX_ROOTS = 200;

    private static final int MAX_EXAMINED = 500;

    @Inject
    private ChainRunService chains;

    @Inject
    private JobService jobs;

    @Inject
    private QueueService queue;

    @Inject
    private ExecutionService executions;

    @Inject
    private SituationService situations;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        JobVisibility sight = JobVisibility.of(call, jobs);
        int limit = limit(call);
        ChainRunExplainer explainer = situations.chainRunExplainer(call.caller());
        PipelineFinder finder = new PipelineFinder(jobs, sight);
        Function<String, Optional<Job>> named = parameter ->
                call.query().value(parameter).filter(name -> !name.isEmpty()).map(finder::visible);
        Optional<List<Job>> wanted = named.apply("job")
                .map(List::of)
                .or(() -> named.apply("pipeline").map(finder::of));
        List<ChainRunView> views = wanted.map(some -> candidates(some, finder, limit))
                .orElseGet(() -> chains.of(allRoots(sight), limit).stream())
                .limit(MAX_EXAMINED)
                .map(run -> view(run, sight, explainer))
                .filter(view -> wanted.map(some -> some.stream().anyMatch(view::includes))
                        .orElse(!view.isEmpty()))
                .limit(limit)
                .toList();
        StepWaits waits = new StepWaits(views.stream().map(ChainRunView::run).toList(), queue, executions, situations);
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    views.forEach(view -> view.write(json, waits));
                    json.endArray();
                }))
                .build();
    }

    /** The chain runs that these jobs may take part in. Any ancestor can be the root, if it is run by hand. */
    private Stream<ChainRun> candidates(List<Job> wanted, PipelineFinder finder, int limit) {
        List<Job> above = finder.withAncestors(wanted);
        List<Job> branches = finder.otherBranches(above);
        Set<JobName> onlyIfResumed = branches.stream().map(Job::name).collect(Collectors.toSet());
        Stream<Job> topmost =
                above.stream().filter(job -> job.definition().parents().isEmpty());
        Set<JobName> seen = new HashSet<>();
        List<Job> roots = Stream.of(wanted.stream().limit(1), topmost, above.stream(), branches.stream())
                .flatMap(Function.identity())
                .filter(job -> seen.add(job.name()))
                .limit(MAX_ROOTS)
                .toList();
        return chains.of(roots, limit).stream().filter(run -> run.resumes() > 0 || !onlyIfResumed.contains(run.root()));
    }

    /** The visible jobs with dependents that ran last. */
    private List<Job> allRoots(JobVisibility sight) {
        return jobs.list(sight.within(JobQuery.ALL)).jobs().stream()
                .filter(job -> !job.dependents().isEmpty())
                .map(CatalogJob::job)
                .sorted(Comparator.comparingLong((Job job) -> job.state().lastGroup())
                        .reversed())
                .limit(MAX_ROOTS)
                .toList();
    }

    @GET
    @Path("{id}")
    @Needs(Role.READ)
    public Response get(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        ChainRunView view = visible(call, id);
        StepWaits waits = new StepWaits(List.of(view.run()), queue, executions, situations);
        return call.ok(Rendered.json(json -> view.write(json, waits))).build();
    }

    @GET
    @Path("{id}/steps/{job}")
    @Needs(Role.READ)
    public Response step(@Context HttpServletRequest http, @PathParam("id") String id, @PathParam("job") String job) {
        Call call = Call.of(http);
        ChainRunView view = visible(call, id);
        ChainStep step = view.step(new JobName(job)).orElseThrow(() -> noStep(job));
        List<Execution> own = step.run().stream()
                .flatMap(run -> executions.list(step.job(), run.group()).orElse(List.of()).stream()
                        .filter(each -> each.group() == run.group()))
                .toList();
        ItemsView items = new ItemsView(
                id, step, step.run().flatMap(run -> situations.items(step.job(), run.group())), executions);
        return call.ok(Rendered.json(json -> view.writeExecutions(json, own, items)))
                .build();
    }

    @POST
    @Path("{id}/resume")
    @Needs(Role.RUN)
    @AcceptsDryRun
    @KnownParameters
    public CompletionStage<Response> resume(
            @Context HttpServletRequest http, @PathParam("id") String id, InputStream body) {
        Call call = Call.of(http);
        Optional<JobName> from = ResumeBody.from(Bodies.read(body, MAX_BODY));
        ChainRunView view = resumable(call, id);
        Optional<Outcome> refusal = (from.isEmpty() ? view.duplicateWork() : Optional.<String>empty())
                .map(why -> new Outcome.NotResumable(why + " To repeat a job, name it with from (--from)."));
        if (refusal.isPresent()) {
            return CompletableFuture.completedStage(OutcomeMapper.of(call, refusal.get()));
        }
        ChainRunRecords records = records(view.run());
        ChainRunExplainer explainer = situations.chainRunExplainer(call.caller());
        Optional<String> dropping = explainer.droppedWork(records, from);
        boolean isDryRun = call.query().flag("dry_run");
        // Released clients expect an empty list from a dry run that finds nothing to start.
        if (dropping.isPresent()
                && !(isDryRun && from.isEmpty() && view.plannedRestarts().isEmpty())) {
            return CompletableFuture.completedStage(OutcomeMapper.of(call, new Outcome.NotResumable(dropping.get())));
        }
        List<String> warnings = new ArrayList<>(view.resumeWarnings(from));
        dropping.ifPresent(warnings::add);

        warnings.addAll(explainer.newParentWarnings(records, from));
        if (isDryRun) {
            List<String> restarts = from.map(List::of).orElseGet(view::plannedRestarts).stream()
                    .filter(job -> from.isEmpty()
                            || view.step(job)
                                    .filter(step -> !step.isUnreached())
                                    .isPresent())
                    .map(JobName::value)
                    .toList();
            return CompletableFuture.completedStage(
                    call.ok(Json.write(Map.of("id", id, "restarts", restarts, "warnings", warnings)))
                            .build());
        }
        Request request = Headers.request(call);
        CompletionStage<Outcome> resumed = chains.resume(request, records, from);
        return Failures.answered(call, resumed.thenApply(outcome -> {
            if (outcome instanceof Outcome.Invalid invalid) {
                throw ApiProblem.fields(ProblemType.VALIDATION, invalid.problems());
            }
            if (outcome instanceof Outcome.Forbidden forbidden
                    && forbidden.job().isEmpty()) {
                throw ApiProblem.of(ProblemType.FORBIDDEN, "This needs the role run for a job that is left to resume.");
            }
            if (!outcome.done()) {
                return OutcomeMapper.of(call, outcome);
            }
            Response.ResponseBuilder response = call.answer(202, Json.write(Map.of("id", id)))
                    .header("Location", call.prefix().link("/v1/chain-runs/" + id));
            Headers.warn(response, warnings);
            return (outcome instanceof Outcome.Repeated ? response.header("Idempotent-Replayed", "true") : response)
                    .build();
        }));
    }

    @POST
    @Path("{id}/steps/{job}/mark")
    @Needs(Role.RUN)
    @KnownParameters
    public CompletionStage<Response> mark(
            @Context HttpServletRequest http,
            @PathParam("id") String id,
            @PathParam("job") String job,
            InputStream body) {
        Call call = Call.of(http);
        String reason = MarkBody.reason(Bodies.read(body, MAX_BODY));
        ChainRunView view = resumable(call, id);
        JobName name = view.step(new JobName(job)).map(ChainStep::job).orElseThrow(() -> noStep(job));
        Request request = Headers.request(call);
        Validated<ChainRunRecords> records = situations
                .chainRunExplainer(Caller.SYSTEM)
                .forMark(chains.stored().records(view.run()), name);
        Optional<String> refusal = records.match(
                prepared -> situations.chainRunExplainer(call.caller()).droppedByMark(prepared, name),
                problems -> Optional.of(problems.get(0).message()));
        return accepted(
                call,
                id,
                refusal.isEmpty()
                        ? chains.mark(request, records.orThrow(), name, reason)
                        : CompletableFuture.completedStage(new Outcome.NotResumable(refusal.get())));
    }

    @POST
    @Path("{id}/cancel")
    @Needs(Role.RUN)
    public CompletionStage<Response> cancel(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        if (visible(call, id).run().finishedAt().isPresent()) {
            throw ApiProblem.of(ProblemType.NOT_RUNNING, "The chain run has ended already.");
        }
        return accepted(call, id, chains.cancel(Headers.repeatable(call), id));
    }

    /** A job that does not exist gets the answer of a hidden one. */
    private ApiProblem noStep(String job) {
        return jobs.find(new JobName(job)).isEmpty()
                ? ApiProblem.jobNotFound(job)
                : ApiProblem.of(ProblemType.NOT_FOUND, "The chain run has no such step.");
    }

    private ChainRunRecords records(ChainRun run) {
        return situations
                .chainRunExplainer(Caller.SYSTEM)
                .forResume(chains.stored().records(run));
    }

    private static CompletionStage<Response> accepted(Call call, String id, CompletionStage<Outcome> asked) {
        return Failures.answered(call, asked.thenApply(outcome -> {
            if (outcome instanceof Outcome.Forbidden refusal && refusal.job().isEmpty()) {
                throw ApiProblem.of(ProblemType.FORBIDDEN, "This needs the role run for each job that it concerns.");
            }
            return outcome.done()
                    ? call.answer(202, Json.write(Map.of("id", id)))
                            .header("Location", call.prefix().link("/v1/chain-runs/" + id))
                            .header("Idempotent-Replayed", outcome instanceof Outcome.Repeated ? "true" : null)
                            .build()
                    : OutcomeMapper.of(call, outcome);
        }));
    }

    /** The leader refuses that of a task too, but a dry run does not ask it. */
    private ChainRunView resumable(Call call, String id) {
        ChainRunView view = visible(call, id);
        if (view.run().isForTask()) {
            throw ApiProblem.of(
                    ProblemType.NOT_RESUMABLE,
                    "It belongs to a task. Retry that task (dkron task retry), which continues this chain run.");
        }
        return view;
    }

    /** A chain run without a job that the caller may see does not exist for it. */
    private ChainRunView visible(Call call, String id) {
        return chains.find(id)
                .map(run -> view(run, JobVisibility.of(call, jobs), situations.chainRunExplainer(call.caller())))
                .filter(view -> !view.isEmpty())
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_FOUND, "There is no chain run " + id + "."));
    }

    private ChainRunView view(ChainRun run, JobVisibility sight, ChainRunExplainer explainer) {
        return new ChainRunView(run, chains.steps(run), jobs::find, sight, explainer);
    }

    private static int limit(Call call) {
        String text = call.query().value("limit").orElse(Integer.toString(DEFAULT_LIMIT));
        int limit = text.matches("\\d{1,3}") ? Integer.parseInt(text) : 0;
        if (limit < 1 || limit > MAX_LIMIT) {
            throw ApiProblem.parameters(List.of(new Problem("limit", "must be a number from 1 to " + MAX_LIMIT)));
        }
        return limit;
    }
}
