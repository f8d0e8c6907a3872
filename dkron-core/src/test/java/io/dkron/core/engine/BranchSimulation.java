package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.BranchModel.Edge;
import io.dkron.core.engine.BranchModel.State;
import io.dkron.core.engine.BranchModel.Step;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.RepairPlanner;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a random daily pipeline with branches, tolerated failures and deadlines, through edits, failovers, reruns, resumes,
 * backfills and repairs. Each start, each stop and each verdict must be that of the {@link BranchModel}.
 */
final class BranchSimulation {
    private static final String ROOT = "a";
    private static final List<Set<String>> CONDITIONS =
            List.of(Set.of(), Set.of(), Set.of(), Set.of("all"), Set.of("new"), Set.of("all", "new"));

    /** To show that the seeds reach all ends. */
    final Set<State> seen = EnumSet.noneOf(State.class);

    private final Random random;
    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final Map<String, Step> steps = new LinkedHashMap<>();
    private final Map<Integer, BranchModel> days = new TreeMap<>();
    private final Map<Integer, String> chainRuns = new HashMap<>(); // the newest of each day, while it is kept
    private final List<RunOrder> running = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Map<Integer, Set<String>> editedSince = new HashMap<>();
    private final boolean dry;
    private boolean healthy;

    BranchSimulation(long seed) {
        random = new Random(seed * 7919);
        dry = random.nextBoolean();
        bench.recordsSaves = true;
    }

    /** It ends early in a state that {@link BranchTest} covers instead. */
    enum End {
        COMPLETE,
        EDITED_MEANWHILE
    }

    End run() {
        try {
            runDays();
            return End.COMPLETE;
        } catch (BeyondModelException e) {
            return e.end;
        }
    }

    private static final class BeyondModelException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final End end;

