package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.body;
import static io.dkron.core.engine.WorkerBench.objects;
import static io.dkron.core.engine.WorkerBench.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.core.worker.WorkerRequest.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which declarations apply, and what a token with {@code work:} can reach. */
class DeploymentsTest {
    private static final String[] V1 = {"{'name':'kept','schedule':'@every 10s','retries':1}", every("removed")};
    private static final String[] V2 = {"{'name':'kept','schedule':'@every 20s'}", every("added")};

    private final Bench bench = Bench.led();
    private final WorkerBench old = new WorkerBench(bench, "old");
    private final WorkerBench fresh = new WorkerBench(bench, "fresh");

    private static String every(String name) {
        return "{'name':'" + name + "','schedule':'@every 10s'}";
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void anApplicationIsForgottenOnceItHasNeitherWorkersNorJobs(boolean jobGoesFirst) {
        String key = StoredKinds.APPLICATIONS.key(bench.layout.keys(), "shop");
        Runnable deleteJob = () -> bench.delete("shop-only", false);
        old.register("1", "{'name':'only'}");

        (jobGoesFirst ? deleteJob : (Runnable) old::leave).run();
        bench.passInSeconds(3);
        assertThat(bench.store.get(key)).isPresent();
        (jobGoesFirst ? (Runnable) old::leave : deleteJob).run();
        bench.passInSeconds(3);

        assertThat(bench.store.get(key)).isEmpty();
        assertThat(bench.store.get(StoredKinds.DECLARATIONS.key(bench.layout.keys(), "shop-only")))
                .isEmpty();
        fresh.register("1", "{'name':'only'}");
        assertThat(bench.store.get(key)).isPresent();
    }

    @Test
    void aNewPipelineStartsNothingUntilAllItsStepsAreStored() {
        bench.settings = Bench.batching(bench.settings, 1);
        bench.restart(MissedFirings.Reason.DOWN);
        bench.holdCommits = true;
        old.send(Kind.REGISTER, """
        {'version':'1','jobs':[{'name':'p','pipeline':'p','tasks':{}},
         {'name':'p-a','pipeline':'p','parent_job':'shop-p'},{'name':'p-b','pipeline':'p','parent_job':'shop-p-a'}]}""");
        List<String> seen = new ArrayList<>();
        while (!bench.held.isEmpty()) {
            bench.commit(bench.held.removeFirst());
            bench.find("shop-p")
                    .ifPresent(head -> seen.add((head.definition().disabled() ? "disabled" : "enabled")
                            + (bench.find("shop-p-b").isPresent() ? ", whole" : ", in part")));
        }
        assertThat(seen.stream().distinct()).containsExactly("disabled, in part", "disabled, whole", "enabled, whole");
    }

    @Test
    void anOlderMethodWithoutTasksGetsNoneOfThem() {
        old.send(Kind.REGISTER, "{'version':'1','tasks':true,'jobs':[{'name':'mail'}]}");
        fresh.send(Kind.REGISTER, "{'version':'2','tasks':true,'jobs':[{'name':'mail','tasks':{}}]}");
        Request first = old.poll(4);
        Request second = fresh.poll(4);

        bench.step(new Event.ChangeTasks(
                bench.now, bench.request(), new JobName("shop-mail"), TaskFixture.adding(false, "'key':'a'")));
        bench.passInSeconds(1);

        assertThat(old.offers(first)).isEmpty();
        assertThat(fresh.offers(second)).hasSize(1);
    }

    @Test
    void aDeploymentAddsChangesAndRetiresAndARollbackUndoesIt() {
        old.register("1", V1);
        old.report(old.take("shop-removed"), "'state':'success'");

        fresh.register("2", V2);
        assertSecondRules();
        assertThat(bench.executions("shop-removed")).hasSize(1);

        fresh.leave();
        assertFirstRules();
    }

    @Test
    void anOldWorkerThatRestartsChangesNothing() {
        old.register("1", V1);
        fresh.register("2", V2);
        old.leave();
        long commits = bench.memory().commits();

        Outcome again = new WorkerBench(bench, "restarted").register("1", V1);

        assertThat(body(again)).containsEntry("ruling", false);
        assertThat(bench.memory().commits()).isEqualTo(commits);
        assertSecondRules();
    }

    @Test
    void aNewLeaderWaitsForTheRulingWorkersBeforeItRollsBack() {
        old.register("1", V1);
        fresh.register("2", V2);
        bench.restart(Reason.NO_LEADER);

        old.register("1", V1);
        old.live(58);
        assertSecondRules();

        old.live(3);
        assertFirstRules();
    }

    @Test
    void aDeploymentWhoseWorkersAreKilledIsRolledBackButNotWithoutAnother() {
        old.register("1", V1);
        fresh.register("2", V2);
        old.live(62);
        assertFirstRules();

        bench.passInSeconds(120);
        assertFirstRules();
    }

    @Test
    void codeWritesOnlyTheFieldsWhoseDeclarationChanged() {
        old.register("1", "{'name':'a','schedule':'@every 10s','retries':1,'timeout':'1m'}");
        bench.save(job("shop-a")
                .with()
                .disabled(true)
                .schedule("@hourly")
                .timeout("2m")
                .ownerEmail("a@example.com"));
        bench.restart(Reason.NO_LEADER);

        fresh.register("2", "{'name':'a','schedule':'@every 10s','timeout':'3m'}");
        new WorkerBench(bench, "without").register("3");
        new WorkerBench(bench, "without").leave();

        JobDefinition job = job("shop-a");
        assertThat(WorkerTarget.isRetired(job)).isFalse();
        assertThat(job.disabled()).isTrue();
        assertThat(job.schedule()).isEqualTo("@hourly");
        assertThat(job.ownerEmail()).isEqualTo("a@example.com");
        assertThat(job.timeout()).isEqualTo("3m");
        assertThat(job.retry().retries()).isZero();
    }

    @Test
    void whatAPersonSetMayHoldBackANewDeclarationButIsNeverLeftInconsistent() {
        old.register("1", "{'name':'a','concurrency':'forbid'}", every("b"));
        bench.save(job("shop-a").with().set(JobFields.OVERLAP, Overlap.QUEUE));
        bench.save(job("shop-b").with().expiresAt(Optional.of(Bench.START.plusSeconds(60))));

        Outcome answer = fresh.register("2", "{'name':'a'}", "{'name':'b','starts_at':'2040-01-01T00:00:00Z'}");

        assertThat(job("shop-a").concurrency()).isEqualTo(Concurrency.FORBID);
        assertThat(job("shop-b").startsAt()).isEmpty();
        assertThat(texts(body(answer), "problems"))
                .containsExactly("job shop-b: expires_at must not be before starts_at");
    }

    @Test
    void theManualsFieldsCanBeDeclaredAndANewLeaderFindsThemUnchanged() throws IOException {
        String manual = Files.readString(Path.of("../docs/4-applications/workers.md"));
        String table = manual.substring(manual.indexOf("| texts |"), manual.indexOf("| pools |"));
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("name", "a"));
        Pattern.compile("`(\\w+)`")
                .matcher(table)
                .results()
                .map(found -> found.group(1))
                .forEach(name ->
                        fields.put(name, JobFields.named(name).orElseThrow().exampleJson()));
        fields.keySet()
                .removeAll(List.of(
                        "exclude",
                        "only",
                        "parent_job",
                        "needs",
                        "join",
                        "join_period",
                        "round_starts_with",
                        "when")); // they name other things
        String declaration = new String(Json.write(fields), StandardCharsets.UTF_8);
        assertThat(old.register("1", declaration)).isInstanceOf(Outcome.Reply.class);
        bench.restart(Reason.NO_LEADER);
        long commits = bench.memory().commits();

        old.register("1", declaration);

        assertThat(fields).hasSizeGreaterThan(25);
        assertThat(bench.memory().commits()).isEqualTo(commits);
    }

