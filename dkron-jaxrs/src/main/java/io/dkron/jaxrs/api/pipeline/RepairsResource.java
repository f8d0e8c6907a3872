package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.PreviousDayRule;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.RerunAdvisor;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.job.PipelineFinder;
import io.dkron.jaxrs.api.validation.PipelineChecker;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.KnownParameters;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.service.pipeline.RepairService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Repairs the instants of a job's pipeline. The plan is made anew for each request, so an earlier dry run decides nothing. */
@Path("v1/jobs/{job}/repairs")
@ApplicationScoped
public class RepairsResource {
    private static final long MAX_BODY = 512 << 10;
    private static final int MAX_STARTS = 500;

    @Inject
    private JobService jobs;

    @Inject
    private SituationService situations;

    @Inject
    private ChainRunService chains;

    @Inject
    private BackfillService backfills;

    @Inject
    private PipelineChecker pipelines;

    @POST
    @Needs(Role.RUN)
    @AcceptsDryRun
    @KnownParameters
    public CompletionStage<Response> repair(
            @Context HttpServletRequest http, @PathParam("job") String name, InputStream body) {
        Call call = Call.of(http);
        RepairBody wanted = RepairBody.parse(Bodies.read(body, MAX_BODY));
        Request request = Headers.repeatable(call);
        PipelineFinder finder = new PipelineFinder(jobs, JobVisibility.of(call, jobs));
        VerdictReader verdicts = situations.verdicts().reader();
        Map<Job, List<WorkUnit>> selected =
                new InstantSelector(verdicts, wanted.range()).select(finder.of(finder.visible(name)), 1);
        if (!selected.keySet().stream().map(Job::name).toList().containsAll(wanted.start())) {
            throw ApiProblem.fields(
                    ProblemType.VALIDATION, List.of(new Problem("start", "must name only jobs of this pipeline")));
        }
        selected.replaceAll((job, units) ->
                units.stream().filter(unit -> wanted.wants(unit.at())).toList());
        RepairPlan plan = situations
                .repairPlanner(verdicts, call.caller(), wanted.included(), wanted.start())
                .plan(selected, !call.query().flag("dry_run"));
        if (plan.resumes().size() + plan.backfills().size() > MAX_STARTS) {
            throw ApiProblem.fields(
                    ProblemType.VALIDATION,
                    List.of(new Problem(
                            "to",
                            "gives more than " + MAX_STARTS + " resumes and backfills; choose a shorter time"
                                    + plan.resumes().stream()
                                            .skip(Math.max(
                                                    0,
                                                    MAX_STARTS
                                                            - plan.backfills().size()))
                                            .limit(1)
                                            .map(resume -> ", such as one before "
                                                    + Rfc3339.format(resume.verdicts()
                                                            .get(0)
                                                            .at()))
                                            .collect(Collectors.joining()))));
        }
        RepairView view = new RepairView(
                plan,
                addedAndLeft(selected, plan, verdicts),
                ChangedDayJson.of(plan.changed(), new RerunAdvisor(verdicts, call.caller())),
                warnings(call, plan));
        if (call.query().flag("dry_run")) {
            Map<String, Object> planned = view.planned();
            selected.forEach((job, units) -> addOrderOfDays(planned, job, units, verdicts));
            return CompletableFuture.completedStage(call.ok(Json.write(planned)).build());
        }
        return Failures.answered(
                call,
                new RepairService(chains, backfills)
                        .start(request, plan, verdicts)
                        .thenApply(results ->
                                call.ok(Json.write(view.started(call, results))).build()));
    }

    /** A caller that waits must start such days one by one, and has to know whether waiting helps. */
    private static void addOrderOfDays(
            Map<String, Object> plan, Job job, List<WorkUnit> units, VerdictReader verdicts) {
        if (job.definition().isSet(JobFields.AFTER_PREVIOUS)) {
            plan.put("in_order", true);
            if (units.stream().map(unit -> verdicts.of(job, unit)).anyMatch(new PreviousDayRule(verdicts)::advances)) {
                plan.put("advancing", true);
            }
        }
    }

    private static long addedAndLeft(Map<Job, List<WorkUnit>> selected, RepairPlan plan, VerdictReader verdicts) {
        long all = selected.entrySet().stream()
                .flatMap(each -> each.getValue().stream().map(unit -> verdicts.of(each.getKey(), unit)))
                .filter(Verdict::isAdded)
                .count();
        return all
                - Stream.concat(plan.starts(), plan.follows().stream())
                        .filter(Verdict::isAdded)
                        .count();
    }

    private List<String> warnings(Call call, RepairPlan plan) {
        return plan.backfills().stream()
                .flatMap(range ->
                        pipelines
                                .ofRepair(
                                        call,
                                        range.job(),
                                        range.verdicts().stream()
                                                .map(Verdict::at)
                                                .toList())
                                .stream())
                .distinct()
                .toList();
    }
}
