package io.dkron.cli.job;

import static io.dkron.cli.job.RepairRounds.rows;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.RepairRounds.Run;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
            "Exits with 0 if all days of that time are done then, with 1 otherwise."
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
            description = "repair at most so many days at once, oldest first (default: 1)")
    private Optional<Integer> parallel = Optional.empty();

    @Option(
            names = "--start",
            split = ",",
            paramLabel = "<job>",
            description = "run the days that have changed from these steps, by today's definitions")
    private List<String> start = new ArrayList<>();

    @Option(names = "--dry-run", description = "show the plan, and run nothing")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask; without a terminal it never does")
    private boolean yes;

    @Option(names = "--no-wait", description = "queue all days, and return")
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
        if (!start.isEmpty()) {
            body.put("start", start);
        }
        if (dryRun || asks) {
            Map<String, Object> plan = send(api, "/repairs?dry_run", body);
            print(plan, "would start");
            if (dryRun) {
                printChanged(ChainGridCommand.changed(plan));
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
        if (noWait) {
            Map<String, Object> repair = send(api, "/repairs", body);
            print(repair, "started");
            printChanged(ChainGridCommand.changed(repair));
            return rows(repair, "refused").isEmpty()
                            && ChainGridCommand.changed(repair).isEmpty()
                    ? OK
                    : FAILED;
        }
        repairInRounds(api, body);
        return result(api);
    }

    private void repairInRounds(ApiClient api, Map<String, Object> body) {
        Map<String, Object> plan = nextPlan(api, body);
        // In one backfill, the day after one that fails would stay queued, and the backfill would never end.
        boolean inOrder = Fields.flag(plan, "in_order");
        int most = inOrder ? 1 : parallel.orElse(1);
        RepairRounds rounds = new RepairRounds(most == 1 && !inOrder);
        List<List<String>> days = rounds.next(plan);
        if (days.isEmpty()) {
            print(plan, "started");
            return;
        }
        Set<String> planned = days.stream().flatMap(List::stream).collect(Collectors.toSet());
        rows(plan, "left").stream()
                .filter(row -> !planned.contains(Fields.text(row, "at")))
                .forEach(row -> printWithMessage("left", row));
        List<Deque<String>> running = new ArrayList<>(); // an interrupted repair may have left some days running
        grid(api).underWay().forEach(paths -> running.add(new ArrayDeque<>(paths)));
        while (!days.isEmpty()) {
            for (List<String> instants : days) {
                await(api, running, most - 1);
                if (inOrder) {
                    nextPlan(api, body);
                }
                running.add(startDay(api, body, instants));
            }
            await(api, running, 0);
            body.remove("start"); // its steps have run, and a further round must not repeat them
            days = rounds.next(nextPlan(api, body));
        }
    }

    /** With {@code after_previous}, it first waits for the days that go on by themselves, such as those that a repair has freed. */
    private Map<String, Object> nextPlan(ApiClient api, Map<String, Object> body) {
        Map<String, Object> plan = send(api, "/repairs?dry_run", body);
        while (Fields.flag(plan, "advancing")) {
            surroundings().pause().sleep(POLL_INTERVAL);
            plan = send(api, "/repairs?dry_run", body);
        }
        return plan;
    }

    /** Returns the paths of what it has started. */
    private Deque<String> startDay(ApiClient api, Map<String, Object> body, List<String> instants) {
        Map<String, Object> day = new TreeMap<>(body);
        day.put("instants", instants);
        Map<String, Object> repair = send(api, "/repairs", day);
        print(repair, "started");
        return rows(repair, "starts").stream()
                .map(ChainRepairCommand::path)
                .distinct()
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private void printChanged(List<Map<String, Object>> days) {
        days.forEach(day -> out().println(surroundings().terminal().red(ChainGridCommand.describeChange(day))));
        Set<List<String>> starts =
                days.stream().map(day -> Fields.strings(day, "start")).collect(Collectors.toSet());
        if (days.size() > 1 && starts.size() == 1 && !starts.contains(List.of())) {
            out().println(Safe.text("  for all these days: dkron chain repair " + job + " --from " + from + " --to "
                    + to + " --start " + String.join(",", starts.iterator().next())));
        }
    }

    private static Set<Run> runs(Map<String, Object> plan) {
        return RepairRounds.toRun(plan).map(Run::of).collect(Collectors.toSet());
    }

    private Map<String, Object> send(ApiClient api, String route, Map<String, Object> body) {
        return api.ask(Call.post(Call.job(job, route), Json.write(body))).object();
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
        return new RepairResult(api.ask(ChainGridCommand.request(job, Optional.of(from), Optional.of(to))), include);
    }

    private int result(ApiClient api) {
        RepairResult result = grid(api);
        List<String> open = result.open();
        open.forEach(line -> out().println(surroundings().terminal().red("not done: " + Safe.text(line))));
        printChanged(result.changed());
        out().println(result.summary());
        return open.isEmpty() && result.changed().isEmpty() ? OK : FAILED;
    }
}
