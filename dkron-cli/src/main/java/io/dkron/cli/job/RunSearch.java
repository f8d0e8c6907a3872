package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.core.execution.ExecutionState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the runs of all jobs from the lists that the API has for them.
 *
 * @param filters parameters of the search of executions, without {@code state}
 * @param states empty for all
 * @param limit how many are wanted of each kind
 */
record RunSearch(ApiClient api, Map<String, String> filters, List<String> states, int limit) {
    static final String QUEUED = "queued";
    static final String MISSED = "missed";
    static final String NOT_REACHED = "not_reached";

    private static final List<String> MISS_KINDS = List.of(MISSED, "suspended", "skipped");
    private static final int PAGE = 1_000;
    private static final Pattern CURSOR = Pattern.compile("[?&](cursor=[\\w-]+)");

    /** Newest first. A page may be empty and still have a next one. */
    List<Map<String, Object>> executions() {
        String wanted = states.stream()
                .filter(state -> ExecutionState.named(state).isPresent())
                .map(state -> state.equals("failed") ? "failed,lost" : state)
                .collect(Collectors.joining(","));
        if (wanted.isEmpty() && !states.isEmpty()) {
            return List.of();
        }
        String path = "/v1/executions?output_size_limit=0&limit=" + Math.min(limit, PAGE)
                + jobsAndPeriod() + query("node", "trigger")
                + (wanted.isEmpty() ? "" : "&state=" + wanted);
        List<Map<String, Object>> found = new ArrayList<>();
        Optional<String> next = Optional.of(path);
        while (next.isPresent() && found.size() < limit) {
            Answer page = api.ask(Call.get(next.get()));
            found.addAll(page.objects());
            next = page.header("Link")
                    .map(CURSOR::matcher)
                    .filter(Matcher::find)
                    .map(cursor -> path + "&" + cursor.group(1));
        }
        return found;
    }

    /** Newest first. */
    List<Map<String, Object>> missed() {
        return MISS_KINDS.stream().anyMatch(this::wants)
                ? matching("/v1/missed", jobsAndPeriod(), miss -> wants(RunText.kindOf(miss)))
                : List.of();
    }

    /** The steps that their chain runs did not reach, newest first. */
    List<Map<String, Object>> notReached() {
        if (!wants(NOT_REACHED)) {
            return List.of();
        }
        return api.ask(Call.get("/v1/chain-steps?state=not_reached&unstarted&_end=" + limit + jobsAndPeriod()))
                .objects();
    }

    /** In the order of the queue. They still wait, so {@code from} leaves none out. */
    List<Map<String, Object>> queued() {
        if (!wants(QUEUED)) {
            return List.of();
        }
        Instant to = filter("to").map(Instant::parse).orElse(Instant.MAX);
        Predicate<String> isChosen = chosenJobs();
        return matching(
                "/v1/queue",
                query("job"),
                run -> isChosen.test(Fields.text(run, "job"))
                        && filter("trigger")
                                .map(Fields.text(run, "trigger")::equals)
                                .orElse(true)
                        && Fields.time(run, "queued_at").filter(to::isAfter).isPresent());
    }

    /** Reads pages until enough entries match, since these routes cannot filter by all that the user can ask for. */
    private List<Map<String, Object>> matching(String path, String query, Predicate<Map<String, Object>> wanted) {
        List<Map<String, Object>> found = new ArrayList<>();
        for (int start = 0; ; start += PAGE) {
            Call call = Call.get(path + "?_start=" + start + "&_end=" + (start + PAGE) + query);
            List<Map<String, Object>> page = api.ask(call).objects();
            page.stream().filter(wanted).forEach(found::add);
            if (page.size() < PAGE || found.size() >= limit) {
                return found;
            }
        }
    }

    private Predicate<String> chosenJobs() {
        String query = query("owner", "search");
        if (query.isEmpty()) {
            return job -> true;
        }
        Set<String> names = new HashSet<>();
        api.each(Call.get("/v1/jobs?" + query.substring(1)), job -> names.add(Fields.text(job, "name")));
        return names::contains;
    }

    /** For runs without an execution. They have no node, and only queued ones have a trigger. */
    private boolean wants(String state) {
        return (states.isEmpty() || states.contains(state))
                && !filters.containsKey("node")
                && (state.equals(QUEUED) || !filters.containsKey("trigger"));
    }

    private String jobsAndPeriod() {
        return query("from", "to", "job", "owner", "search");
    }

    private Optional<String> filter(String name) {
        return Optional.ofNullable(filters.get(name));
    }

    private String query(String... names) {
        return Stream.of(names)
                .filter(filters::containsKey)
                .map(name -> "&" + name + "=" + Call.encoded(filters.get(name)))
                .collect(Collectors.joining());
    }
}