        BeyondModelException(End end) {
            this.end = end;
        }
    }

    private void runDays() {
        definePipeline();
        for (int day = 2; day <= 6; day++) {
            days.put(day, new BranchModel(steps, dry));
            bench.pass(Duration.between(bench.now, march(day, 2)));
            follow(day, "firing", List.of(ROOT), true);
            for (int i = 0; i < 3; i++) {
                operate(2 + random.nextInt(day - 1));
            }
        }
        healthy = true;
        for (int day : days.keySet()) {
            repair(day);
            for (int i = 0;
                    i < steps.size() && !days.get(day).jobs(State::hasFailed).isEmpty();
                    i++) {
                assertThat(withoutMissingKeys(day, days.get(day).jobs(State::hasFailed)))
                        .as(this::history)
                        .isEmpty();
                rerun(day);
            }
            assertThat(days.get(day).jobs(State::isDone)).as(this::history).hasSameSizeAs(steps.keySet());
            assertThat(plan(day).starts()).as(this::history).isEmpty();
        }
    }

    private String history() {
        return String.join("\n", log);
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    // ------------------------------------------------------------------ definitions

    /** Handlers have no followers, since an earlier success of theirs stays. */
    private void definePipeline() {
        define(ROOT, List.of());
        int size = 4 + random.nextInt(4);
        for (char name = 'b'; steps.size() < size; name++) {
            List<String> earlier = List.copyOf(steps.keySet());
            List<String> parents = random.ints(1 + random.nextInt(2), 0, earlier.size())
                    .distinct()
                    .mapToObj(earlier::get)
                    .toList();
            define(
                    String.valueOf(name),
                    parents.stream()
                            .map(parent -> new Edge(
                                    parent, "success", any(CONDITIONS), parents.size() > 1 && random.nextInt(4) > 0))
                            .toList());
        }
        List<String> regular = List.copyOf(steps.keySet());
        for (String on : List.of("failure", "exit:3", "always")) {
            define("on-" + on.replace(":", ""), List.of(new Edge(any(regular), on, Set.of(), false)));
        }
    }

    private void define(String job, List<Edge> edges) {
        Optional<Boolean> onlyDry =
                Optional.of(random.nextBoolean()).filter(any -> !edges.isEmpty() && random.nextInt(6) == 0);
        Optional<Duration> timeout =
                Optional.of(Duration.ofSeconds(10 + random.nextInt(70))).filter(any -> random.nextInt(3) == 0);
        days.keySet()
                .forEach(day ->
                        editedSince.computeIfAbsent(day, any -> new HashSet<>()).add(job));
        // An optional without effect would be refused.
        List<Edge> valid = edges.stream()
                .map(edge -> new Edge(
                        edge.parent(),
                        edge.on(),
                        edge.modes(),
                        edge.optional() && edges.size() > 1 && isConditional(edge.parent())))
                .toList();
        steps.put(job, new Step(valid, onlyDry, random.nextInt(4) == 0, timeout));
        save(job);
    }

    private boolean isConditional(String job) {
        Step step = steps.get(job);
        return step.onlyDry().isPresent()
                || step.edges().stream().anyMatch(edge -> !edge.modes().isEmpty() || isConditional(edge.parent()));
    }

    private void save(String job) {
        Step step = steps.get(job);
        List<String> fields = new ArrayList<>(List.of("'allow_failure':" + step.allowFailure()));
        if (job.equals(ROOT)) {
            fields.add(PipelineBench.daily(2) + ",'params':{'dry':{'type':'boolean','default':" + dry + "}}");
        } else {
            fields.add("'params':{'dry':{'type':'boolean','inherit':true}}");
            fields.add(step.edges().stream()
                    .map(BranchSimulation::json)
                    .collect(Collectors.joining(",", "'needs':[", "]")));
        }
        step.onlyDry().ifPresent(value -> fields.add("'when':{'dry':" + value + "}"));
        step.timeout().ifPresent(limit -> fields.add("'chain_timeout':'" + limit.toSeconds() + "s'"));
        log.add("save " + job + " " + step);
        pipeline.days.runs.save(job, fields.toArray(String[]::new));
    }

    private static String json(Edge edge) {
        String when = edge.modes().isEmpty() ? "" : ",'when':{'mode':['" + String.join("','", edge.modes()) + "']}";
        return "{'job':'" + edge.parent() + "','on':'" + edge.on() + "','optional':" + edge.optional() + when + "}";
    }

    private void edit() {
        String job = any(List.copyOf(steps.keySet()));
        define(
                job,
                steps.get(job).edges().stream()
                        .map(edge -> edge.on().equals("success")
                                ? new Edge(
                                        edge.parent(),
                                        edge.on(),
                                        any(CONDITIONS),
                                        edge.optional() || random.nextInt(4) == 0)
                                : edge)
                        .toList());
    }

    // ------------------------------------------------------------------ requests

    private void operate(int day) {
        BranchModel model = days.get(day);
        Optional<ChainRun> chain = pipeline.chains.all().stream()
                .filter(run -> run.id().equals(chainRuns.get(day)))
                .findFirst();
        List<String> failed = model.jobs(State::hasFailed);
        switch (random.nextInt(9)) {
            case 0 -> rerun(day);
            case 1 -> {
                pipeline.backfill(ROOT, day, day, "'chain':true");
                follow(day, "backfill", List.of(ROOT), false);
            }
            case 2, 3 -> chain.filter(any -> !failed.isEmpty()).ifPresent(run -> resume(day, run, failed));
            case 4 ->
                chain.ifPresent(run -> {
                    String from = any(model.jobs(state -> state.goesOn() || state.hasFailed()));
                    resume(day, run, List.of(from), from);
                });
            case 5 -> rerunAloneAndRepair(day);
            case 6 -> {
                edit();
                compare();
            }
            case 7 -> {
                if (days.values().stream()
                        .allMatch(each -> each.jobs(State.MISSING_KEY::equals).isEmpty())) {
                    log.add("chain runs expire");
                    new StoreEditor(bench).expireChainRuns();
                    compare();
                }
                repair(day);
            }
            default -> repair(day);
        }
    }

    private void rerun(int day) {
        pipeline.request(ROOT, RunInput.NONE.withAt(march(day, 2)));
        follow(day, "rerun", List.of(ROOT), true);
    }

    private void resume(int day, ChainRun run, List<String> jobs, String... from) {
        assertThat(pipeline.resume(run, from)).as(this::history).isInstanceOf(Outcome.Done.class);
        follow(day, "resume " + List.of(from), jobs, run.backfill().isEmpty());
    }

    private RepairPlan plan(int day) {
        VerdictReader reader = pipeline.reader.verdicts().reader();
        Map<Job, List<WorkUnit>> selected = new LinkedHashMap<>();
        steps.keySet().stream()
                .map(bench::job)
                .forEach(job -> selected.put(job, reader.units(job, march(day, 0), march(day, 23), 9)));
        return new RepairPlanner(reader, Caller.SYSTEM, Set.of(), Set.of(), job -> false).plan(selected);
    }

    private void repair(int day) {
        repair(day, days.get(day).jobs(State::hasFailed));
    }

    private void repair(int day, List<String> undone) {
        RepairPlan plan = plan(day);
        log.add("plan " + plan.startedJobs() + " leaves "
                + plan.left().stream()
                        .map(left -> left.verdict().job() + ": " + left.why())
                        .toList());
        if (!plan.changed().isEmpty()) {
            assertThat(editedAndNowLeftOut(day)).as(this::history).isNotEmpty();
            rerun(day); // as a person would, for a new result
            return;
        }
        pipeline.commands(plan).forEach(Runnable::run);
        plan.resumes().forEach(resume -> chainRuns.put(day, resume.chain().run().id()));
        follow(day, "repair", plan.startedJobs().isEmpty() ? withoutMissingKeys(day, undone) : undone, false);
    }

    /** The edited steps that no longer take the value of their parent or of the parameter, or that now need an untaken branch. */
    private List<String> editedAndNowLeftOut(int day) {
        BranchModel model = days.get(day);
        return editedSince.getOrDefault(day, Set.of()).stream()
                .filter(job -> steps.get(job).onlyDry().equals(Optional.of(!dry))
                        || steps.get(job).edges().stream()
                                .anyMatch(edge -> !edge.optional() && model.state(edge.parent()) == State.NOT_NEEDED)
                        || steps.get(job).edges().stream()
                                .anyMatch(edge -> !edge.modes().isEmpty()
                                        && model.cells
                                                .get(edge.parent())
                                                .mode()
                                                .filter(mode -> !edge.modes().contains(mode))
                                                .isPresent()))
                .toList();
    }

    /** A repair leaves a step while its key is missing, and so all below it. */
    private List<String> withoutMissingKeys(int day, List<String> undone) {
        BranchModel model = days.get(day);
        List<String> left = new ArrayList<>();
        steps.forEach((job, step) -> {
            boolean lacksKey = model.state(job) == State.MISSING_KEY
                    && step.edges().stream()
                            .anyMatch(edge -> !edge.modes().isEmpty()
                                    && model.state(edge.parent()).goesOn()
                                    && model.cells.get(edge.parent()).mode().isEmpty());
            if (lacksKey || step.edges().stream().anyMatch(edge -> left.contains(edge.parent()))) {
                left.add(job);
            }
        });
        return undone.stream().filter(job -> !left.contains(job)).toList();
    }

    /** The new result outdates the steps that used the old one, or that it had left out. */
    private void rerunAloneAndRepair(int day) {
        BranchModel model = days.get(day);
        if (model.state(ROOT) != State.SUCCESS || model.jobs(State::isDone).size() < steps.size()) {
            return;
        }
        Optional<String> mode = Optional.of(any(List.of("all", "new", "none")));
        log.add("day " + day + ": alone with " + mode);

        pipeline.request(ROOT, RunInput.NONE.withAt(march(day, 2)).withAlone(true));
        bench.pass(Duration.ofSeconds(1));
        pipeline.chains.report(bench.orders.remove(0), 0, Map.of("mode", mode.get()));
        bench.pass(Duration.ofSeconds(1));
        model.cells.put(ROOT, new BranchModel.Cell(State.SUCCESS, 0, mode, ""));
        repair(
                day,
                steps.keySet().stream()
                        .filter(job -> model.cells.get(job).chosenBy().equals(ROOT)
                                || ((model.state(job).goesOn() || model.isEnabledByEdit(job))
                                        && steps.get(job).edges().stream()
                                                .anyMatch(edge -> edge.parent().equals(ROOT)
                                                        && Set.of("success", "always")
                                                                .contains(edge.on()))))
                        .toList());
    }

    // ------------------------------------------------------------------ processes

    private void follow(int day, String request, List<String> restarted, boolean timed) {
        log.add("day " + day + ": " + request + " of " + restarted + " at " + bench.now);
        BranchModel model = days.get(day);

        model.restart(restarted, timed, bench.now);
        takeOrders(day);
        while (!running.isEmpty()) {
            if (!healthy && random.nextInt(12) == 0) {
                edit();
            } else if (random.nextInt(12) == 0) {
                log.add("failover");
                pipeline.days.runs.restart();
            }
            bench.pass(Duration.ofSeconds(1 + random.nextInt(healthy ? 1 : 30)));
            for (RunOrder order : running) {
                Instant deadline = model.deadlines.getOrDefault(order.job().value(), Instant.MAX);
                assertThat(isStopped(order))
                        .as(() -> history() + "\nstop of " + order.job())
                        .isEqualTo(!bench.now.isBefore(deadline));
            }
            end(running.remove(random.nextInt(running.size())), model);
            takeOrders(day);
        }
        model.cells.values().forEach(cell -> seen.add(cell.state()));
        List<String> edited = pipeline.chains.all().stream()
                .flatMap(run -> pipeline.chains.stored.records(run).steps().stream())
                .filter(step -> step.reason().code().equals("edited"))
                .map(step -> step.job().value())
                .toList();
        if (!edited.isEmpty()) {
            assertThat(edited).as(this::history).allMatch(model::isTakenByEdit);
            throw new BeyondModelException(End.EDITED_MEANWHILE);
        }
        bench.pass(Duration.ofSeconds(1));
        compare();
    }

    private boolean isStopped(RunOrder order) {
        return bench.all(Effect.Cancel.class).stream()
                .anyMatch(cancel -> cancel.keys().contains(order.key()));
    }

    private void end(RunOrder order, BranchModel model) {
        boolean obeys = isStopped(order) && random.nextInt(3) > 0;
        int exitCode = obeys ? -1 : healthy ? 0 : any(List.of(0, 0, 0, 0, 0, 0, 1, 3));
        Optional<String> mode = Optional.of(any(List.of("all", "new", "none")))
                .filter(any -> !obeys && (healthy || random.nextInt(8) > 0));
        log.add("  " + order.job() + " exits " + exitCode + " with " + mode + " at " + bench.now);
        if (obeys) {
            bench.finish(order, ExecutionState.CANCELLED);
        } else {
            pipeline.chains.report(
                    order, exitCode, mode.map(value -> Map.of("mode", value)).orElse(Map.of()));
        }
        model.ended(order.job().value(), exitCode, mode, bench.now);
    }

    private void takeOrders(int day) {
        BranchModel model = days.get(day);

        assertThat(bench.orders.stream()
                        .map(order -> order.job().value())
                        .sorted()
                        .toList())
                .as(() -> history() + "\nstarts with " + model.cells)
                .isEqualTo(model.takeStarts());
        for (RunOrder order : bench.orders) {
            Map<String, String> variables = order.variables().environment();
            assertThat(variables)
                    .as(this::history)
                    .containsEntry("DKRON_SCHEDULED_AT", march(day, 2).toString())
                    .containsEntry(
                            "DKRON_PREVIOUS_SCHEDULED_AT", march(day - 1, 2).toString());
            model.parentStates(order.job().value()).forEach((parent, state) -> {
                String name = parent.toUpperCase(Locale.ROOT);
                // A resume takes over a success that is still valid, also of a step that its chain run has not reached.
                if (model.state(parent) == State.NOT_REACHED
                        && model.everRan.contains(parent)
                        && Set.of("success", "tolerated").contains(variables.get("DKRON_PARENT_" + name))) {
                    assertThat(pipeline.verdict(parent, day).state())
                            .as(this::history)
                            .isEqualTo(VerdictState.SUCCESS);
                    return;
                }
                assertThat(variables.get("DKRON_PARENT_" + name))
                        .as(() -> history() + "\n" + name + " for " + order.job())
                        .isEqualTo(state);
                assertThat(variables.get("DKRON_FROM_" + name + "_MODE"))
                        .as(this::history)
                        .isEqualTo(model.cells.get(parent).mode().orElse(null));
            });
            chainRuns.put(day, variables.get("DKRON_CHAIN_RUN"));
        }
        running.addAll(bench.orders);
        bench.orders.clear();
    }

    // ------------------------------------------------------------------ verdicts

    private void compare() {
        VerdictReader reader = pipeline.reader.verdicts().reader();
        days.forEach((day, model) -> steps.keySet().forEach(job -> {
            Verdict verdict = reader.of(bench.job(job), march(day, 12));
            String read = verdict.reason().equals("tolerated")
                    ? "tolerated"
                    : verdict.state().text();
            assertThat(read)
                    .as(() -> history() + "\n" + job + " on day " + day + " with " + model.cells)
                    .isIn(allowed(model, job));
        }));
    }

    /** What a step without a present run has done before still shows, unless its branch is untaken. */
    private Set<String> allowed(BranchModel model, String job) {
        State state = model.state(job);
        boolean isHandler = job.startsWith("on-");
        if (state == State.NOT_REACHED) {
            // If the earlier runs of its unreached parents show, an untaken one alone decides.
            List<Edge> edges = steps.get(job).edges();
            boolean untaken =
                    edges.stream().anyMatch(edge -> !edge.optional() && model.state(edge.parent()) == State.NOT_NEEDED)
                            && edges.stream()
                                    .map(Edge::parent)
                                    .allMatch(parent -> model.state(parent).isDone() || model.everRan.contains(parent));
            return model.everRan.contains(job)
                    ? Set.of("not_reached", "not_needed", "stale", "success", "tolerated", "failed")
                    : isHandler || untaken ? Set.of("not_needed", "not_reached") : Set.of("not_reached");
        }
        if (job.equals("on-always")
                && state.goesOn()
                && steps.get(job).edges().stream()
                        .map(Edge::parent)
                        .allMatch(
                                parent -> model.state(parent) == State.NOT_REACHED && model.everRan.contains(parent))) {
            return Set.of(state.text(), "stale"); // as its parent is
        }
        return state == State.NOT_NEEDED && isHandler && model.everRan.contains(job)
                ? Set.of("not_needed", "success", "tolerated")
                : Set.of(state.text());
    }
}