    @Test
    void aRetiredJobNeitherFiresNorFollowsItsParent() {
        old.register("1", "{'name':'child','parent_job':'shop-a'}", "{'name':'a'}", every("b"));
        fresh.register("2", "{'name':'a'}");

        fresh.report(fresh.take("shop-a"), "'state':'success'");
        bench.passInSeconds(30);

        assertThat(bench.executions("shop-child")).isEmpty();
        assertThat(bench.executions("shop-b")).isEmpty();
    }

    @Test
    void aDeclarationNeverReplacesAForeignJobNorFollowsIt() {
        bench.save(Bench.manual("shop-taken"));
        assertThat(old.register("1", every("new"), every("taken"))).isInstanceOf(Outcome.Invalid.class);
        assertThat(bench.find("shop-new")).isEmpty();

        String[] jobs = {every("parent"), "{'name':'child','parent_job':'shop-parent'}"};
        old.register("2", jobs);
        bench.delete("shop-parent", true);
        bench.save(Bench.manual("shop-parent"));

        assertThat(texts(body(fresh.register("2", jobs)), "problems")).hasSize(2);
        assertThat(job("shop-parent").executor()).isEqualTo("shell");
        assertThat(bench.find("shop-child")).isEmpty();
    }

    @Test
    void whatAPauseHeldBackIsAppliedAfterIt() {
        bench.step(new Event.Pause(bench.now, bench.request(), true));
        assertThat(texts(body(old.register("1", V1)), "problems")).hasSize(2);

        bench.step(new Event.Pause(bench.now, bench.request(), false));
        old.live(11);

        assertThat(bench.find("shop-kept")).isPresent();
    }

