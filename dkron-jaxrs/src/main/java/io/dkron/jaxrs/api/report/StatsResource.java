package io.dkron.jaxrs.api.report;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.json.JsonOut;
import io.dkron.core.report.ClosedDays;
import io.dkron.core.report.ClosedHours;
import io.dkron.core.report.DailyCount;
import io.dkron.core.report.HourlyCount;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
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
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/** Executions per day, in the form of Dkron 4.1, and runs per hour. */
@Path("v1/stats")
@ApplicationScoped
public class StatsResource {
    private static final int DEFAULT_DAYS = 30;
    private static final int MAX_DAYS = 365;
    private static final int DEFAULT_HOURS = 24;

    @Inject
    private JobService jobs;

    @Inject
    private ReportingService reports;

    @GET
    @Needs(Role.READ)
    public Response stats(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        int days = days(call.query().value("days"));
        List<Job> visible = visible(call);
        List<DailyCount> counts =
                reports.make(ClosedDays.day(Instant.now()), reader -> reader.executions(visible, days));
        return call.ok(Rendered.json(json -> write(json, counts))).build();
    }

    @GET
    @Path("hourly")
    @Needs(Role.READ)
    public Response hourly(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        int hours = in.number("hours", 1, ClosedHours.KEPT, DEFAULT_HOURS);
        in.check();
        List<HourlyCount> counts = reports.hourly(visible(call), hours, Instant.now());
        return call.ok(Rendered.json(json -> writeHours(json, counts))).build();
    }

    private List<Job> visible(Call call) {
        return jobs.list(JobVisibility.of(call, jobs).within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .toList();
    }

    private static void writeHours(JsonOut json, List<HourlyCount> counts) {
        json.startObject().name("hours").startArray();
        for (HourlyCount count : counts) {
            json.startObject()
                    .time("at", count.at())
                    .number("success", count.succeeded())
                    .number("failed", count.failed())
                    .number("cancelled", count.cancelled())
                    .number("missed", count.missed())
                    .bool("complete", count.complete())
                    .endObject();
        }
        json.endArray().endObject();
    }

    /** Dkron refuses no value, so its clients may send any. */
    private static int days(Optional<String> text) {
        return text.filter(digits -> digits.matches("\\d{1,18}"))
                .map(digits -> (int) Math.min(MAX_DAYS, Long.parseLong(digits)))
                .filter(days -> days > 0)
                .orElse(DEFAULT_DAYS);
    }

    private static void write(JsonOut json, List<DailyCount> counts) {
        json.startObject().name("stats").startArray();
        for (DailyCount count : counts) {
            json.startObject()
                    .time("date", count.day().atStartOfDay(ZoneOffset.UTC).toInstant())
                    .number("success_count", count.succeeded())
                    .number("failed_count", count.failed())
                    .endObject();
        }
        json.endArray().endObject();
    }
}
