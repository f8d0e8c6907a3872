package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.march;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.RepairPlanner;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a pipeline with failures while its definitions are edited and its records expire, then repairs it. It collects the
 * violations of three invariants:
 *
 * <ol>
 *   <li>No edit and no expiry changes the date or the verdict of past work.
 *   <li>Each verdict is that of the {@link OutcomeModel}.
 *   <li>Concurrent repairs run what is undone once, for its own date, and a further repair starts nothing.
 * </ol>
 */
final class OutcomeSimulation {
    enum Shape {
        DAILY,
        HOURLY,
        UNSCHEDULED
    }

    /** What happens besides failures, reruns, resumes and repairs. */
    enum Disturbance {
        ZONE_EDIT,
        SCHEDULE_EDIT,
        CALENDAR_EDIT,
        DEFAULT_EDIT,
        STEP_INSERTED,
        STEP_MOVED,
        SHORT_RETENTION,
        SAME_SECOND,
        STAGING_FILE,
        MARK,
        FAILOVER,
        OUTAGE,
        RESTORE,
        OLDER_LEADER
    }

    private static final String ROOT = "fetch";
    private static final String VARIANT = "other";
    private static final int ROUNDS = 8;
    private static final List<String> ZONES = List.of("UTC", "America/New_York", "Asia/Tokyo", "Europe/Berlin");

    private record Cell(String job, String work) {}

    final List<String> violations = new ArrayList<>();

    private final Shape shape;
    private final List<Disturbance> disturbances;
    private final Random random;
    private final VerdictBench pipeline = new VerdictBench();
    private final Bench bench = pipeline.bench;
    private final StoreEditor store = new StoreEditor(bench);
    private final OutcomeModel model = new OutcomeModel();
    private final List<String> jobs = new ArrayList<>(List.of(ROOT, "load", "send")); // each after its parent
    private final List<String> actions = new ArrayList<>();
    private final Map<RunOrder, Integer> starts = new HashMap<>();
    private final Map<OutcomeModel.Process, RunOrder> orders = new HashMap<>();
    private final Set<String> closedDays = new TreeSet<>(Set.of("2026-01-01"));
    private String zone = "UTC";
    private int time = 2; // the hour of a daily schedule, and the minute of an hourly one
    private int defaults;
    private int files;
    private boolean jobsFail = true;
    private boolean repairing;
    private String stagingFile = ""; // the work for which the first job has last written it

    OutcomeSimulation(Shape shape, Set<Disturbance> disturbances, long seed) {
        this.shape = shape;
        this.disturbances = disturbances.stream().sorted().toList();
        random = new Random(seed * 7919);
    }

    void run() {
        model.follows("load", ROOT);
        model.follows("send", "load");
        saveCalendar();
        jobs.forEach(this::save);
        pipeline.maintain(Long.MAX_VALUE);
        for (int round = 0; round < ROUNDS; round++) {
            nextRuns(true);
            for (int i = 0; i < 2; i++) {
                operate();
                disturb(false);
                compare();
            }
        }
        repairAll();
    }

    // ------------------------------------------------------------------ requests and processes

    private void save(String job) {
        List<String> fields = new ArrayList<>();
        model.parentOf(job)
                .ifPresentOrElse(
                        parent -> fields.add("'parent_job':'" + parent + "','params':{'file':{'inherit':true}}"),
                        () -> fields.add(schedule() + ",'timezone':'" + zone + "','params':{'file':{'default':'v"
                                + defaults + "'}}"));
        if (disturbances.contains(Disturbance.SHORT_RETENTION)) {
            fields.add("'keep':{'runs':1,'failures':1}");
        }
        if (hasStagingFile() && job.equals(ROOT)) {
            fields.add("'overlap':'queue','overlap_scope':'chain'");
        }
        pipeline.days.runs.save(job, fields.toArray(String[]::new));
    }

    private boolean hasStagingFile() {
        return disturbances.contains(Disturbance.STAGING_FILE) && shape != Shape.UNSCHEDULED;
    }

