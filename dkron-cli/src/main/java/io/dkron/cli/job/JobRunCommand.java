package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.json.Json;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job run}. */
@Command(
        name = "run",
        description = {
            "Run a job or a pipeline now, and wait until it has ended on every node.",
            "Exits with 0 if it succeeded on all nodes, with 1 otherwise.",
            "For a pipeline or one of its steps, it waits for the chain run, and exits with 0 only if that succeeds."
        })
final class JobRunCommand extends ApiCommand {
    @Parameters(paramLabel = "<job>")
    private String name;

    @Option(
            names = "--wait",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "wait for the end of the run (default); --no-wait returns once the run is recorded")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "<duration>",
            description = "maximum wait, such as 5m; the run itself continues")
    private Optional<String> timeout = Optional.empty();

    @Option(names = "--force", description = "start beside earlier runs of the job, whatever its overlap says")
    private boolean force;

    @Option(names = "--queue", description = "wait for earlier runs even with overlap: skip or concurrency: forbid")
    private boolean inTurn;

    @Option(
            names = "--chain",
            description = "wait for all jobs that follow too; exit with 0 if none fails or is skipped")
    private boolean chain;

    @Mixin
    private RunOptions options;

    JobRunCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Optional<Duration> longest = timeout.map(this::duration);
        Map<String, Object> body = options.body(this::wrong);
        if (chain && (options.alone() || !wait)) {
            throw wrong("--chain: cannot be combined with --alone or --no-wait");
        }
        if (force && inTurn) {
            throw wrong("--force: cannot be combined with --queue");
        }
        String path = Call.job(name, "/run" + (force ? "?force" : "") + (inTurn ? "?queue" : ""));
        Call call = body.isEmpty() ? Call.post(path) : Call.post(path, Json.write(body));
        Answer answer = api.ask(call.with("Prefer", "respond-async"));
        answer.warnings().forEach(warning -> err().println("warning: " + Safe.text(warning)));
        String group = answer.header("Dkron-Execution-Group").orElse("");
        Map<String, Object> job = answer.body().length > 0 ? answer.object() : Map.of();
        boolean isPipeline = SafeDefaults.isHead(job);
        if (isPipeline) {
            name = Fields.text(job, "name"); // its only first step stands for it
        }
        Optional<String> queued = answer.header("Dkron-Queue-Id").filter(id -> group.isEmpty());
        if (!wait) {
            out().println(Safe.text(name + queued.map(id -> " queued, id " + id).orElse(" started, group " + group)));
            return OK;
        }
        boolean ephemeral = Fields.flag(job, "ephemeral");
        Runs runs = new Runs(api, name);
        Instant from = surroundings().clock().instant();
        Optional<String> started = queued.isPresent()
                ? new QueuedRunFollower(name, runs, surroundings(), this::say, this::failed)
                        .awaitStart(queued.get(), longest)
                : Optional.of(group);
        if (started.isEmpty()) {
            return FAILED;
        }
        if (isPipeline && chainRunOf(runs, started.get()).isPresent()) {
            return followChain(api, runs, started.get(), longest.map(from::plus));
        }
        int exit = follow(runs, started.get(), from, longest, ephemeral);
        boolean hasFollowers = (chain || (isStep(job) && !options.alone()))
                && api.find(Call.get(Call.job(name, "")))
                        .filter(found -> !Fields.strings(found.object(), "dependent_jobs")
                                .isEmpty())
                        .isPresent();
        return hasFollowers ? followChain(api, runs, started.get(), longest.map(from::plus)) : exit;
    }

    /** A step is judged by its chain run, like its head. Its own success could hide that a join below it was left out. */
    private boolean isStep(Map<String, Object> job) {
        String pipeline = Fields.texts(job, "metadata").get(PipelineHead.KEY);
        return pipeline != null && PipelineHead.isStepName(name, pipeline);
    }

    private void say(String line) {
        out().println(line);
        out().flush();
    }

    private static Optional<String> chainRunOf(Runs runs, String group) {
        return runs.ofGroup(group).orElse(List.of()).stream()
                .map(run -> Fields.text(run, "chain_run"))
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    private int followChain(ApiClient api, Runs runs, String group, Optional<Instant> deadline) {
        Optional<String> id = chainRunOf(runs, group);
        if (id.isEmpty()) {
            failed("run group " + group + " has no chain run: the job was changed");
            return FAILED;
        }
        String state = new ChainRunFollower(api, surroundings(), out()).follow(id.get(), deadline);
        return state.equals("success") ? OK : FAILED;
    }

    private Duration duration(String text) {
        return GoDuration.parse(text, reason -> {
                    throw wrong("--timeout: " + reason);
                })
                .filter(time -> !time.isNegative())
                .orElseThrow(() -> wrong("--timeout: must not be negative"));
    }

    private int follow(Runs runs, String group, Instant from, Optional<Duration> longest, boolean ephemeral) {
        Set<String> reported = new HashSet<>();
        Set<String> unclaimed = new HashSet<>();
        Duration pause = PollInterval.FIRST;
        while (true) {
            boolean ended = runs.ended(group);
            Optional<List<Map<String, Object>>> found = runs.ofGroup(group);
            if (found.isEmpty()) {
                return gone(ephemeral);
            }
            found.get().stream()
                    .filter(run -> !Runs.underWay(run) && reported.add(Runs.id(run)))
                    .forEach(this::report);
            if (pause.compareTo(PollInterval.LONGEST) >= 0) { // not earlier, since every such run waits for a moment
                found.get().stream()
                        .filter(run -> Runs.waitsForWorker(run) && unclaimed.add(Runs.id(run)))
                        .forEach(run -> out().println(Safe.text(Runs.node(run)) + ": waits for a worker"));
                out().flush();
            }
            if (ended) {
                RunText.total(found.get()).map(Safe::text).ifPresent(this::say);
                return runs.succeeded(group, found.get()) ? OK : FAILED;
            }
            Duration waited = Duration.between(from, surroundings().clock().instant());
            if (longest.filter(most -> waited.compareTo(most) >= 0).isPresent()) {
                failed(name + " still runs after " + When.took(waited) + "; run group " + group + " continues");
                return FAILED;
            }
            surroundings().pause().sleep(pause);
            pause = PollInterval.after(pause);
        }
    }

    private int gone(boolean ephemeral) {
        if (ephemeral) {
            out().println(Safe.text(name) + " succeeded and was deleted, since it is ephemeral");
            return OK;
        }
        failed("job " + name + " was deleted while it ran");
        return FAILED;
    }

    private void report(Map<String, Object> run) {
        if (Runs.isLeftOut(run)) {
            out().println(surroundings().terminal().red(Safe.text(Runs.node(run)) + ": not started"));
            return;
        }
        String attempt = Fields.number(run, "attempt");
        String line = Safe.text(Runs.node(run)) + ": " + Runs.state(run, when())
                + (attempt.equals("1") ? "" : " in attempt " + attempt) + ", "
                + Runs.took(run, surroundings().clock().instant());
        boolean success = Fields.flag(run, "success");
        out().println(
                        success
                                ? surroundings().terminal().green(line)
                                : surroundings().terminal().red(line));
        Fields.texts(run, "result").forEach((key, value) -> out().println("  " + Safe.text(key + "=" + value)));
        Fields.strings(run, "processor_errors").stream()
                .filter(warning -> warning.startsWith("result: "))
                .forEach(warning -> out().println("  " + Safe.text(warning)));
        if (!success) {
            out().println("  see: dkron job logs " + Safe.text(name) + " " + Runs.id(run));
        }
    }
}
