package io.dkron.jaxrs.api;

import io.dkron.core.job.Job;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Query;
import io.dkron.server.service.CatalogJob;
import io.dkron.server.service.JobQuery;
import io.dkron.server.service.JobService;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The parameters that the lists of executions and of missed runs share: which jobs, and which time. */
record RunQuery(
        Optional<String> job, Optional<String> owner, String search, Optional<Instant> from, Optional<Instant> to) {
    /** Invalid parameters are recorded in {@code in}. */
    static RunQuery read(Query query, Parameters in) {
        Optional<Instant> from = in.time("from");
        Optional<Instant> to = in.time("to");
        if (from.isPresent() && to.isPresent() && !from.get().isBefore(to.get())) {
            in.wrong("from", "must be before to");
        }
        return new RunQuery(
                query.value("job"), query.value("owner"), query.value("search").orElse(""), from, to);
    }

    /** The matching jobs that the caller may see. */
    List<Job> jobs(JobService all, JobVisibility visibility) {
        JobQuery query = new JobQuery(
                Map.of(),
                Map.of(),
                owner,
                "",
                search,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                Integer.MAX_VALUE);
        return all.list(visibility.within(query)).jobs().stream()
                .map(CatalogJob::job)
                .filter(each -> job.map(each.name().value()::equals).orElse(true))
                .toList();
    }
}
