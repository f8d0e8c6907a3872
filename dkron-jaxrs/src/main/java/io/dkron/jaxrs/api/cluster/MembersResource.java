package io.dkron.jaxrs.api.cluster;

import io.dkron.core.access.Role;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberJson;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobRules;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.access.CallerConfirmer;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.ReadOnly;
import io.dkron.jaxrs.api.maintenance.CordonsResource;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.raft.RaftOperations;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.queue.PlacementService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The members of the cluster, including those that failed or left. */
@Path("v1/members")
@ApplicationScoped
public class MembersResource {
    private static final String TAGS = "tags";

    @Inject
    private HistoryService history;

    @Inject
    private ClusterService cluster;

    @Inject
    private CallerConfirmer callers;

    @Inject
    private CordonsResource cordons;

    @Inject
    private RecordService records;

    @Inject
    private PlacementService placement;

    @Inject
    private JobService jobs;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.READ)
    public Response members(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        List<Member> members = cluster.members();
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    members.forEach(member -> MemberJson.write(json, member, !call.v1(), cordonOf(member)));
                    json.endArray();
                }))
                .header("X-Total-Count", members.size())
                .build();
    }

    private Map<String, Object> cordonOf(Member member) {
        return records.find(StoredKinds.CORDONS, member.name())
                .map(cordon -> Map.<String, Object>of("cordon", cordon.fields()))
                .orElse(Map.of());
    }

    /** The names of the members that match the tags in the body; with {@code explain}, a verdict on each member. */
    @POST
    @Needs(Role.READ)
    @Path("match")
    @ReadOnly
    public Response match(@Context HttpServletRequest http, InputStream body) {
        Call call = Call.of(http);
        if (call.query().flag("explain")) {
            return explain(call, body);
        }
        List<Member> matching = cluster.match(tags(body));
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    matching.forEach(member -> json.text(member.name()));
                    json.endArray();
                }))
                .header("X-Total-Count", matching.size())
                .build();
    }

    private Response explain(Call call, InputStream body) {
        JobDefinition job = call.query().has("job")
                ? stored(call, call.query().value("job").orElse(""))
                : JobDefinition.named("match").tags(tags(body)).build();
        List<PlacementService.Verdict> verdicts = placement.explain(job);
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    verdicts.forEach(verdict -> write(json, verdict));
                    json.endArray();
                }))
                .header("X-Total-Count", verdicts.size())
                .build();
    }

    private JobDefinition stored(Call call, String name) {
        return Optional.of(name)
                .filter(jobs::exists)
                .flatMap(known -> jobs.find(new JobName(known)))
                .map(CatalogJob::job)
                .filter(JobVisibility.of(call, jobs)::has)
                .orElseThrow(() -> ApiProblem.jobNotFound(name))
                .definition();
    }

    private static void write(JsonOut json, PlacementService.Verdict verdict) {
        json.startObject()
                .text("name", verdict.member().name())
                .bool("matches", verdict.exclusion().isEmpty());
        verdict.exclusion().ifPresent(why -> json.text("reason", why.text()).text("detail", verdict.detail()));
        json.number("load", verdict.load());
        if (verdict.member().slots() > 0) {
            json.number("slots", verdict.member().slots()).bool("full", verdict.full());
        }
        json.endObject();
    }

    @POST
    @Needs(Role.ADMIN)
    @Path("{name}/cordon")
    public CompletionStage<Response> cordon(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        return cordons.cordon(Call.of(http), name, body);
    }

    @DELETE
    @Needs(Role.ADMIN)
    @Path("{name}/cordon")
    public CompletionStage<Response> uncordon(@Context HttpServletRequest http, @PathParam("name") String name) {
        return cordons.lift(Call.of(http), name);
    }

    /** Forgets a failed member, and takes its vote away first. */
    @DELETE
    @Needs(Role.ADMIN)
    @Path("{name}")
    public CompletionStage<Response> forget(@Context HttpServletRequest http, @PathParam("name") String name) {
        Call call = Call.of(http);
        Request request = Headers.request(call);
        callers.confirm(call);
        return Failures.answered(call, removeVoter(name).thenCompose(any -> forget(call, request, name)));
    }

    /** The leader does that by itself only while more than three servers remain. Fails if the vote stays. */
    private CompletionStage<Void> removeVoter(String name) {
        Optional<RaftOperations.Server> voter = cluster.voterOfAbsent(name);
        if (voter.isEmpty()) {
            return CompletableFuture.completedStage(null);
        } else if (!voter.get().state().equals("failed")) {
            throw ApiProblem.of(ProblemType.MEMBER_ALIVE, "Member " + name + " still takes part in the Raft group.");
        }
        return cluster.raft().orElseThrow().remove(voter.get().id()).thenAccept(answer -> {
            if (answer.change() == RaftOperations.Change.UNAVAILABLE) {
                throw ApiProblem.of(ProblemType.NO_LEADER, answer.detail());
            } else if (answer.change() == RaftOperations.Change.REFUSED) {
                throw ApiProblem.of(ProblemType.RAFT_REFUSED, answer.detail());
            }
        });
    }

    private CompletionStage<Response> forget(Call call, Request request, String name) {
        return cluster.forget(name).thenApply(answer -> switch (answer) {
            case DONE -> {
                history.note(request, new Subject("member", name), "removed");
                yield call.ok(Rendered.json(json -> json.startObject().endObject()))
                        .build();
            }
            case UNKNOWN -> ProblemAnswers.of(call, ProblemType.NOT_FOUND, "There is no member " + name + ".");
            case ALIVE ->
                ProblemAnswers.of(
                        call,
                        ProblemType.MEMBER_ALIVE,
                        "Member " + name + " has not failed. To remove a live member, send POST /v1/leave to it.");
        });
    }

    /** Reads the tags from the body. A value may end with a count, as in {@code web:2}. */
    private SortedMap<String, String> tags(InputStream body) {
        Problems problems = new Problems();
        Map<String, Object> sent = Json.object(Json.readSent(Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY))));
        SortedMap<String, String> tags = new JsonFields(Map.of(TAGS, sent), Set.of(TAGS), "", problems).texts(TAGS);
        tags.forEach((key, value) -> problems.unless(
                JobRules.countIsValid(value),
                TAGS + "." + key,
                "count must be an integer of at least 1, as in value:2"));
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return tags;
    }
}
