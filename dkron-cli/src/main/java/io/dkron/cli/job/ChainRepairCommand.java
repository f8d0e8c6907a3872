package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.util.ArrayList;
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
            "Exits with 0 if nothing of that kind is left or under way then, with 1 otherwise."
        })
final class ChainRepairCommand extends ApiCommand {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Set<String> BROKEN = Set.of("failed", "missed", "not_reached", "stale");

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
            paramLabel = "unknown|cancelled",
            description = "run these instants too, although their work may be done or unwanted")
    private List<String> include = new ArrayList<>();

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
        Map<String, Object> repair = send(api, "/repairs", body);
        print(repair, "started");
        if (noWait) {
            return rows(repair, "refused").isEmpty() ? OK : FAILED;
        }
        rows(repair, "starts").stream().map(ChainRepairCommand::path).distinct().forEach(path -> await(api, path));
        int result = result(api);
        return rows(repair, "refused").isEmpty() ? result : FAILED;
    }

    private record Run(String job, String at) {}

    private static Set<Run> runs(Map<String, Object> plan) {
        return Stream.of("starts", "follows")
                .flatMap(list -> rows(plan, list).stream())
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
        rows(repair, "follows").forEach(row -> print("follows", row, ""));
        Stream.of("left", "refused")
                .forEach(list ->
                        rows(repair, list).forEach(row -> print(list, row, ": " + Fields.text(row, "message"))));
        if (rows(repair, "starts").isEmpty()) {
            out().println("nothing to start");
        }
        out().flush();
    }

    private void print(String verb, Map<String, Object> row, String end) {
        out().println(Safe.text(verb + ": " + describe(Fields.text(row, "job"), row) + end));
    }

    private static String describe(String name, Map<String, Object> verdict) {
        return name + " for " + Fields.text(verdict, "day") + " (" + Fields.text(verdict, "at") + ", "
                + Fields.text(verdict, "state") + ")";
    }

    private static String path(Map<String, Object> start) {
        return start.containsKey("backfill")
                ? Call.job(Fields.text(start, "job"), "/backfills/" + Call.encoded(Fields.text(start, "backfill")))
                : ChainRunFollower.path(Fields.text(start, "chain_run"));
    }

    /** A chain run that has ended may be deleted at any time. */
    private void await(ApiClient api, String path) {
        while (api.askOrSkip(Call.get(path))
                .filter(answer -> Set.of("running", "stopping").contains(Fields.text(answer.object(), "state")))
                .isPresent()) {
            surroundings().pause().sleep(POLL_INTERVAL);
        }
    }

    private int result(ApiClient api) {
        List<Map<String, Object>> jobs =
                ChainGridCommand.jobs(api.ask(ChainGridCommand.request(job, Optional.of(from), Optional.of(to))));
        Set<String> notDue = jobs.stream()
                .flatMap(each -> ChainGridCommand.instants(each).stream())
                .filter(verdict -> waitsFor(verdict, "schedule"))
                .map(verdict -> Fields.text(verdict, "day"))
                .collect(Collectors.toSet());
        List<String> open = jobs.stream()
                .flatMap(each -> ChainGridCommand.instants(each).stream()
                        .filter(verdict -> isOpen(verdict, notDue))
                        .map(verdict -> describe(Fields.text(each, "name"), verdict)))
                .toList();
        open.forEach(line -> out().println(surroundings().terminal().red("not done: " + Safe.text(line))));
        if (open.isEmpty()) {
            long left = jobs.stream()
                    .flatMap(each -> ChainGridCommand.instants(each).stream())
                    .filter(verdict -> Set.of("unknown", "cancelled").contains(Fields.text(verdict, "state")))
                    .count();
            out().println(
                            left == 0
                                    ? "nothing is left to repair"
                                    : "not repaired, since unknown or cancelled: " + left + "; see --include");
        }
        return open.isEmpty() ? OK : FAILED;
    }

    /** @param notDue the days on which a first job is yet to be due, so that its followers wait as they should */
    private boolean isOpen(Map<String, Object> verdict, Set<String> notDue) {
        String state = Fields.text(verdict, "state");
        if (state.equals("waiting")) {
            return !waitsFor(verdict, "schedule")
                    && !(waitsFor(verdict, "parents") && notDue.contains(Fields.text(verdict, "day")));
        }
        return state.equals("running") || BROKEN.contains(state) || include.contains(state);
    }

    private static boolean waitsFor(Map<String, Object> verdict, String reason) {
        return Fields.text(verdict, "state").equals("waiting")
                && Fields.text(verdict, "reason").equals(reason);
    }
}
