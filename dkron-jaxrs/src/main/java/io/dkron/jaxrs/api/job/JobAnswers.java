package io.dkron.jaxrs.api.job;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.RequestRecord.Kind;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.NotLoadedException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Answers that contain a job, after a change or a repeated change. */
@ApplicationScoped
public class JobAnswers {
    private static final String ETAG = "ETag";

    @Inject
    private JobService jobs;

    /** The job as it is stored now. */
    public Response.ResponseBuilder changed(Call call, Job job, int status) {
        return call.answer(status, JobJson.write(job, dependents(call, job.name()), call.dialect()))
                .header(ETAG, Headers.etag(job.state().revision()))
                .header(Headers.JOB_UID, job.state().uid());
    }

    /** The job as it was before it was deleted. */
    Response.ResponseBuilder deleted(Call call, Job job, List<JobName> dependents) {
        return call.ok(JobJson.write(job, dependents, call.dialect()))
                .header(ETAG, Headers.etag(job.state().revision()));
    }

    /**
     * Answers a repeated request like the first one. Data that is no longer known is left out; at least the job's name
     * remains.
     *
     * @param sent the job in the request; empty if the request does not contain a whole job
     */
    public Response.ResponseBuilder again(
            Call call, Outcome.Repeated repeated, int status, Optional<JobDefinition> sent) {
        Response.ResponseBuilder answer = shown(call, repeated, status, sent).header("Idempotent-Replayed", "true");
        repeated.before().group().ifPresent(group -> answer.header("Dkron-Execution-Group", group));
        return answer;
    }

    private Response.ResponseBuilder shown(
            Call call, Outcome.Repeated repeated, int status, Optional<JobDefinition> sent) {
        RequestRecord before = repeated.before();
        // The leader answers a repeated request without a check, and the job may belong to another team by now.
        Optional<Job> job = repeated.job().filter(now -> call.caller().may(Role.READ, now.definition()));
        if (before.kind() == Kind.DELETE && job.isPresent()) {
            return deleted(call, job.get(), before.told().dependents());
        }
        boolean saved = before.kind() == Kind.SAVE || before.kind() == Kind.TOGGLE;
        boolean same =
                job.filter(now -> now.state().revision() == before.revision()).isPresent();
        if (job.isPresent() && (same || !saved)) {
            return changed(call, job.get(), status);
        }
        // The job was changed or deleted since. With the old ETag the client cannot overwrite that by mistake.
        Response.ResponseBuilder answer = sent.map(definition -> asSaved(definition, job, before.revision()))
                .or(() -> job)
                .map(then -> call.answer(status, JobJson.write(then, dependents(call, then.name()), call.dialect())))
                .orElseGet(() -> call.answer(status, name(before)));
        return saved ? answer.header(ETAG, Headers.etag(before.revision())) : answer;
    }

    private static Job asSaved(JobDefinition definition, Optional<Job> now, long revision) {
        JobState state = now.map(Job::state).orElseGet(() -> JobState.created("", Instant.EPOCH));
        return new Job(definition, state.with().revision(revision).build());
    }

    private static byte[] name(RequestRecord before) {
        String name = before.job().map(JobName::value).orElse("");
        return Rendered.json(
                json -> json.startObject().text("id", name).text("name", name).endObject());
    }

    private List<JobName> dependents(Call call, JobName job) {
        try {
            return jobs.find(job).map(CatalogJob::dependents).orElse(List.of()).stream()
                    .filter(JobVisibility.of(call, jobs)::has)
                    .toList();
        } catch (NotLoadedException e) { // the leader has made the change all the same
            return List.of();
        }
    }
}
