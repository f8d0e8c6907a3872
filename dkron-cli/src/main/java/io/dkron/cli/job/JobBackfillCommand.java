package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job backfill}. */
@Command(
        name = "backfill",
        description = {
            "Run a job once for each instant that its schedule had in a past time, and show the progress.",
            "Without --from and --to, list the job's backfills. Exits with 0 if all runs succeeded, with 1 otherwise."
        })
final class JobBackfillCommand extends ApiCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int BAR_WIDTH = 30;
    private static final int MAX_CHAIN_RUNS = 100; // the most that the API lists

    @Parameters(paramLabel = "<job>")
    private String name;

    @Option(names = "--from", paramLabel = "<time>", description = "a date in the job's zone, or an RFC 3339 time")
    private Optional<String> from = Optional.empty();

    @Option(names = "--to", paramLabel = "<time>", description = "likewise; that day or time is included")
    private Optional<String> to = Optional.empty();

    @Option(names = "--parallel", paramLabel = "<n>", description = "how many instants run at once (default: 1)")
    private Optional<Integer> parallel = Optional.empty();

    @Option(
            names = "--only",
            paramLabel = "missed|failed",
            description = "only instants that were missed and not made up for, or failed in earlier backfills")
    private String only = "";

    @Option(names = "--chain", description = "run the job's followers too (default)")
    private boolean chain;

    @Option(names = "--alone", description = "run only this job, without its followers")
    private boolean alone;

    @Option(
            names = {"-p", "--param"},
            paramLabel = "<name=value>",
            description = "a parameter for all runs; repeatable")
    private Map<String, String> params = new LinkedHashMap<>();

    @Option(names = "--dry-run", description = "list the instants, and run nothing")
    private boolean dryRun;

    @Option(
            names = "--wait",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "wait for the end (default); the backfill goes on without this command")
    private boolean wait;

    @Option(names = "--stop", paramLabel = "<id>", description = "stop this backfill; runs that have started finish")
    private Optional<String> stop = Optional.empty();

    @Option(
            names = "--retry",
            paramLabel = "<id>",
            description = "repeat the failed instants of this backfill, with its options")
    private Optional<String> retry = Optional.empty();

    @Option(
            names = "--continue",
            paramLabel = "<id>",
            description = "run the instants that this stopped backfill has not started")
    private Optional<String> stopped = Optional.empty();

    JobBackfillCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (from.isPresent() != to.isPresent()) {
            throw wrong("give both --from and --to");
        }
        if (chain && alone) {
            throw wrong("give --chain or --alone, not both");
        }
        if (stop.isPresent() && (from.isPresent() || dryRun || retry.isPresent() || stopped.isPresent())) {
            throw wrong("--stop takes no other option");
        }
        boolean hasOptions =
                from.isPresent() || parallel.isPresent() || !only.isEmpty() || chain || alone || !params.isEmpty();
        if ((retry.isPresent() && hasOptions) || (stopped.isPresent() && (hasOptions || retry.isPresent()))) {
            throw wrong((stopped.isPresent() ? "--continue" : "--retry")
                    + " uses the options of that backfill; it takes only --dry-run and --no-wait");
        }
        if (stop.isPresent()) {
            out().println(summary(api.ask(Call.delete(path(stop.get()))).object()));
            return OK;
        }
        if (from.isEmpty() && retry.isEmpty() && stopped.isEmpty()) {
            api.ask(Call.get(Call.job(name, "/backfills"))).objects().forEach(each -> out().println(summary(each)));
            return OK;
        }
        Map<String, Object> answer =
                api.ask(start(api, dryRun ? "?dry_run" : "")).object();
        Fields.strings(answer, "warnings").forEach(warning -> err().println("warning: " + Safe.text(warning)));
        if (dryRun) {
            Fields.strings(answer, "instants").forEach(at -> out().println(Safe.text(at)));
            return OK;
        }
        out().println(summary(answer));
        return wait ? follow(api, answer) : OK;
    }

    private Call start(ApiClient api, String query) {
        if (stopped.isPresent()) {
            return Call.post(path(stopped.get()) + "/continue" + query);
        }
        return Call.post(
                Call.job(name, "/backfills" + query),
                Json.write(retry.isPresent() ? retryRequest(api, retry.get()) : request()));
    }

    private Map<String, Object> request() {
        Map<String, Object> request = new LinkedHashMap<>(Map.of(
                "from",
                from.orElseThrow(),
                "to",
                to.orElseThrow(),
                "parallel",
                parallel.orElse(1),
                "only",
                only,
                "params",
                params));
        if (chain || alone) {
            request.put("chain", chain);
        }
        return request;
    }

    private Map<String, Object> retryRequest(ApiClient api, String id) {
        Map<String, Object> request =
                new LinkedHashMap<>(api.ask(Call.get(path(id))).object());
        request.keySet().retainAll(Set.of("from", "to", "parallel", "chain", "params"));
        request.put("only", "failed");
        return request;
    }

    private int follow(ApiClient api, Map<String, Object> created) {
        Map<String, Object> backfill = created;
        String shown = bar(created);
        boolean terminal = surroundings().terminal().person();
        while (Set.of("running", "stopping").contains(Fields.text(backfill, "state"))) {
            surroundings().pause().sleep(POLL_INTERVAL);
            backfill = api.ask(Call.get(path(Fields.text(created, "id")))).object();
            if (terminal || !bar(backfill).equals(shown)) {
                String line = bar(backfill);
                String padding = " ".repeat(Math.max(0, shown.length() - line.length())); // erases a wait that ended
                out().print(terminal ? "\r" + line + padding : line + "\n");
                shown = line;
                out().flush();
            }
        }
        List<Map<String, Object>> runs = chainRuns(api, backfill);
        String omitted =
                omitted(runs, backfill, !Fields.list(created, "warnings").isEmpty());
        if (backfill != created || !omitted.isEmpty()) {
            out().println((terminal ? "\n" : "") + summary(backfill) + omitted);
        }
        List<String> failed = new ArrayList<>(Fields.strings(backfill, "failed"));
        runs.stream()
                .filter(OmittedSteps::lacksOnlyJoins)
                .map(run -> Fields.text(run, "at"))
                .filter(Fields.strings(backfill, "made_up")::contains) // the join has run since, or was not needed
                .forEach(failed::remove);
        failed.forEach(at -> out().println(surroundings().terminal().red("failed: " + Safe.text(at))));
        if (!failed.isEmpty()) {
            out().println(Safe.text(
                    "  repeat with: dkron job backfill " + name + " --retry " + Fields.text(backfill, "id")));
        }
        if (!failed.isEmpty()
                && Fields.flag(backfill, "chain")
                && Fields.object(backfill, "params").isEmpty()) { // a retry cannot repair the other parent of a join
            out().println(Safe.text("  or run only what is missing, in all branches: dkron chain repair " + name
                    + " --from " + Fields.text(backfill, "from") + " --to " + Fields.text(backfill, "to")));
        }
        boolean othersDone = reportTakenOver(backfill);
        return failed.isEmpty() && othersDone && Fields.text(backfill, "state").equals("finished") ? OK : FAILED;
    }

    /** Returns whether all instants that it left to other runs are known to be done. */
    private boolean reportTakenOver(Map<String, Object> backfill) {
        List<String> done = Fields.strings(backfill, "done_by_others");
        String count = Fields.number(backfill, "taken_over_count");
        if (count.isEmpty() || Integer.parseInt(count) == done.size()) {
            return true;
        }
        Fields.strings(backfill, "taken_over").stream()
                .filter(at -> !done.contains(at))
                .forEach(at -> out().println(
                                surroundings().terminal().red("left to another run, and not done: " + Safe.text(at))));
        out().println(Safe.text("  check with: dkron chain grid " + name + " --from " + Fields.text(backfill, "from")
                + " --to " + Fields.text(backfill, "to")));
        return false;
    }

    private List<Map<String, Object>> chainRuns(ApiClient api, Map<String, Object> backfill) {
        if (!Fields.flag(backfill, "chain")) {
            return List.of();
        }
        Call list = Call.get("/v1/chain-runs?limit=" + MAX_CHAIN_RUNS + "&job=" + Call.encoded(name));
        return api.find(list).map(Answer::objects).orElse(List.of()).stream()
                .filter(run -> Fields.text(run, "backfill").equals(Fields.text(backfill, "id")))
                .toList();
    }

    /** What its newest chain runs left out. For the older ones, only the warnings can tell. */
    private static String omitted(List<Map<String, Object>> runs, Map<String, Object> backfill, boolean warned) {
        boolean partial =
                Fields.flag(backfill, "chain") && runs.size() < Integer.parseInt(Fields.number(backfill, "succeeded"));
        return OmittedSteps.describe(runs) + (warned && partial ? "; see the warnings above" : "");
    }

    private String path(String id) {
        return Call.job(name, "/backfills/" + Call.encoded(id));
    }

    private static String bar(Map<String, Object> backfill) {
        int total = Integer.parseInt(Fields.number(backfill, "total"));
        int ended = Integer.parseInt(Fields.number(backfill, "succeeded"))
                + Fields.list(backfill, "failed").size();
        int filled = total == 0 ? BAR_WIDTH : BAR_WIDTH * ended / total;
        return "[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] " + ended + "/" + total
                + waitsFor(backfill);
    }

    private static String waitsFor(Map<String, Object> backfill) {
        String what = String.join(", ", Fields.strings(backfill, "waits_for"));
        return what.isEmpty()
                ? ""
                : "; waits for " + (what.equals("disabled") ? "the job to be enabled" : Safe.text(what));
    }

    private static String summary(Map<String, Object> backfill) {
        String reason = Fields.text(backfill, "reason");
        String takenOver = Fields.number(backfill, "taken_over_count");
        int madeUp = Fields.list(backfill, "made_up").size();
        return Safe.text("backfill " + Fields.text(backfill, "id") + " from " + Fields.text(backfill, "from") + " to "
                + Fields.text(backfill, "to")
                + ": " + Fields.text(backfill, "state") + (reason.isEmpty() ? "" : " (" + reason + ")") + ", "
                + Fields.number(backfill, "succeeded") + " of " + Fields.number(backfill, "total") + " succeeded, "
                + Fields.list(backfill, "failed").size() + " failed"
                + (madeUp == 0 ? "" : ", " + madeUp + " made up later")
                + (takenOver.isEmpty() ? "" : ", " + takenOver + " left to other runs") + waitsFor(backfill));
    }
}
