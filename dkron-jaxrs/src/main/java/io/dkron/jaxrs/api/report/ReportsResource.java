package io.dkron.jaxrs.api.report;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.report.Report;
import io.dkron.core.report.ReportPeriod;
import io.dkron.core.report.ReportRange;
import io.dkron.core.report.ReportReader;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.ReportingService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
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
import java.util.Set;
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
        Grouping grouping = in.choice(
                        "group", ReportsResource::grouping, "job, owner, metadata.KEY, day, week or month")
                .or(() -> grouping("job"))
                .orElseThrow();
        boolean bySlowdown = in.choice(
                        "sort",
                        text -> Optional.of(text).filter(Set.of("reliability", "slowdown")::contains),
                        "reliability or slowdown")
                .filter("slowdown"::equals)
                .isPresent();
        ReportQuery query = ReportQuery.of(call, in);
        String wanted = call.query().value("q").orElse("").strip().toLowerCase(Locale.ROOT);
        List<Job> chosen = jobs.list(JobVisibility.of(call, jobs).within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .filter(job -> wanted.isEmpty() || matches(job.definition(), wanted))
                .toList();
        Report report = reports.make(query.today(), reader -> grouping.read(reader, chosen, query.range()));
        return query.answer(call, bySlowdown ? report.bySlowdown() : report);
    }

    /** What the rows of a report stand for. */
    private interface Grouping {
        Report read(ReportReader reader, List<Job> chosen, ReportRange range);
    }

    private static Optional<Grouping> grouping(String text) {
        return ReportPeriod.parse(text)
                .<Grouping>map(period -> (reader, chosen, range) -> reader.overTime(chosen, range, period))
                .or(() -> group(text).<Grouping>map(key -> (reader, chosen, range) -> reader.of(chosen, range, key)));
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
