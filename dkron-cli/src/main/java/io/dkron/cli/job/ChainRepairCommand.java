package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron chain repair}. */
@Command(
        name = "repair",
        description = {
            "Run what failed, was missed, was not reached or is stale in a pipeline for a past time, and wait for the end.",
            "Exits with 0 if nothing of that kind is left or under way then, with 1 otherwise."
        })
final class ChainRepairCommand extends ApiCommand {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    @Parameters(paramLabel = "<job>", description = "any job of the pipeline")
    private String job;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "<time>",
            description = "a date in the jobs' zone, or an RFC 3339 time")
    private String from;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "<time>",
            description = "likewise; that day or time is included")
    private String to;

    @Option(
            names = "--include",
            split = ",",
            paramLabel = "unknown|cancelled|added",
            description = "run these instants too, although their work may be done, unwanted, or older than a step")
    private List<String> include = new ArrayList<>();

    @Option(
            names = "--parallel",
            paramLabel = "<n>",
            description = "repair at most so many days at once, oldest first; by default all at once")
    private Optional<Integer> parallel = Optional.empty();

    @Option(names = "--dry-run", description = "show the plan, and run nothing")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask; without a terminal it never does")
    private boolean yes;

    @Option(names = "--no-wait", description = "return once the repair has started")
    private boolean noWait;

    ChainRepairCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (parallel.filter(days -> days < 1).isPresent()) {
            throw wrong("--parallel must be at least 1");
        } else if (parallel.isPresent() && noWait) {
            throw wrong("--parallel cannot be used with --no-wait, since the command starts each day in its turn");
        }
        boolean asks = !yes && surroundings().terminal().person();
        Map<String, Object> body = new TreeMap<>(Map.of("from", from, "to", to, "include", include));
        if (dryRun || asks) {
            Map<String, Object> plan = send(api, "/repairs?dry_run", body);
            print(plan, "would start");
            if (dryRun) {
                return OK;
            } else if (rows(plan, "starts").isEmpty()) {
                return result(api);
            } else if (!agrees("Start this repair?")) {
                return FAILED;
            }
            // What fails while the question waits was not agreed to.
            Set<Run> agreed = runs(plan);
            body.put(
                    "instants", agreed.stream().map(Run::at).distinct().sorted().toList());
            if (!agreed.containsAll(runs(send(api, "/repairs?dry_run", body)))) {
                err().println(
                                "dkron: nothing was started, since more needs a repair now than was shown; run the command again");
                return FAILED;
            }
        }
        boolean refused = false;
        List<Deque<String>> running = new ArrayList<>();
        if (parallel.isPresent()) { // an interrupted repair may have left some days running
            grid(api).underWay().forEach(paths -> running.add(new ArrayDeque<>(paths)));
        }
        for (Map<String, Object> part : parallel.isPresent() ? byDay(api, body) : List.of(body)) {
            await(api, running, parallel.orElse(1) - 1);
            Map<String, Object> repair = send(api, "/repairs", part);
            print(repair, "started");
            refused |= !rows(repair, "refused").isEmpty();
            running.add(rows(repair, "starts").stream()
                    .map(ChainRepairCommand::path)
                    .distinct()
                    .collect(Collectors.toCollection(ArrayDeque::new)));
        }
        if (noWait) {
            return refused ? FAILED : OK;
        }
        await(api, running, 0);
        int result = result(api);
        return refused ? FAILED : result;
    }

    /**
     * A request for each day that has something to run, oldest first. Prints what the plan leaves on the other days. An instant
     * is on two days if the jobs' zones differ, and then belongs to the first.
     */
    private List<Map<String, Object>> byDay(ApiClient api, Map<String, Object> body) {
        Map<String, Object> plan = send(api, "/repairs?dry_run", body);
        Map<String, String> dayOf = toRun(plan)
                .collect(Collectors.toMap(
                        row -> Fields.text(row, "at"),
                        row -> Fields.text(row, "day"),
                        BinaryOperator.minBy(Comparator.<String>naturalOrder())));
        if (dayOf.isEmpty()) {
            print(plan, "started");
            return List.of();
        }
        rows(plan, "left").stream()
                .filter(row -> !dayOf.containsKey(Fields.text(row, "at")))
                .forEach(row -> printWithMessage("left", row));
        return dayOf.keySet().stream()
                .sorted()
                .collect(Collectors.groupingBy(dayOf::get, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(instants ->
                        Map.<String, Object>of("from", from, "to", to, "include", include, "instants", instants))
                .toList();
    }

    private record Run(String job, String at) {}

    private static Stream<Map<String, Object>> toRun(Map<String, Object> plan) {
        return Stream.of("starts", "follows").flatMap(list -> rows(plan, list).stream());
    }

    private static Set<Run> runs(Map<String, Object> plan) {
        return toRun(plan)
                .map(row -> new Run(Fields.text(row, "job"), Fields.text(row, "at")))
                .collect(Collectors.toSet());
    }

    private Map<String, Object> send(ApiClient api, String route, Map<String, Object> body) {
        return api.ask(Call.post(Call.job(job, route), Json.write(body))).object();
    }

    private static List<Map<String, Object>> rows(Map<String, Object> repair, String list) {
        return Fields.objects(Fields.list(repair, list));
    }

    private void print(Map<String, Object> repair, String verb) {
        Fields.strings(repair, "warnings").forEach(warning -> err().println("warning: " + Safe.text(warning)));
        rows(repair, "starts").forEach(row -> print(verb, row, ", by a " + Fields.text(row, "by")));
        rows(repair, "follows")
                .forEach(row -> print(row.containsKey("conditional") ? "may follow" : "follows", row, ""));
        Stream.of("left", "refused").forEach(list -> rows(repair, list).forEach(row -> printWithMessage(list, row)));
        if (rows(repair, "starts").isEmpty()) {
            out().println("nothing to start");
        }
        out().flush();
    }

    private void printWithMessage(String verb, Map<String, Object> row) {
        print(verb, row, ": " + Fields.text(row, "message"));
    }

    private void print(String verb, Map<String, Object> row, String end) {
        out().println(Safe.text(verb + ": " + RepairResult.describe(Fields.text(row, "job"), row) + end));
    }

    private static String path(Map<String, Object> start) {
        return start.containsKey("backfill")
                ? Call.job(Fields.text(start, "job"), "/backfills/" + Call.encoded(Fields.text(start, "backfill")))
                : ChainRunFollower.path(Fields.text(start, "chain_run"));
    }

    /** Waits until at most so many of these repairs go on, and removes the others. */
    private void await(ApiClient api, List<Deque<String>> repairs, int most) {
        while (repairs.size() > most) {
            repairs.removeIf(paths -> hasEnded(api, paths));
            if (repairs.size() > most) {
                surroundings().pause().sleep(POLL_INTERVAL);
            }
        }
    }

    /** Removes the paths that have ended. A chain run that has ended may be deleted at any time. */
    private static boolean hasEnded(ApiClient api, Deque<String> paths) {
        while (!paths.isEmpty()
                && api.askOrSkip(Call.get(paths.peek()))
                        .filter(answer -> Set.of("running", "stopping").contains(Fields.text(answer.object(), "state")))
                        .isEmpty()) {
            paths.remove();
        }
        return paths.isEmpty();
    }

    private RepairResult grid(ApiClient api) {
        return new RepairResult(
                ChainGridCommand.jobs(api.ask(ChainGridCommand.request(job, Optional.of(from), Optional.of(to)))),
                include);
    }

    private int result(ApiClient api) {
        RepairResult result = grid(api);
        List<String> open = result.open();
        open.forEach(line -> out().println(surroundings().terminal().red("not done: " + Safe.text(line))));
        out().println(result.summary());
        return open.isEmpty() ? OK : FAILED;
    }
}