    private String schedule() {
        return switch (shape) {
            case DAILY -> "'schedule':'0 0 " + time + " * * *','exclude':['closed']";
            case HOURLY -> "'schedule':'0 " + time + " * * * *','exclude':['closed']";
            case UNSCHEDULED -> "'schedule':'@manually'";
        };
    }

    private void saveCalendar() {
        WorkCalendar calendar = WorkCalendar.of("closed", Map.of("days", List.copyOf(closedDays)));
        pipeline.days.runs.queue.ask(request ->
                EngineSamples.changeCalendar(bench.now, request, "closed", Optional.of(calendar), Condition.NONE));
    }

    private static RunInput withFile(String file) {
        return RunInput.NONE.withParams(new TreeMap<>(Map.of("file", file)));
    }

    /** Lets the schedule fire, or requests a run. Some edits come while its steps run. */
    private void nextRuns(boolean withEdits) {
        if (shape == Shape.UNSCHEDULED) {
            for (int i = disturbances.contains(Disturbance.SAME_SECOND) ? 2 : 1; i > 0; i--) {
                pipeline.chains.run(ROOT, withFile("file" + ++files));
            }
        } else {
            bench.pass(
                    Duration.between(bench.now, bench.job(ROOT).state().next().orElseThrow()));
        }
        endSome();
        if (withEdits && random.nextInt(3) == 0) {
            disturb(true);
        }
        work();
    }

    private void endSome() {
        for (int i = random.nextInt(3); i > 0 && !bench.orders.isEmpty(); i--) {
            endOne();
        }
        noteStarts();
    }

    private void work() {
        while (!bench.orders.isEmpty()) {
            endOne();
        }
        repairing = false;
        bench.pass(Duration.ofSeconds(1));
    }

    private void noteStarts() {
        bench.orders.forEach(order -> starts.computeIfAbsent(order, any -> model.nextEvent()));
    }

    private void endOne() {
        noteStarts();
        RunOrder order = bench.orders.remove(random.nextInt(bench.orders.size()));
        bench.pass(Duration.ofSeconds(1));
        OutcomeModel.Process process = new OutcomeModel.Process(
                order.job().value(),
                workOf(order.variables()),
                starts.get(order),
                !jobsFail || random.nextInt(4) > 0,
                order.variables().upstream().values().stream()
                        .map(result -> Integer.valueOf(result.get("BY")))
                        .findFirst());
        model.ended(process);
        orders.put(process, order);
        model.writerOf(process)
                .filter(writer -> !writer.work().equals(process.work()))
                .ifPresent(writer -> violation(1, process.work(), process + " got the result of " + writer.work()));
        if (process.job().equals(ROOT)) {
            stagingFile = process.work();
        } else if (hasStagingFile() && repairing && !stagingFile.equals(process.work())) {
            violation(3, process.work(), process + " read the file of " + stagingFile);
        }
        pipeline.chains.report(order, process.success() ? 0 : 1, Map.of("BY", Integer.toString(process.started())));
    }

    private String workOf(RunVariables variables) {
        String file = variables.params().getOrDefault("file", "");
        String variant = file.equals(VARIANT) ? " " + VARIANT : "";
        return switch (shape) {
            case DAILY -> variables.run().get(RunVariables.SCHEDULED_DATE) + variant;
            case HOURLY -> instantOf(variables) + variant;
            case UNSCHEDULED -> file;
        };
    }

