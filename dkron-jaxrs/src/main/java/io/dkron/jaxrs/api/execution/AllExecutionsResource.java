package io.dkron.jaxrs.api.execution;

import io.dkron.core.access.Role;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.time.Nanos;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.ListParameters;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Query;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.search.ExecutionCursor;
import io.dkron.server.search.ExecutionFilter;
import io.dkron.server.search.ExecutionSearch;
import io.dkron.server.search.SearchScope;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.pipeline.BackfillService;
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
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Executions of all jobs, newest first. Each job's state lists its last run groups, so only the groups on the requested
 * page are read from the store. With a filter or a cursor, all retained executions are searched.
 */
@Path("v1/executions")
@ApplicationScoped
public class AllExecutionsResource {
    private static final int MOST_ROWS = 1000;
    private static final int DEFAULT_LIMIT = 100;
    private static final String STATES = "waiting, running, success, failed, cancelled, lost";
    private static final List<String> SEARCH_PARAMETERS =
            List.of("from", "to", "job", "owner", "search", "node", "trigger", "limit", "cursor");

    @Inject
    private ExecutionService executions;

    @Inject
    private JobService jobs;

    @Inject
    private BackfillService backfills;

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
        if (SEARCH_PARAMETERS.stream().anyMatch(name -> call.query().value(name).isPresent())) {
            return search(http, call);
        }
        Parameters in = new Parameters(call.query());
        Optional<ExecutionState> state = in.choice("state", ListParameters::state, STATES);
        Optional<Instant> since = in.time("since");
        int start = in.number("_start", 0, MOST_ROWS, 0);
        int end = in.number("_end", 0, MOST_ROWS, Math.min(MOST_ROWS, start + 100));
        in.check();
        boolean open = state.isPresent() && !state.get().ended();
        JobVisibility sight = JobVisibility.of(call, jobs);
        List<Execution> found = open ? unended(state.get(), sight) : newest(sight, state, since, end);
        Parameters.Rows rows = new Parameters.Rows(start, Math.max(start, end));
        int limit = ExecutionsResource.outputLimit(call.query());
        return Rendered.executions(http, executions.shown(rows.of(found), limit), ExecutionJson.View.LISTED)
                .build();
    }

    private Response search(HttpServletRequest http, Call call) {
        Query query = call.query();
        Parameters in = new Parameters(query);
        RunQuery runs = RunQuery.read(query, in);
        ExecutionFilter filter = new ExecutionFilter(
                runs.from(),
                runs.to(),
                in.choice("state", AllExecutionsResource::states, STATES + ", or several with commas")
                        .orElse(Set.of()),
                query.value("node"),
                in.choice(
                        "trigger",
                        text -> Stream.of(Trigger.values())
                                .filter(each -> each.text().equals(text))
                                .findFirst(),
                        "schedule, manual, dependent, retry, create, backfill, hook, task"));
        ExecutionCursor after = in.choice("cursor", ExecutionCursor::parse, "the cursors from a Link header")
                .orElse(ExecutionCursor.START);
        int limit = in.number("limit", 1, MOST_ROWS, DEFAULT_LIMIT);
        Stream.of("since", "_start", "_end")
                .filter(query::has)
                .forEach(name -> in.wrong(
                        name, "cannot be combined with a filter, limit or cursor; use from, limit and cursor"));
        in.check();
        Optional<ExecutionSearch.Page> page = ExecutionSearch.find(
                this::history, scope(runs.jobs(jobs, JobVisibility.of(call, jobs))), filter, after, limit);
        if (page.isEmpty()) {
            in.wrong(
                    "job",
                    "or owner or search is needed: a search this far back would read the histories of more than "
                            + ExecutionSearch.MAX_READS + " jobs");
            in.check();
        }
        Response.ResponseBuilder response = Rendered.executions(
                http,
                executions.shown(page.orElseThrow().executions(), ExecutionsResource.outputLimit(query)),
                ExecutionJson.View.LISTED);
        page.orElseThrow().next().ifPresent(next -> response.header("Link", call.nextLink(next.text())));
        return response.build();
    }

    private List<Execution> history(JobName job, long from) {
        return executions.list(job, from).orElse(List.of());
    }

    private SearchScope scope(List<Job> searched) {
        return SearchScope.of(
                searched,
                backfills.all(),
                job -> jobs.find(job).map(CatalogJob::dependents).orElse(List.of()));
    }

    private static Optional<Set<ExecutionState>> states(String list) {
        Set<ExecutionState> states = EnumSet.noneOf(ExecutionState.class);
        for (String text : list.split(",", -1)) {
            Optional<ExecutionState> state = ExecutionState.named(text);
            if (state.isEmpty()) {
                return Optional.empty();
            }
            states.add(state.get());
        }
        return Optional.of(states);
    }

    private List<Execution> unended(ExecutionState state, JobVisibility sight) {
        return executions.unended().stream()
                .filter(e -> e.state() == state && sight.has(e.job()))
                .sorted(Comparator.comparing(Execution::startedAt).reversed())
                .toList();
    }

    /** The last groups of each job, and the runs of backfills, which only a search finds. */
    private List<Execution> newest(
            JobVisibility sight, Optional<ExecutionState> state, Optional<Instant> since, int rows) {
        List<Job> visible = jobs.list(sight.within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .toList();
        ExecutionFilter filter = new ExecutionFilter(
                since, Optional.empty(), state.map(Set::of).orElse(Set.of()), Optional.empty(), Optional.empty());
        Stream<Execution> ofBackfills = ExecutionSearch.find(
                        this::history,
                        scope(visible).onlyBackfilled(),
                        filter,
                        ExecutionCursor.START,
                        Math.max(1, rows))
                .stream()
                .flatMap(page -> page.executions().stream())
                .filter(each -> each.input().backfill().isPresent())
                .filter(each ->
                        since.filter(Nanos.instant(each.group())::isBefore).isEmpty());
        return Stream.concat(recent(candidates(state, since, visible), state, rows).stream(), ofBackfills)
                .distinct() // a job lists a backfill's run if that is its first and made up for a miss
                .sorted(Comparator.comparingLong(Execution::group).reversed())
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

    private static Queue<Candidate> candidates(
            Optional<ExecutionState> state, Optional<Instant> since, List<Job> visible) {
        Queue<Candidate> candidates = new PriorityQueue<>(Candidate.NEWEST_FIRST);
        for (Job each : visible) {
            for (RecentGroup group : each.state().lastGroups()) {
                boolean inTime = since.isEmpty() || !group.at().isBefore(since.get());
                if (inTime && mayHold(group.status(), state)) {
                    candidates.add(new Candidate(each.name(), group.group(), candidates.size()));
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
        oldest.forEach((job, from) -> lists.put(job, history(job, from)));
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
        return switch (group) {
            case SUCCESS -> state.get() == ExecutionState.SUCCESS;
            case FAILED -> state.get() != ExecutionState.SUCCESS;
            default -> state.get() == ExecutionState.CANCELLED || state.get() == ExecutionState.SUCCESS;
        };
    }
}
