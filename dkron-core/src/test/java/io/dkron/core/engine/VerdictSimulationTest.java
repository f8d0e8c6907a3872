package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.situation.SituationReader;
import io.dkron.core.store.Limits;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.RepairPlanner;
import io.dkron.core.verdict.ResumePreparer;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Operators rerun, backfill, resume and repair the days of a diamond at the same time, under all faults of the simulation.
 * Whenever it has come to rest, each reader of verdicts must agree with the {@link VerdictModel}.
 */
class VerdictSimulationTest {
    private static final LocalDate TODAY = LocalDate.ofInstant(Simulation.START, ZoneOffset.UTC);
    private static final List<LocalDate> DAYS =
            TODAY.minusDays(4).datesUntil(TODAY.plusDays(1)).toList();
    private static final int ROUNDS = 3;
    private static final List<String> ROOTS = List.of("extract", "rates");

    private SimulatedCluster cluster;
    private Simulation simulation;
    private BenchReader reader;
    private BackfillChecker backfills;
    private final VerdictModel model =
            new VerdictModel(VerdictBench.PARENTS, () -> cluster.history.situations.containsKey(Situation.ROLLBACK));
    private final List<String> actions = new ArrayList<>();

    static IntStream seeds() {
        int first = Integer.getInteger("dkron.tests.seed", 1);
        return IntStream.concat(
                IntStream.range(first, first + Integer.getInteger("dkron.verdict.seeds", 6)),
                IntStream.of(
                        40_003, // a step runs without inputs, and a rerun takes a queued step over
                        91_000, // in these two, a backfill outdates a parent's end that a join has stored
                        91_002));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReaderAgreesWithTheProcessesAndRepairsRunOnlyWhatIsMissing(int seed) {
        start(seed);
        for (int round = 0; round < ROUNDS; round++) {
            cluster.network.faulty = true;
            Mischief mischief = new Mischief(cluster);
            for (int i = 0; i < 15; i++) {
                simulation.runFor(simulation.millis(1, simulation.oneIn(2) ? 1_000 : 12_000));
                if (cluster.store.health().up()) {
                    act();
                }
            }
            mischief.stop();
            cluster.network.faulty = false;
            rest();
            compare();
        }
        repairAll();
        cluster.history.checkers.forEach(Checker::finish);
        assertThat(cluster.history.violations).isEmpty();
    }

    private void start(int seed) {
        Set<Scenario.Option> faults =
                seed % 3 == 0 ? Set.of(Scenario.Option.ROLLBACKS, Scenario.Option.RESTARTS) : Set.of();
        Limits limits = seed % 4 == 1 ? SimulationTest.SMALLEST : Limits.NONE;
        cluster = new SimulatedCluster(new Scenario(seed, 3, 2, limits, faults), SimulatedCluster.Sabotage.NONE);
        simulation = cluster.simulation;
        reader = new BenchReader(cluster);
        backfills = new BackfillChecker(cluster.history);
        cluster.history.checkers.addAll(List.of(model, backfills));
        simulation.runFor(Duration.ofSeconds(3));
        save("extract", "'schedule':'20 0 10 * * *'");
        save("rates", "'schedule':'21 0 10 * * *'");
        save("left", "'parent_job':'extract'");
        save("right", "'parent_job':'extract'");
        save(
                "join",
                "'needs':[{'job':'left'},{'job':'right'},{'job':'rates'}],"
                        + (seed % 2 == 0 ? PipelineBench.BY_DAY : "'join':'all'"));
        save("publish", "'parent_job':'join'");
        simulation.runFor(
                Duration.between(cluster.engineTime(), scheduled("rates", TODAY).plusSeconds(1)));
    }

    private void save(String name, String fields) {
        JobDefinition job = JobJson.parse(
                        Json.write(WorkerBench.json("{'name':'" + name
                                + "','executor':'shell','tags':{'role':'dkron:1'},'expect':{'done_by':'10:01'},"
                                + fields + "}")),
                        JobJson.Reading.of(Profile.V4, any -> false))
                .definition();
        assertThat(cluster.sendAndWait(
                        (now, request) -> new Event.Save(now, request, job, List.of(), Condition.NONE, false, false)))
                .isInstanceOf(Outcome.Saved.class);
    }

    private Job job(String name) {
        return cluster.stored(name).orElseThrow();
    }

    private static Instant scheduled(String job, LocalDate day) {
        return day.atTime(10, 0, job.equals("rates") || VerdictBench.JOBS.indexOf(job) > 3 ? 21 : 20)
                .toInstant(ZoneOffset.UTC);
    }

    private void act() {
        String job = simulation.any(VerdictBench.JOBS);
        String root = simulation.any(ROOTS);
        LocalDate day = simulation.any(DAYS);
        boolean flag = simulation.oneIn(3);
        int kind = simulation.random.nextInt(8);
        actions.add(simulation.now() + " " + kind + " " + job + " " + root + " " + day + " " + flag);
        switch (kind) {
            case 0 -> run(job, RunInput.NONE.withAt(scheduled(job, day)).withAlone(flag));
            case 1, 2 -> run(root, RunInput.NONE.withAt(scheduled(root, day)));
            case 3 -> run(root, RunInput.NONE);
            case 4 ->
                cluster.send(backfill(
                        root,
                        request(
                                day,
                                simulation.any(List.of(BackfillRequest.Only.ALL, BackfillRequest.Only.FAILED)),
                                !flag),
                        Set.of()));
            case 5 -> resume(flag ? Optional.of(new JobName(job)) : Optional.empty());
            default -> repair(flag).forEach(cluster::send);
        }
    }

    private void run(String job, RunInput input) {
        cluster.send((now, request) -> new Event.Run(now, request, new JobName(job), false, input, false));
    }

    private static BackfillRequest request(LocalDate from, BackfillRequest.Only only, boolean chain) {
        return new BackfillRequest(from.toString(), TODAY.toString(), 1, only, chain, Map.of());
    }

    /** Planned as by the leader's server, when the request arrives there. */
    private BiFunction<Instant, Request, Event.Command> backfill(
            String root, BackfillRequest wanted, Set<Instant> repairs) {
        return (now, request) -> new Event.StartBackfill(
                now,
                request,
                new JobName(root),
                wanted,
                false,
                cluster.store.health().up() ? Optional.of(draft(job(root), wanted, repairs)) : Optional.empty(),
                "",
                repairs);
    }

    private BackfillDraft draft(Job job, BackfillRequest wanted, Set<Instant> repairs) {
        BackfillDraft all = BackfillPlanner.draft(
                job, cluster.timetables.of(job.definition(), job.state().anchor()), wanted, cluster.engineTime());
        return wanted.only() == BackfillRequest.Only.ALL && repairs.isEmpty()
                ? all
                : reader.verdicts().withoutCovered(job, wanted, all, "", repairs);
    }

    private List<ChainRun> chainRuns() {
        return VerdictBench.JOBS.stream()
                .flatMap(name -> reader.chainRuns(job(name)))
                .toList();
    }

    private void resume(Optional<JobName> from) {
        if (!chainRuns().isEmpty()) {
            ChainRunRecords records = new ChainRunExplainer(reader.facts(Caller.SYSTEM), reader)
                    .forResume(reader.chains().records(simulation.any(chainRuns())));
            cluster.send((now, request) -> new Event.ResumeChainRun(now, request, records, from));
        }
    }

    private RepairPlan plan(VerdictReader verdicts, boolean withUnknown) {
        Map<Job, List<WorkUnit>> selected = new LinkedHashMap<>();
        VerdictBench.JOBS.forEach(name -> selected.put(
                job(name),
                DAYS.stream()
                        .map(day -> verdicts.of(job(name), scheduled(name, day)).unit())
                        .toList()));
        return new RepairPlanner(
                        verdicts,
                        Caller.SYSTEM,
                        withUnknown ? Set.of(VerdictState.UNKNOWN) : Set.of(),
                        Set.of(),
                        any -> false)
                .plan(selected);
    }

    private List<BiFunction<Instant, Request, Event.Command>> repair(boolean withUnknown) {
        VerdictReader verdicts = reader.verdicts().reader();
        RepairPlan plan = plan(verdicts, withUnknown);
        List<BiFunction<Instant, Request, Event.Command>> starts = new ArrayList<>();
        if (plan.startedJobs().isEmpty()) {
            return starts;
        }
        UUID hold = new UUID(0, actions.size());
        starts.add((now, request) -> new Event.HoldJoins(now, request, hold, plan.startedJobs()));
        for (RepairPlan.Resume resume : plan.resumes()) {
            ChainRunRecords records = new ResumePreparer(verdicts).prepare(plan, resume, reader.chains()::records);
            starts.add((now, request) -> new Event.ResumeChainRun(now, request, records));
        }
        plan.backfills().forEach(range -> starts.add(backfill(range.job().value(), range.request(), range.instants())));
        starts.add((now, request) -> new Event.HoldJoins(now, request, hold, List.of()));
        return starts;
    }

    /** First the time in which faults that were set off before may still end. */
    private void rest() {
        simulation.runFor(Duration.ofSeconds(210));
        simulation.runUntil(
                Duration.ofMinutes(30),
                () -> backfills.active().isEmpty()
                        && cluster.history.queue.waiting().isEmpty()
                        && cluster.history.executions().values().stream()
                                .allMatch(run -> run.state().settled()));
        simulation.runFor(Duration.ofSeconds(5));
    }

    private String describe(String job, LocalDate day) {
        return job + " of " + day + ": " + model.runsOf(day) + " after " + actions;
    }

    private void compare() {
        VerdictReader verdicts = reader.verdicts().reader();
        SituationReader situations = reader.situations(Caller.SYSTEM);
        for (LocalDate day : DAYS) {
            for (String name : VerdictBench.JOBS) {
                Instant at = scheduled(name, day);
                VerdictState state = verdicts.of(job(name), at).state();
                String what = verdicts.of(job(name), at).reason() + " " + describe(name, day);
                assertThat(state).as(what).isIn(model.states(name, day));
                String explained = situations.at(job(name), at).get(0).state().text();
                model.last(name, day)
                        .ifPresentOrElse(
                                run -> {
                                    assertThat(explained).as("explain " + what).isEqualTo(state.text());
                                    assertThat(verdicts.ofGroup(job(name), run.group)
                                                    .map(Verdict::state))
                                            .as("runs " + what)
                                            .contains(state);
                                },
                                () -> assertThat(explained).as(what).isNotIn("success", "stale", "failed"));
            }
        }
        comparePlans(verdicts);
        compareOffersToResume(verdicts);
        VerdictBench.JOBS.forEach(this::compareHealth);
    }

    private void compareHealth(String name) {
        Job job = job(name);
        model.isFailing(name)
                .ifPresent(failing -> assertThat(JobHealth.isFailing(job))
                        .as("status %s of %s", job.state().recent(), describe(name, TODAY))
                        .isEqualTo(failing));
        boolean isOverdue = job.state().watch().alerts().stream()
                .anyMatch(alert -> alert.isOpen() && alert.kind() == Alert.Kind.DONE_BY);
        model.hasSucceeded(name, TODAY)
                .ifPresent(done -> assertThat(isOverdue)
                        .as("alert %s of %s", job.state().watch(), describe(name, TODAY))
                        .isEqualTo(!done));
    }

    private static LocalDate dayOf(Instant at) {
        return LocalDate.ofInstant(at, ZoneOffset.UTC);
    }

    private boolean may(String job, LocalDate day, VerdictState state) {
        return model.states(job, day).contains(state);
    }

    private boolean must(String job, LocalDate day, VerdictState state) {
        return model.states(job, day).equals(Set.of(state));
    }

    private static Stream<String> withFollowers(String root) {
        return VerdictBench.JOBS.stream()
                .filter(job -> job.equals(root)
                        || VerdictBench.PARENTS.get(job).stream()
                                .anyMatch(parent -> withAncestors(parent).anyMatch(root::equals)));
    }

    private static Stream<String> withAncestors(String job) {
        return Stream.concat(
                Stream.of(job), VerdictBench.PARENTS.get(job).stream().flatMap(VerdictSimulationTest::withAncestors));
    }

    /** What a repair and a backfill's retry would start, and what a backfill shows as made up. */
    private void comparePlans(VerdictReader verdicts) {
        RepairPlan plan = plan(verdicts, false);
        Stream.concat(
                        plan.resumes().stream().flatMap(resume -> resume.verdicts().stream()),
                        plan.backfills().stream().flatMap(range -> range.verdicts().stream()))
                .forEach(start -> assertThat(model.states(start.job().value(), dayOf(start.at())))
                        .as("repair " + describe(start.job().value(), dayOf(start.at())))
                        .anyMatch(VerdictState::needsRepair));
        for (Backfill backfill : backfills.withFailures()) {
            String root = backfill.job().value();
            List<String> work = backfill.request().chain() ? withFollowers(root).toList() : List.of(root);
            List<Instant> madeUp = reader.verdicts().madeUp(backfill);
            BackfillRequest retry = request(
                    DAYS.get(0), BackfillRequest.Only.FAILED, backfill.request().chain());
            List<Instant> repeated = reader.backfills(backfill.jobUid())
                    .plan(draft(job(root), retry, Set.of()), retry, ZoneOffset.UTC)
                    .orThrow()
                    .instants();
            for (Instant at : backfill.cursor().failed()) {
                if (work.stream().allMatch(job -> must(job, dayOf(at), VerdictState.SUCCESS))) {
                    assertThat(madeUp).as(describe(root, dayOf(at))).contains(at);
                    assertThat(repeated).as(describe(root, dayOf(at))).doesNotContain(at);
                }
            }
        }
    }

    private void compareOffersToResume(VerdictReader verdicts) {
        for (ChainRun chain : chainRuns()) {
            ChainRunRecords records = reader.chains().records(chain);
            List<String> undone = records.steps().stream()
                    .filter(ResumePlan::isResumable)
                    .map(step -> step.job().value())
                    .toList();
            LocalDate day = dayOf(chain.at());
            String what = "offer to resume " + describe(chain.root().value(), day);
            if (new ResumePreparer(verdicts).isRepaired(records)) {
                assertThat(undone).as(what).allMatch(job -> may(job, day, VerdictState.SUCCESS));
            } else if (!undone.isEmpty()) {
                assertThat(withFollowers(chain.root().value()))
                        .as(what)
                        .anyMatch(job -> !must(job, day, VerdictState.SUCCESS));
            }
        }
    }

    private void repairAll() {
        cluster.jobsFail = false;
        Set<String> done = new HashSet<>();
        DAYS.forEach(day -> VerdictBench.JOBS.stream()
                .filter(job -> withAncestors(job).allMatch(each -> must(each, day, VerdictState.SUCCESS)))
                .forEach(job -> done.add(job + " " + day)));
        int before = model.runs.size();
        repair(true).forEach(cluster::sendAndWait);
        rest();

        assertThat(model.runs.stream().skip(before).map(run -> run.job + " " + run.day))
                .as("%s", model.runs.subList(before, model.runs.size()))
                .doesNotHaveDuplicates()
                .noneMatch(done::contains);
        compare();
        DAYS.forEach(day -> VerdictBench.JOBS.forEach(job -> assertThat(model.states(job, day))
                .as("after the repair " + describe(job, day))
                .contains(VerdictState.SUCCESS)));
        assertThat(repair(true)).isEmpty();
    }
}
