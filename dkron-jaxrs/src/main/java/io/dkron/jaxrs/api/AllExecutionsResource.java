package io.dkron.jaxrs.api;

import io.dkron.core.access.Role;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.ListParameters;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.CatalogJob;
import io.dkron.server.service.ExecutionService;
import io.dkron.server.service.JobQuery;
import io.dkron.server.service.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Executions of all jobs, newest first. Each job's state lists its last run groups, so only the groups on the requested
 * page are read from the store.
 */
@Path("v1/executions")
@ApplicationScoped
public class AllExecutionsResource {
    private static final int MOST_ROWS = 1000;

    @Inject
    private ExecutionService executions;

    @Inject
    private JobService jobs;

    /**
     * A run group that may be on the page.
     *
     * @param place orders groups that began at the same time
     */
    private record Candidate(JobName job, long group, int place) {
        private static final Comparator<Candidate> NEWEST_FIRST =
                Comparator.comparingLong(Candidate::group).reversed().thenComparingInt(Candidate::place);
    }

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Optional<ExecutionState> state =
                in.choice("state", ListParameters::state, "waiting, running, success, failed, cancelled, lost");
        Optional<Instant> since = in.time("since");
        int start = in.number("_start", 0, MOST_ROWS, 0);
        int end = in.number("_end", 0, MOST_ROWS, Math.min(MOST_ROWS, start + 100));
        in.check();
        boolean open = state.isPresent() && !state.get().ended();
        JobVisibility sight = JobVisibility.of(call, jobs);
        List<Execution> found =
                open ? unended(state.get(), sight) : recent(candidates(state, since, sight), state, end);
        Parameters.Rows rows = new Parameters.Rows(start, Math.max(start, end));
        int limit = ExecutionsResource.outputLimit(call.query());
        return Rendered.executions(http, executions.shown(rows.of(found), limit), ExecutionJson.View.LISTED)
                .build();
    }

    private List<Execution> unended(ExecutionState state, JobVisibility sight) {
        return executions.unended().stream()
                .filter(e -> e.state() == state && sight.has(e.job()))
                .sorted(Comparator.comparing(Execution::startedAt).reversed())
                .toList();
    }

    private List<Execution> recent(Queue<Candidate> candidates, Optional<ExecutionState> state, int rows) {
        List<Execution> found = new ArrayList<>();
        while (found.size() < rows && !candidates.isEmpty()) { // once, unless some executions were deleted
            List<Candidate> next = new ArrayList<>();
            while (next.size() < rows - found.size() && !candidates.isEmpty()) {
                next.add(candidates.remove());
            }
            found.addAll(read(next, state));
        }
        return found;
    }

    private Queue<Candidate> candidates(Optional<ExecutionState> state, Optional<Instant> since, JobVisibility sight) {
        Queue<Candidate> candidates = new PriorityQueue<>(Candidate.NEWEST_FIRST);
        for (CatalogJob each : jobs.list(sight.within(JobQuery.ALL)).jobs()) {
            for (RecentGroup group : each.job().state().recent()) {
                boolean inTime = since.isEmpty() || !group.at().isBefore(since.get());
                if (inTime && mayHold(group.status(), state)) {
                    candidates.add(new Candidate(each.job().name(), group.group(), candidates.size()));
                }
            }
        }
        return candidates;
    }

    /**
     * The executions of these groups. Each job is read once, from its oldest group on: no execution's id is lower than
     * its group.
     */
    private List<Execution> read(List<Candidate> groups, Optional<ExecutionState> state) {
        Map<JobName, Long> oldest = new HashMap<>();
        groups.forEach(each -> oldest.merge(each.job(), each.group(), Math::min));
        Map<JobName, List<Execution>> lists = new HashMap<>();
        oldest.forEach((job, from) -> lists.put(job, executions.list(job, from).orElse(List.of())));
        return groups.stream()
                .flatMap(each -> lists.get(each.job()).stream()
                        .filter(e -> e.group() == each.group())
                        .filter(e -> state.isEmpty() || e.state() == state.get())
                        .sorted(Comparator.comparing(Execution::id).reversed()))
                .toList();
    }

    /**
     * Whether the group may contain executions in this state. Failed attempts before a successful retry are not found,
     * since their group is a success.
     */
    private static boolean mayHold(JobStatus group, Optional<ExecutionState> state) {
        if (state.isEmpty() || group == JobStatus.PARTIALLY_FAILED || group == JobStatus.RUNNING) {
            return true;
        }
        boolean failure = state.get() == ExecutionState.FAILED || state.get() == ExecutionState.LOST;
        return switch (group) {
            case SUCCESS -> state.get() == ExecutionState.SUCCESS;
            case FAILED -> failure;
            default -> state.get() == ExecutionState.CANCELLED;
        };
    }
}
