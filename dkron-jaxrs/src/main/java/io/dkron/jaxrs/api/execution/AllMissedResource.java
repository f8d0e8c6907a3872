package io.dkron.jaxrs.api.execution;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Scheduled runs of all jobs that did not start, newest first. */
@Path("v1/missed")
@ApplicationScoped
public class AllMissedResource {
    private static final int DEFAULT_ROWS = 100;
    private static final int MAX_ROW = 999_999_999;
    private static final List<String> KINDS = List.of("missed", "suspended", "skipped");

    @Inject
    private JobService jobs;

    private record Row(Job job, MissedFirings miss, long inPeriod) {
        void write(JsonOut json) {
            json.startObject()
                    .text("job_name", job.name().value())
                    .text("owner", job.definition().owner());
            miss.write(json)
                    .text("kind", kindOf(miss))
                    .number("count_in_period", inPeriod)
                    .endObject();
        }
    }

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        RunQuery query = RunQuery.read(call.query(), in);
        int start = in.number("_start", 0, MAX_ROW, 0);
        Parameters.Rows rows = new Parameters.Rows(start, in.number("_end", start, MAX_ROW, start + DEFAULT_ROWS));
        Optional<String> kind =
                in.choice("kind", text -> Optional.of(text).filter(KINDS::contains), String.join(", ", KINDS));
        in.check();
        List<Job> matching = query.jobs(jobs, JobVisibility.of(call, jobs));
        List<Row> all = matching.stream()
                .flatMap(job -> job.state().missed().stream()
                        .filter(miss -> query.overlaps(miss.first(), miss.last()))
                        .filter(miss -> kind.map(kindOf(miss)::equals).orElse(true))
                        .map(miss -> new Row(job, miss, query.dueInPeriod(miss))))
                .sorted(Comparator.comparing(row -> row.miss().last(), Comparator.reverseOrder()))
                .toList();
        Response.ResponseBuilder response = Rendered.sent(call, json -> {
            json.startArray();
            rows.of(all).forEach(row -> row.write(json));
            json.endArray();
        });
        // By the rules of the hourly totals, so that both agree.
        long missed = matching.stream()
                .flatMap(job -> JobHealth.misses(job.state()))
                .mapToLong(query::dueInPeriod)
                .sum();
        return Rendered.counted(response, call, all.size(), rows)
                .header("Dkron-Missed-Count", missed)
                .build();
    }

    private static String kindOf(MissedFirings miss) {
        if (miss.reason() == MissedFirings.Reason.SUSPENDED) {
            return "suspended";
        }
        return miss.reason().isIntended() ? "skipped" : "missed";
    }
}
