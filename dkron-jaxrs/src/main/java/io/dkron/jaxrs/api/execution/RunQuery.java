package io.dkron.jaxrs.api.execution;

import io.dkron.core.job.Job;
import io.dkron.core.job.MissedFirings;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Query;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The parameters that the lists of runs share: which jobs, and which time. */
public record RunQuery(
        Optional<String> job, Optional<String> owner, String search, Optional<Instant> from, Optional<Instant> to) {
    /** Invalid parameters are recorded in {@code in}. */
    public static RunQuery read(Query query, Parameters in) {
        Optional<Instant> from = in.time("from");
        Optional<Instant> to = in.time("to");
        if (from.isPresent() && to.isPresent() && !from.get().isBefore(to.get())) {
            in.wrong("from", "must be before to");
        }
        return new RunQuery(
                query.value("job"), query.value("owner"), query.value("search").orElse(""), from, to);
    }

    /** Whether what lasted from {@code first} to {@code last} reaches into the period. */
    public boolean overlaps(Instant first, Instant last) {
        return from.filter(last::isBefore).isEmpty() && to.map(first::isBefore).orElse(true);
    }

    /** How many runs of the record were due in the period. */
    long dueInPeriod(MissedFirings miss) {
        return miss.dueBefore(to.orElse(Instant.MAX)) - miss.dueBefore(from.orElse(Instant.MIN));
    }

    /** The matching jobs that the caller may see. */
    public List<Job> jobs(JobService all, JobVisibility visibility) {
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
