package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.execution.CompositeRun;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job logs}. */
@Command(
        name = "logs",
        description = {
            "Print the output of a job's last run, or of one execution.",
            "With -f it continues until the run has ended on every node, and exits with 1 if the run failed."
        })
final class JobLogsCommand extends ApiCommand {
    @Parameters(index = "0", paramLabel = "<job>")
    private String name;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "<execution>",
            description = "id of an execution or run group, see dkron job history (default: the newest group)")
    private Optional<String> execution = Optional.empty();

    @Option(
            names = {"-f", "--follow"},
            description = "print new output until the run has ended")
    private boolean follow;

    @Option(names = "--node", paramLabel = "<name>", description = "only output from this node")
    private Optional<String> node = Optional.empty();

    @Option(
            names = {"-n", "--tail"},
            paramLabel = "<lines>",
            description = "only the last lines of each execution; -f goes on from there")
    private Optional<Integer> tail = Optional.empty();

    JobLogsCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (tail.orElse(0) < 0) {
            throw wrong("--tail: must be 0 or more");
        }
        Runs runs = new Runs(api, name);
        Optional<String> single = execution.filter(id -> !isGroup(id));
        if (single.isPresent()) {
            Map<String, Object> run = runs.execution(single.get());
            noteWait(run);
            return follow
                    ? new LogFollower(api, name, this::bytes, this::note).execution(single.get(), tail)
                    : print(api, List.of(run));
        }
        // Asked first, so that a run which leaves the queue meanwhile is not missed.
        Optional<String> queued = follow && execution.isEmpty() ? runs.lastQueuedManual() : Optional.empty();
        List<Map<String, Object>> found = group(api, runs);
        if (queued.isPresent() && found.stream().noneMatch(Runs::underWay)) {
            return new QueuedRunFollower(name, runs, surroundings(), this::note, this::failed)
                    .awaitStart(queued.get(), Optional.empty())
                    .map(group -> new LogFollower(api, name, this::bytes, this::note).group(group, node, tail))
                    .orElse(FAILED);
        }
        if (found.isEmpty()) {
            failed(nothing(api));
            return FAILED;
        }
        found.forEach(this::noteWait);
        String group = Fields.number(found.get(0), "group");
        return follow
                ? new LogFollower(api, name, this::bytes, this::note).group(group, node, tail)
                : print(api, found);
    }

    private void noteWait(Map<String, Object> run) {
        if (Runs.waitsForWorker(run)) {
            note(Safe.text(Runs.node(run)) + ": waits for a worker");
        } else if (Runs.node(run).equals(CompositeRun.ITEMS.node())) {
            note(Safe.text(
                    "its items have the output; see: dkron chain items " + Fields.text(run, "chain_run") + " " + name));
        } else if (Runs.node(run).equals(CompositeRun.STEPS.node())) {
            note(Safe.text("its steps have the output; see: dkron chain get " + Fields.text(run, "chain_run")));
        }
    }

    private static boolean isGroup(String id) {
        return id.matches("\\d+");
    }

    private List<Map<String, Object>> group(ApiClient api, Runs runs) {
        // For an unknown job, this request fails with the API's message.
        List<Map<String, Object>> newest = api.ask(Call.get(Call.job(name, "/executions?_end=1&output_size_limit=0")))
                .objects();
        Optional<String> group = execution.or(() -> newest.stream()
                .findFirst()
                .map(run -> run.containsKey("item") ? Fields.text(run, "item_of") : Fields.number(run, "group")));
        return group.flatMap(runs::ofGroup).orElse(List.of()).stream()
                .filter(run ->
                        node.filter(wanted -> !wanted.equals(Runs.node(run))).isEmpty())
                .toList();
    }

    private String nothing(ApiClient api) {
        if (execution.isEmpty()
                && new Runs(api, name).newest().orElse(List.of()).isEmpty()) {
            return noRun(api);
        }
        String where = node.map(each -> " on node " + each).orElse("");
        return execution
                .map(group -> name + " has no execution" + where + " in group " + group)
                .orElseGet(() -> name + " did not run" + where);
    }

    private String noRun(ApiClient api) {
        Map<String, Object> job = api.ask(Call.get(Call.job(name, "?explain"))).object();
        String held = JobText.held(Fields.object(job, "situation"));
        if (!held.isEmpty()) {
            return name + " has no output. " + held;
        }
        return Fields.text(job, "status").isEmpty() ? name + " has not run yet" : "no run of " + name + " is kept";
    }

    private int print(ApiClient api, List<Map<String, Object>> executions) {
        boolean first = true;
        for (Map<String, Object> run : executions) {
            if (executions.size() > 1) {
                out().println((first ? "" : System.lineSeparator()) + "==> " + Safe.text(Runs.node(run)) + ", attempt "
                        + Fields.number(run, "attempt") + ", " + Runs.state(run, when()) + " <==");
            }
            first = false;
            print(api, run);
        }
        return OK;
    }

    private void print(ApiClient api, Map<String, Object> run) {
        OutputPart output = OutputPart.read(api, name, Runs.id(run), tail);
        if (output.lost() > 0) {
            note("the first " + output.lost() + " bytes are no longer kept");
        }
        bytes(output.bytes());
        boolean open = output.bytes().length > 0 && output.bytes()[output.bytes().length - 1] != '\n';
        if (open && surroundings().terminal().person()) {
            bytes(System.lineSeparator().getBytes(StandardCharsets.UTF_8));
        }
        Runs.outputHint(run).ifPresent(this::note);
    }

    private void note(String text) {
        err().println("dkron: " + text);
        err().flush();
    }
}
