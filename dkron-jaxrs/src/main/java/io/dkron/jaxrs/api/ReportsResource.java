package io.dkron.jaxrs.api;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.server.service.CatalogJob;
import io.dkron.server.service.JobQuery;
import io.dkron.server.service.JobService;
import io.dkron.server.service.ReportingService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** How reliable and how fast jobs were. */
@Path("v1/reports")
@ApplicationScoped
public class ReportsResource {
    private static final String METADATA = "metadata.";

    @Inject
    private JobService jobs;

    @Inject
    private ReportingService reports;

    @GET
    @Needs(Role.READ)
    public Response report(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Function<Job, String> group = in.choice("group", ReportsResource::group, "job, owner or metadata.KEY")
                .or(() -> group("job"))
                .orElseThrow();
        ReportQuery query = ReportQuery.of(call, in);
        String wanted = call.query().value("q").orElse("").strip().toLowerCase(Locale.ROOT);
        List<Job> chosen = jobs.list(JobVisibility.of(call, jobs).within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .filter(job -> wanted.isEmpty() || matches(job.definition(), wanted))
                .toList();
        return query.answer(call, reports.make(query.today(), reader -> reader.of(chosen, query.range(), group)));
    }

    private static boolean matches(JobDefinition job, String wanted) {
        return Stream.concat(
                        Stream.of(job.name().value(), job.displayName(), job.owner()),
                        job.metadata().entrySet().stream().map(Object::toString))
                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(wanted));
    }

    private static Optional<Function<Job, String>> group(String text) {
        return switch (text) {
            case "job" -> Optional.of(job -> job.name().value());
            case "owner" -> Optional.of(job -> job.definition().owner().strip());
            default ->
                text.startsWith(METADATA)
                        ? Optional.of(
                                job -> job.definition().metadata().getOrDefault(text.substring(METADATA.length()), ""))
                        : Optional.empty();
        };
    }
}