    private static Instant instantOf(RunVariables variables) {
        return OffsetDateTime.parse(variables.run().get(RunVariables.SCHEDULED_AT))
                .toInstant();
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** As a person would, it names past work by the time that its process was given. */
    private void operate() {
        OutcomeModel.Process past = any(model.processes());
        RunInput again = RunInput.NONE.withAt(instantOf(orders.get(past).variables()));
        int kind = random.nextInt(shape == Shape.UNSCHEDULED ? 3 : 6);
        actions.add(List.of("nothing", "resume", "repair", "rerun", "rerun alone", "variant")
                        .get(kind) + " " + past.work());
        switch (kind) {
            case 1 -> chainRunOf(past).ifPresent(pipeline::resume);
            case 2 -> start(plan(Set.of(past.work())));
            case 3 -> pipeline.request(ROOT, again);
            case 4 -> pipeline.request(ROOT, again.withAlone(true));
            case 5 -> pipeline.request(ROOT, withFile(VARIANT).withAt(again.at().orElseThrow()));
            default -> {}
        }
        work();
    }

    private Optional<ChainRun> chainRunOf(OutcomeModel.Process process) {
        return pipeline.chains.all().stream()
                .filter(chain -> pipeline.chains
                        .stored
                        .steps(chain)
                        .anyMatch(step -> step.job().value().equals(process.job())
                                && step.run()
                                        .filter(run -> run.group()
                                                == orders.get(process).group())
                                        .isPresent()))
                .findFirst();
    }

    // ------------------------------------------------------------------ disturbances

    /** @param duringRuns then only edits and failovers happen, and verdicts are not compared */
    private void disturb(boolean duringRuns) {
        if (disturbances.isEmpty()) {
            return;
        }
        Disturbance disturbance = any(disturbances);
        actions.add(disturbance + (duringRuns ? " during runs" : ""));
        switch (disturbance) {
            case MARK, OUTAGE, RESTORE, OLDER_LEADER -> {
                if (!duringRuns) {
                    changeThePast(disturbance);
                    work();
                }
            }
            default -> {
                Map<Cell, Set<String>> before = duringRuns ? Map.of() : readAll();
                keepThePast(disturbance);
                compareWith(before);
            }
        }
    }

    private void keepThePast(Disturbance disturbance) {
        switch (disturbance) {
            case ZONE_EDIT -> zone = any(ZONES);
            case SCHEDULE_EDIT -> time = random.nextInt(24);
            case DEFAULT_EDIT -> defaults++;
            case CALENDAR_EDIT -> {
                closedDays.add(LocalDate.parse(bench.now.toString().substring(0, 10))
                        .minusDays(random.nextInt(3))
                        .toString());
                saveCalendar();
            }
            case STEP_INSERTED -> insertStep();
            case STEP_MOVED -> moveLastStep();
            case SHORT_RETENTION -> store.expireChainRuns();
            case FAILOVER -> pipeline.days.runs.restart();
            default -> {}
        }
        save(ROOT);
    }

    private void insertStep() {
        String below = any(jobs.subList(1, jobs.size()));
        String added = "check" + jobs.size();
        jobs.add(jobs.indexOf(below), added);
        follow(added, model.parentOf(below).orElseThrow());
        follow(below, added);
    }

    private void moveLastStep() {
        String last = jobs.get(jobs.size() - 1);
        String parent = any(jobs.subList(0, jobs.size() - 1));
        if (!model.parentOf(last).equals(Optional.of(parent))) {
            follow(last, parent);
        }
    }

    private void follow(String job, String parent) {
        model.follows(job, parent);
        save(job);
    }

    private void changeThePast(Disturbance disturbance) {
        switch (disturbance) {
            case MARK -> mark();
            case OUTAGE -> {
                bench.now = bench.now.plus(shape == Shape.HOURLY ? Duration.ofMinutes(150) : Duration.ofHours(50));
                pipeline.days.runs.restart();
            }
            case RESTORE -> {
                store.backUpAndRestore();
                model.restored();
            }
            default -> {
                store.asPreviousRelease(() -> {
                    if (random.nextBoolean()) {
                        nextRuns(false);
                    }
                    operate();
                });
                if (disturbances.contains(Disturbance.SHORT_RETENTION)) {
                    model.lostRecords();
                }
                compare(); // converted in memory
                pipeline.maintain(Long.MAX_VALUE);
            }
        }
    }

    /** Through the chain run of any failure, also one that is not the last of its work. */
    private void mark() {
        List<OutcomeModel.Process> failures =
                model.processes().stream().filter(process -> !process.success()).toList();
        if (!failures.isEmpty()) {
            OutcomeModel.Process failed = any(failures);
            if (chainRunOf(failed)
                    .filter(chain -> pipeline.mark(chain, failed.job()).done())
                    .isPresent()) {
                actions.add("marked " + failed);
                model.marked(failed.job(), failed.work());
            }
        }
    }

    // ------------------------------------------------------------------ the product's answers

    private VerdictReader reader() {
        return pipeline.reader.verdicts().reader();
    }

    /** The job's row of the grid, by work. Without a schedule, the first job's runs tell which work an instant has. */
    private Map<String, List<Verdict>> row(VerdictReader reader, String name) {
        Job job = bench.job(name);
        Map<String, List<Verdict>> row = new TreeMap<>();
        Instant end = bench.now.plus(Duration.ofDays(shape == Shape.DAILY ? 2 : 0)); // an edit can move a day's time
        for (WorkUnit unit : reader.units(job, march(1, 0), end, 10_000)) {
            worksOf(reader, unit)
                    .forEach(work ->
                            row.computeIfAbsent(work, any -> new ArrayList<>()).add(reader.of(job, unit)));
        }
        return row;
    }

    private Stream<String> worksOf(VerdictReader reader, WorkUnit unit) {
        return switch (shape) {
            case DAILY -> Stream.of(unit.day().toString());
            case HOURLY -> Stream.of(unit.at().toString());
            case UNSCHEDULED ->
                model.processes().stream()
                        .filter(process -> process.job().equals(ROOT))
                        .filter(process -> reader.ofGroup(
                                        bench.job(ROOT), orders.get(process).group())
                                .filter(verdict -> verdict.unit().name().equals(unit.name()))
                                .isPresent())
                        .map(OutcomeModel.Process::work)
                        .distinct();
        };
    }

    private Map<Cell, Set<String>> readAll() {
        VerdictReader reader = reader();
        Map<Cell, Set<String>> states = new LinkedHashMap<>();
        jobs.forEach(job -> row(reader, job)
                .forEach((work, verdicts) -> states.put(
                        new Cell(job, work),
                        verdicts.stream().map(verdict -> verdict.state().text()).collect(Collectors.toSet()))));
        return states;
    }

    // ------------------------------------------------------------------ invariants

    private void violation(int invariant, String work, String text) {
        violations.add("invariant " + invariant + " for " + work + ": " + text + "; processes "
                + model.processesOf(work) + " after " + actions);
    }

    /** A job without a run may get another verdict from a new parent. */
    private void compareWith(Map<Cell, Set<String>> before) {
        Map<Cell, Set<String>> after = before.isEmpty() ? before : readAll();
        before.forEach((cell, states) -> {
            boolean isPast = model.last(cell.job(), cell.work()).isPresent()
                    || (cell.job().equals(ROOT) && states.contains("missed"));
            if (isPast && !states.equals(after.get(cell))) {
                violation(1, cell.work(), cell.job() + " was " + states + ", and is " + after.get(cell));
            }
        });
    }

    private Stream<Cell> cells() {
        return model.works().stream()
                .filter(work -> !work.endsWith(VARIANT))
                .flatMap(work -> jobs.stream().map(job -> new Cell(job, work)));
    }

    private void compare() {
        Map<Cell, Set<String>> read = readAll();
        cells().forEach(cell -> {
            Set<String> allowed = model.states(cell.job(), cell.work());
            if (!read.containsKey(cell) || !allowed.containsAll(read.get(cell))) {
                violation(2, cell.work(), cell.job() + " is " + read.get(cell) + ", not " + allowed);
            }
        });
    }

    /** After a restore or a loss of records, a person has to include what is unknown. */
    private RepairPlan plan(Set<String> works) {
        VerdictReader reader = reader();
        Map<Job, List<WorkUnit>> selected = new LinkedHashMap<>();
        jobs.forEach(job -> selected.put(
                bench.job(job),
                row(reader, job).entrySet().stream()
                        .filter(cell -> works.contains(cell.getKey()))
                        .flatMap(cell -> cell.getValue().stream().map(Verdict::unit))
                        .distinct()
                        .sorted(Comparator.comparing(WorkUnit::at))
                        .toList()));
        Set<VerdictState> included = model.mayBeUnknown() ? Set.of(VerdictState.UNKNOWN) : Set.of();
        RepairPlan plain = new RepairPlanner(reader, Caller.SYSTEM, included, Set.of(), job -> false).plan(selected);
        Set<JobName> advised = plain.changed().stream()
                .flatMap(day -> day.start().stream())
                .map(Verdict::job)
                .collect(Collectors.toSet());
        return advised.isEmpty()
                ? plain
                : new RepairPlanner(reader, Caller.SYSTEM, included, advised, job -> false).plan(selected);
    }

    private void start(RepairPlan plan) {
        repairing = true;
        pipeline.commands(plan).forEach(Runnable::run);
    }

    private void repairAll() {
        jobsFail = false;
        actions.add("final repairs");
        Set<String> works = cells().map(Cell::work).collect(Collectors.toCollection(TreeSet::new));
        readAll().forEach((cell, states) -> {
            if (states.contains("missed")) {
                works.add(cell.work());
            }
        });
        Set<Cell> undone = works.stream()
                .flatMap(work -> jobs.stream().map(job -> new Cell(job, work)))
                .filter(cell -> !model.isDone(cell.job(), cell.work()))
                .collect(Collectors.toCollection(HashSet::new));
        readAll().forEach((cell, states) -> {
            if (states.contains("unknown") && works.contains(cell.work())) { // the model has confirmed its cause
                undone.add(cell);
            }
        });
        Map<Cell, String> usedBefore = new HashMap<>();
        cells().forEach(cell -> model.last(cell.job(), cell.work())
                .flatMap(model::usedJob)
                .ifPresent(job -> usedBefore.put(cell, job)));
        int before = model.processes().size();

        start(plan(works));
        endSome();
        start(plan(works));
        work();

        checkRepairs(model.processes().subList(before, model.processes().size()), undone, usedBefore);
        compare();
        RepairPlan further = plan(works);
        further.starts()
                .forEach(start -> violation(
                        3,
                        "a further repair",
                        "it starts " + start.job() + " " + start.unit() + " " + start.state() + " " + start.reason()));
    }

    private void checkRepairs(List<OutcomeModel.Process> processes, Set<Cell> undone, Map<Cell, String> usedBefore) {
        Set<Cell> all = processes.stream()
                .map(process -> new Cell(process.job(), process.work()))
                .collect(Collectors.toSet());
        Set<Cell> ran = new HashSet<>();
        for (OutcomeModel.Process process : processes) {
            Cell cell = new Cell(process.job(), process.work());
            boolean follows = model.parentOf(cell.job())
                            .filter(parent -> ran.contains(new Cell(parent, cell.work())))
                            .isPresent()
                    || all.contains(new Cell(usedBefore.getOrDefault(cell, ""), cell.work()));
            if (!ran.add(cell)) {
                violation(3, cell.work(), cell.job() + " ran twice");
            } else if (!undone.contains(cell) && !follows && !mayPrecede(cell, undone)) {
                violation(3, cell.work(), cell.job() + " was done, and ran again");
            }
        }
        undone.stream()
                .filter(cell -> !model.isDone(cell.job(), cell.work()))
                .filter(cell -> !hasStagingFile() || !model.hasOtherSuccess(jobs, cell.work()))
                .forEach(cell -> violation(3, cell.work(), cell.job() + " was not repaired"));
    }

    /** Undone work needs a job above it that was added since, or that writes the staging file. */
    private boolean mayPrecede(Cell cell, Set<Cell> undone) {
        boolean isFirstRun = model.processesOf(cell.work()).stream()
                        .filter(process -> process.job().equals(cell.job()))
                        .count()
                == 1;
        return (isFirstRun || hasStagingFile())
                && undone.stream()
                        .filter(other -> other.work().equals(cell.work()))
                        .anyMatch(other -> model.isAbove(cell.job(), other.job()));
    }
}
