package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.march;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobName;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One day on which steps fail and the pipeline changes its shape. A user then resumes and repairs until the day is done. */
final class PipelineEditSimulation {
    private static final int DAY = 2;

    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final Random random;
    private final int otherHour;
    private final EditedPipeline model;
    private final Set<String> original;
    private final Set<String> failing = new HashSet<>();
    private final Set<String> done = new HashSet<>();

    /** The work above which a job has succeeded since. */
    private final Set<String> outdated = new HashSet<>();

    /** The result of each job whose last run succeeded. All followers that start afterwards must get it. */
    private final Map<String, String> results = new HashMap<>();

    PipelineEditSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        otherHour = seed % 2 == 0 ? 2 : 3;
        model = new EditedPipeline(random, pipeline.days.runs, otherHour);
        original = Set.copyOf(model.jobs());
    }

    String log() {
        return String.join("; ", model.log);
    }

    void run() {
        runTheDay();
        for (int i = random.nextInt(4); i > 0; i--) {
            if (random.nextInt(5) == 0) {
                failing.add(model.any(model.jobs()));
            }
            if (random.nextInt(4) == 0) {
                model.log.add("new leader");
                pipeline.days.runs.restart();
            }
            useAnyCommand();
        }
        failing.clear();
        repair();
        if (!undone().isEmpty()) {
            repair(VerdictState.NOT_NEEDED, VerdictState.UNKNOWN);
        }
        assertThat(undone()).as("work that no repair has done").isEmpty();
        pipeline.chains.all().forEach(run -> resume(run, Optional.empty()));
    }

    private void runTheDay() {
        for (int i = random.nextInt(4); i >= 0; i--) {
            failing.add(model.any(model.jobs()));
        }
        bench.pass(Duration.between(bench.now, march(DAY, 2)));
        bench.recordsSaves = true;
        int endsBeforeEdit = random.nextInt(3) == 0 ? random.nextInt(4) : Integer.MAX_VALUE;
        for (int i = 0; i < endsBeforeEdit && !bench.orders.isEmpty(); i++) {
            end(model.any(bench.orders));
        }
        if (endsBeforeEdit == Integer.MAX_VALUE) {
            finishTheDay();
        }
        for (int i = (random.nextInt(7) + 1) / 2; i > 0; i--) {
            bench.pass(Duration.ofSeconds(2));
            model.edit();
        }
        finishTheDay();
        if (random.nextInt(5) == 0) {
            model.log.add("expire");

            new StoreEditor(bench).deleteChainRuns(any -> random.nextInt(4) > 0);
        }
    }

    private void finishTheDay() {
        endAll();
        if (bench.now.isBefore(march(DAY, otherHour))) {
            bench.pass(Duration.between(bench.now, march(DAY, otherHour)));
            endAll();
        }
    }

    private void endAll() {
        while (!bench.orders.isEmpty()) {
            end(model.any(bench.orders));
        }
    }

    private void useAnyCommand() {
        List<ChainRun> runs = pipeline.chains.all();
        int choice = random.nextInt(6);
        if (runs.isEmpty() || choice == 0) {
            repair();
            return;
        }
        ChainRun run = model.any(runs);
        Optional<String> failed = pipeline.chains.stored.records(run).steps().stream()
                .filter(step -> step.state() == StepState.FAILED)
                .map(step -> step.job().value())
                .filter(job -> model.parents.containsKey(job) && !isDone(job))
                .findFirst();
        Optional<String> succeeded = Optional.of(run.root().value()).filter(root -> choice == 3 && isDone(root));
        if (choice == 1 && failed.isPresent()) {
            mark(run, failed.get());
        } else {
            resume(run, failed.filter(any -> choice == 2).or(() -> succeeded));
        }
    }

    private void mark(ChainRun run, String job) {
        model.log.add("mark " + job);
        if (pipeline.mark(run, job).done()) {
            done.add(job);
            finish(Set.of(job), false);
        }
    }

    private void resume(ChainRun run, Optional<String> from) {
        ChainRunExplainer explainer = pipeline.explainer();
        ChainRunRecords stored = pipeline.chains.stored.records(run);
        ChainRunRecords records = explainer.forResume(stored);
        Optional<JobName> start = from.map(JobName::new);
        Optional<String> refusal = explainer
                .duplicateWork(run, stored.steps())
                .filter(any -> from.isEmpty())
                .or(() -> explainer.droppedWork(records, start));
        model.log.add("resume " + run.root() + " " + run.state()
                + from.map(job -> " from " + job).orElse("")
                + refusal.map(why -> " (" + why + ")").orElse(""));
        if (refusal.isEmpty() && pipeline.resume(records, start).done()) {
            finish(from.stream().collect(Collectors.toSet()), false);
            if (model.parents.values().stream().filter(Set::isEmpty).count() == 1) {
                assertSuccessIsTrue(run.id()); // a failure below another first job belongs to that one's chain run
            }
        }
    }

    private void assertSuccessIsTrue(String id) {
        pipeline.chains.all().stream()
                .filter(run -> run.id().equals(id) && run.state() == ChainRun.State.SUCCESS)
                .flatMap(run -> pipeline.chains.stored.records(run).steps().stream())
                .map(ChainStep::job)
                .forEach(job -> assertThat(undone())
                        .as("undone in a chain run that succeeded")
                        .doesNotContain(job.value()));
    }

    private void repair(VerdictState... included) {
        RepairPlan plan = pipeline.plan(model.jobs(), DAY, DAY, Caller.SYSTEM, included);
        List<String> planned = Stream.concat(plan.starts(), plan.follows().stream())
                .map(verdict -> verdict.job().value())
                .toList();
        model.log.add("repair" + List.of(included) + planned + " left "
                + plan.left().stream()
                        .map(left -> left.verdict().job() + ": " + left.why())
                        .toList());
        boolean mayFail = !failing.isEmpty();
        pipeline.commands(plan).forEach(Runnable::run);
        List<String> ran = finish(Set.of(), included.length > 0);
        if (mayFail) {
            assertThat(ran).as("what a repair ran").doesNotHaveDuplicates().allMatch(planned::contains);
        } else {
            assertThat(ran).as("what a repair ran").containsExactlyInAnyOrderElementsOf(planned);
        }
        if (plan.left().isEmpty() && !mayFail) {
            assertThat(undone()).as("undone after a repair that left nothing").isEmpty();
        }
    }

    /**
     * @param asked the jobs that the user has named
     * @param repeats whether the user has asked for added jobs
     */
    private List<String> finish(Set<String> asked, boolean repeats) {
        List<String> ran = new ArrayList<>();
        Set<RunOrder> checked = new HashSet<>();
        bench.pass(Duration.ofSeconds(1));
        while (!bench.orders.isEmpty()) {
            bench.orders.stream().filter(checked::add).forEach(this::assertNewestInputs);
            RunOrder order = model.any(bench.orders);
            String job = order.job().value();
            boolean follows =
                    model.parents.get(job).stream().anyMatch(parent -> ran.contains(parent) || asked.contains(parent));
            assertThat(repeats || follows || asked.contains(job) || isNeeded(job))
                    .as(job + " repeats work that is done")
                    .isTrue();
            ran.add(job);
            end(order);
        }
        return ran;
    }

    private void assertNewestInputs(RunOrder order) {
        model.parents.get(order.job().value()).stream()
                .filter(results::containsKey)
                .forEach(parent -> assertThat(order.variables().upstream().get(parent))
                        .as("the input of " + order.job() + " from " + parent)
                        .containsEntry("RUN", results.get(parent)));
    }

    /** A new job is needed unless it would only make done work run again. */
    private boolean isNeeded(String job) {
        if (original.contains(job)) {
            return !isFresh(job);
        }
        Set<String> below = model.below(job);
        Stream<String> willRunBelow = model.jobs().stream()
                .filter(each -> !each.equals(job) && !isFresh(each))
                .flatMap(each -> Stream.concat(Stream.of(each), model.below(each).stream()));
        return !isFresh(job) && (below.isEmpty() || willRunBelow.anyMatch(below::contains));
    }

    private boolean isFresh(String job) {
        return isDone(job) && !outdated.contains(job);
    }

    private void end(RunOrder order) {
        bench.orders.remove(order);
        String job = order.job().value();
        boolean fails = failing.remove(job);
        model.log.add(job + (fails ? " FAILS" : " runs"));
        if (fails) {
            done.remove(job);
            results.remove(job);
        } else {
            done.add(job);
            results.put(job, Integer.toString(model.log.size()));
            outdated.remove(job);
            outdated.addAll(model.below(job));
        }
        pipeline.chains.report(order, fails ? 1 : 0, Map.of("RUN", Integer.toString(model.log.size())));
        bench.pass(Duration.ofSeconds(1));
    }

    private boolean isDone(String job) {
        return done.contains(job);
    }

    /** A new job has no past, and so no undone work either. */
    private List<String> undone() {
        return model.jobs().stream()
                .filter(job -> original.contains(job) && !isDone(job))
                .filter(job -> !job.equals("second") || !model.children(job).isEmpty())
                .toList();
    }
}
