package io.dkron.jaxrs.filter;

import io.dkron.core.access.Role;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.server.access.Authentication;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.NotLoadedException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers the most frequent request, a plain read of one job, with bytes from memory. That saves the work of JAX-RS,
 * two fifths of the whole. It never refuses: all other cases go on to the resource and its access check. Safe for many
 * threads.
 */
final class JobReads {
    private static final Pattern PATH = Pattern.compile("/v1/jobs/([a-z0-9_-]+)");

    private static final String TYPE = Call.JSON.replace(" ", ""); // as JAX-RS writes it

    private final JobService jobs;
    private final Authentication accounts;

    JobReads(JobService jobs, Authentication accounts) {
        this.jobs = jobs;
        this.accounts = accounts;
    }

    /** @return false if the response is untouched */
    boolean answer(Call call, HttpServletResponse response) throws IOException {
        Optional<CatalogJob> job = wanted(call);
        if (job.isEmpty() || isNoLongerAdmitted(call)) {
            return false;
        }
        byte[] json = job.get().json(call.dialect());
        response.setHeader("Content-Type", TYPE);
        response.setHeader("ETag", Headers.etag(job.get().job().state().revision()));
        response.setHeader(Headers.JOB_UID, job.get().job().state().uid());
        response.setHeader("Cache-Control", "no-cache");
        response.setContentLength(json.length);
        response.getOutputStream().write(json);
        return true;
    }

    private boolean isNoLongerAdmitted(Call call) {
        return accounts.recheckRead(call.identification(), Duration.ZERO).isPresent();
    }

    private Optional<CatalogJob> wanted(Call call) {
        if (!call.method().equals("GET")
                || call.pretty()
                || call.query().flag("explain")
                || !call.caller().mayAlways(Role.READ)) {
            return Optional.empty();
        }
        Matcher path = PATH.matcher(call.path());
        try {
            return path.matches() ? jobs.find(new JobName(path.group(1))) : Optional.empty();
        } catch (NotLoadedException e) {
            return Optional.empty(); // the resource says why
        }
    }
}