    @Test
    void theRecordsOfAnApplicationWithoutJobsAreDeleted() {
        old.register("1", every("a"));
        bench.delete("shop-a", false);

        bench.restart(Reason.DOWN);

        assertThat(bench.store.get(StoredKinds.APPLICATIONS.key(bench.layout.keys(), "shop")))
                .isEmpty();
        assertThat(bench.store.get(StoredKinds.DECLARATIONS.key(bench.layout.keys(), "shop-a")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    'executor':'shell'                       | jobs[0].executor
                    'Executor':'shell'                       | jobs[0].Executor
                    'executor_config':{'app':'other'}        | jobs[0].executor_config
                    'tags':{'role':'db'}                     | jobs[0].tags
                    'metadata':{'team':'other'}              | jobs[0].metadata
                    'processors':{'files':{}}                | jobs[0].processors
                    'owner_email':'a@example.com'            | jobs[0].owner_email
                    'hook':{'secret':'other'}                | jobs[0].hook
                    'priority':100                           | jobs[0].priority
                    'pools':{'shopping':1}                   | jobs[0].pools
                    'parent_job':'other-job'                 | jobs[0].parent_job
                    'needs':[{'job':'other-job'}]            | jobs[0].needs
                    'parent_job':'shop-b'                    | jobs[1].parent_job
                    'schedule':'sometimes'                   | jobs[0].schedule
                    """)
    void aDeclarationCannotReachBeyondItsApplication(String field, String wrong) {
        assertThatThrownBy(() -> old.register("1", "{'name':'a'," + field + "}", "{'name':'b','parent_job':'shop-a'}"))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        e -> assertThat(e.problems()).extracting(Problem::field).containsExactly(wrong));
    }

    @ParameterizedTest
    @CsvSource({"billing, billing-staging", "billing-staging, billing"})
    void stagingAndProductionShareAClusterWithTheSameCode(String first, String second) {
        List<String> apps = List.of(first, second);
        apps.forEach(app -> new QueueBench(bench).pool(app + "-db", 1));
        for (String version : List.of("1", "2")) {
            for (String app : apps) {
                String pool = "'pools':{'" + app + "-db':1}";
                Outcome answer = Team.of(bench, app, "work:" + app)
                        .register(
                                app,
                                version,
                                "{'name':'sum'," + pool + "}",
                                "{'name':'mail" + version + "','parent_job':'" + app + "-sum'," + pool + "}");
                assertThat(body(answer)).containsEntry("ruling", true).containsEntry("problems", List.of());
            }
        }

        for (String app : apps) {
            bench.run(app + "-sum");
            bench.run(app + "-sum");
            assertThat(bench.executions(app + "-sum"))
                    .as("one run has the slot of its own pool")
                    .extracting(Execution::node)
                    .containsExactly("app:" + app);
            assertThat(WorkerTarget.isRetired(job(app + "-mail2"))).isFalse();
        }
        assertThat(Team.of(bench, first, "work:" + first).register(second, "3")).isInstanceOf(Outcome.Forbidden.class);
    }

    @Test
    void aGrantCoversOnlyItsApplicationAndNoJob() {
        old.register("1", V1);
        Caller pod = caller("work:shop");

        assertThat(bench.answer(old.send(bench.request().by(caller("work:shop-*")), Kind.LEAVE, "{}")))
                .isInstanceOf(Outcome.Forbidden.class);
        assertThat(bench.answer(old.send(bench.request().by(caller("edit")), Kind.LEAVE, "{}")))
                .isInstanceOf(Outcome.Forbidden.class);
        assertThat(bench.answer(old.send(bench.request().by(pod), Kind.LEAVE, "{}")))
                .isInstanceOf(Outcome.Reply.class);
        assertThat(List.of(Role.READ, Role.RUN, Role.EDIT, Role.ADMIN)).noneMatch(caller("work")::may);
        assertThat(describe(pod)).isEmpty();
        assertThat(Grant.parse("work:team=shop")).isEmpty();
        assertThat(Grant.parse("work@role=db:shop")).isEmpty();
    }

    @Test
    void aWorkerOfAnotherApplicationCanNeitherClaimNorEndARun() {
        old.register("1", V1);
        String run = old.take("shop-kept");
        for (Kind kind : List.of(Kind.CLAIM, Kind.REPORT)) {
            Map<String, Object> sent = WorkerBench.json("{'token':'token-00take','runs':['" + run
                    + "'],'reports':[{'id':'" + run + "','state':'failed'}]}");
            Request request = bench.request();
            bench.step(new Event.Work(bench.now, request, WorkerRequest.parse(kind, "other", "old", sent)));
            assertThat(body(bench.answer(request)))
                    .containsEntry(kind == Kind.CLAIM ? "refused" : "done", List.of(run));
        }
        assertThat(bench.executions("shop-kept").get(0).state().ended()).isFalse();
    }

    @Test
    void onlyAnEditorOfAllJobsPointsAJobAtAMethod() {
        old.register("1", V1);
        JobDefinition copy = job("shop-kept").with().name(new JobName("mine")).build();
        JobDefinition changed = job("shop-kept").with().timeout("1m").build();

        assertThat(save(copy, "edit:mine")).isInstanceOf(Outcome.Forbidden.class);
        assertThat(save(changed, "edit:shop-*")).isInstanceOf(Outcome.Saved.class);
        assertThat(save(copy, "edit")).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void aReaderSeesOnlyApplicationsAndJobsThatItMayRead() {
        old.register("1", V1);
        old.take("shop-removed");

        assertThat(describe(caller("read:other-*"))).isEmpty();
        Map<String, Object> app = describe(caller("read:shop-kept")).get(0);
        assertThat(objects(app, "jobs")).extracting(job -> job.get("name")).containsExactly("shop-kept");
        assertThat(objects(app, "runs")).isEmpty();
        assertThat(objects(describe(caller("read")).get(0), "runs")).hasSize(1);
    }

    private Outcome save(JobDefinition job, String grant) {
        Request request = bench.request().by(caller(grant));
        bench.step(new Event.Save(bench.now, request, job, List.of(), Condition.NONE, false, false));
        return bench.answer(request);
    }

    private List<Map<String, Object>> describe(Caller caller) {
        return objects(body(bench.answer(old.send(bench.request().by(caller), Kind.DESCRIBE, "{}"))), "apps");
    }

    private static Caller caller(String grant) {
        return new Caller("somebody", List.of(Grant.parse(grant).orElseThrow()));
    }

    private void assertFirstRules() {
        assertThat(job("shop-kept").schedule()).isEqualTo("@every 10s");
        assertThat(job("shop-kept").retry().retries()).isOne();
        assertThat(bench.job("shop-removed").state().next()).isPresent();
        assertThat(bench.job("shop-added").state().next()).isEmpty();
    }

    private void assertSecondRules() {
        assertThat(job("shop-kept").schedule()).isEqualTo("@every 20s");
        assertThat(job("shop-kept").retry().retries()).isZero();
        assertThat(bench.job("shop-removed").state().next()).isEmpty();
        assertThat(bench.job("shop-added").state().next()).isPresent();
    }

    private JobDefinition job(String name) {
        return bench.job(name).definition();
    }
}
