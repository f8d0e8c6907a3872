package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.file.JobSource;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the planned changes that the server would refuse to the {@link Applier}. It uses only routes that never change
 * anything. For one use.
 */
public final class DryRunner {
    private final ApiClient api;
    private final List<CalendarChange> calendars;
    private final List<PoolChange> pools;
    private final Consumer<String> warnings;
    private final Checker checker;
    private final Set<String> changedPoolFields;
    private final List<String> refusals = new ArrayList<>();
    private boolean parentRemoved;

    public DryRunner(ApiClient api, List<CalendarChange> calendars, List<PoolChange> pools, Consumer<String> warnings) {
        this.api = api;
        this.calendars = calendars.stream()
                .filter(change -> change.kind() != Change.Kind.KEEP)
                .toList();
        this.pools = pools.stream()
                .filter(change -> change.kind() != Change.Kind.KEEP)
                .toList();
        this.warnings = warnings;
        checker = new Checker(api, calendars);
        changedPoolFields =
                this.pools.stream().map(pool -> "pools." + pool.wanted().name()).collect(Collectors.toSet());
    }

    /**
     * The reason for each refusal, with its place.
     *
     * @throws ApiException if the server does not answer or cannot check the changes
     */
    public List<String> refusals(List<Change> plan) {
        for (CalendarChange calendar : calendars) {
            check(
                    calendar.source().place() + ": calendar "
                            + calendar.source().name(),
                    Call.post(
                            CalendarPlanner.path(calendar.source()) + "/validate?as_save",
                            calendar.source().body()));
        }
        for (PoolChange pool : pools) {
            check(
                    pool.source().place() + ": pool " + pool.wanted().name(),
                    Call.post(
                            PoolChange.path(pool.wanted()) + "/validate",
                            pool.wanted().write()));
        }
        AncestorChecker ancestors = new AncestorChecker(api, plan);
        for (Change change : plan) {
            switch (change.kind()) {
                case CREATE, UPDATE -> checkSave(change, ancestors);
                // The Planner has made sure that the visible dependents are deleted or detached before.
                case DELETE ->
                    check(
                            Applier.where(change),
                            Call.post(Call.job(change.name(), "/validate-deletion?ignore_dependents")));
                case KEEP -> {} // nothing would be sent
            }
        }
        return List.copyOf(refusals);
    }

    private void check(String where, Call call) {
        try {
            api.ask(call).warnings().forEach(warning -> warnings.accept(where + ": " + warning));
        } catch (ApiException e) {
            refusals.add(where + ": " + refusal(e).getMessage());
        }
    }

    /** Sends the whole job, whereas the {@link Checker} left out what refers to the same files. */
    private void checkSave(Change change, AncestorChecker ancestors) {
        JobSource job = change.wanted().orElseThrow().source();
        List<Problem> problems = serverProblems(job);
        (problems.isEmpty() ? ancestors.problems(change) : problems)
                .forEach(problem -> refusals.add(job.fault(problem).toString()));
        parentRemoved |= !job.parents().containsAll(change.storedParents());
    }

    private List<Problem> serverProblems(JobSource job) {
        try {
            api.ask(Call.post("/v1/jobs/validate?count=1&as_save", job.json()));
            return List.of();
        } catch (ApiException e) {
            if (refusal(e).type().equals("parent-not-found")) {
                return List.of(); // the Checker has found all parents that are not in the files
            }
            return e.problems().isEmpty()
                    ? List.of(new Problem("", e.getMessage()))
                    : e.problems().stream()
                            .filter(problem -> !isSolvedEarlier(problem))
                            .toList();
        }
    }

    /** Whether the problem comes from stored data that an earlier change of the plan replaces. */
    private boolean isSolvedEarlier(Problem problem) {
        return checker.namesNewCalendar(problem)
                || changedPoolFields.contains(problem.field())
                || (parentRemoved && problem.message().startsWith("makes a cycle"));
    }

    /** Throws a failure that says nothing about the change, since the next check would fail too. */
    private static ApiException refusal(ApiException e) {
        if (e.status() == 0 || e.status() == 503) {
            throw e;
        }
        return e;
    }
}
