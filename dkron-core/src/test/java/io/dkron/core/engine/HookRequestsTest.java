package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.hook.HookDelivery.Result;
import io.dkron.core.hook.HookLog;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.json.Profile;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.secret.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HookRequestsTest {
    private static final JobName DEPLOY = new JobName("deploy");
    private static final String HOOK = "'hook':{'secret':'s','verify':'github','params':{'n':'/n'}}";
    private static final String PARAMS = "'params':{'n':{'type':'integer','max':9}}";

    private final Bench bench = Bench.led();

    private static JobJson.Parsed parse(String fields) {
        String json = "{'name':'deploy','schedule':'@manually','executor':'shell'," + fields + "}";
        return JobJson.parse(json.replace('\'', '"').getBytes(UTF_8), JobJson.Reading.of(Profile.V4, name -> false));
    }

    private static List<Problem> problems(String fields) {
        return catchThrowableOfType(InvalidInputException.class, () -> parse(fields))
                .problems();
    }

    private Outcome save(String fields) {
        return bench.save(parse(fields).definition().with());
    }

    private Outcome setSecret(Optional<List<String>> jobs) {
        Request request = bench.request();
        Optional<Secret> secret = jobs.map(scope -> new Secret("s", "sealed", "key", scope, Bench.START, ""));
        bench.step(new Event.ChangeRecord(bench.now, request, RecordChange.of(StoredKinds.SECRETS, "s", secret)));
        return bench.answer(request);
    }

    private void saveWithHook(String more) {
        setSecret(Optional.of(List.of()));
        assertThat(save(HOOK + "," + PARAMS + more)).isInstanceOf(Outcome.Saved.class);
    }

    private Outcome deliver(String id, String value) {
        return deliver(id, value, bench.now);
    }

    private Outcome deliver(String id, String value, Instant arrived) {
        Request request = Request.system(id, true);
        HookDelivery delivery = new HookDelivery(arrived, id, "::1", Result.STARTED, "", OptionalLong.empty());
        bench.step(new Event.DeliverHook(
                bench.now, request, DEPLOY, bench.job("deploy").state().uid(), "s", delivery, Map.of("n", value)));
        return bench.answer(request);
    }

    private Optional<HookLog> log() {
        return StoredKinds.HOOK_LOGS.find(bench.store, bench.layout.keys(), "deploy");
    }

    @Test
    void p33ADeliveryStartsOneRunForADayWhoeverLeads() {
        saveWithHook("");
        deliver("d", "1");
        bench.finishAll(ExecutionState.SUCCESS);
        bench.pass(Duration.ofHours(23));
        bench.restart(MissedFirings.Reason.NO_LEADER);
        assertThat(deliver("d", "1")).isInstanceOf(Outcome.Repeated.class);

        bench.pass(Duration.ofHours(2));
        deliver("d", "1");

        assertThat(bench.executions("deploy"))
                .hasSize(2)
                .allMatch(run -> run.trigger() == Trigger.HOOK)
                .extracting(Execution::key)
                .doesNotHaveDuplicates();
    }

    @Test
    void aDeliveryThatStartedNothingMayComeAgain() {
        saveWithHook(",'concurrency':'forbid'");
        deliver("a", "10");
        deliver("a", "1");
        deliver("b", "2");
        bench.finishAll(ExecutionState.SUCCESS);
        deliver("b", "2");

        assertThat(log().orElseThrow().deliveries())
                .extracting(HookDelivery::result)
                .containsExactly(Result.STARTED, Result.SKIPPED, Result.STARTED, Result.INVALID);
    }

    @Test
    void aQueuedDeliveryIsRememberedAndKeepsItsValues() {
        saveWithHook(",'overlap':'queue'");
        deliver("a", "1");
        deliver("b", "2");
        assertThat(deliver("b", "2")).isInstanceOf(Outcome.Repeated.class);

        bench.finishAll(ExecutionState.SUCCESS);

        assertThat(bench.orders)
                .singleElement()
                .satisfies(order -> assertThat(order.variables().params()).containsEntry("n", "2"));
    }

    @Test
    void theLeaderRefusesADeliveryToAHookThatIsGone() {
        saveWithHook("");
        save(PARAMS);

        assertThat(deliver("a", "1")).isInstanceOf(Outcome.JobNotFound.class);
    }

    @Test
    void theListIsBoundedAndGoesWithItsJob() {
        saveWithHook("");
        IntStream.range(0, 30).forEach(i -> deliver("d" + i, "wrong"));
        assertThat(log().orElseThrow().deliveries()).hasSize(HookLog.KEPT);

        bench.delete("deploy", false);

        assertThat(log()).isEmpty();
    }

    @Test
    void theSecretObeysItsScope() {
        assertThat(((Outcome.Invalid) save(HOOK + "," + PARAMS)).problems().toString())
                .contains("hook.secret", "there is no secret s");
        setSecret(Optional.of(List.of("other-*")));
        assertThat(((Outcome.Invalid) save(HOOK + "," + PARAMS)).problems().toString())
                .contains("hook.secret", "is for other jobs");

        saveWithHook("");

        assertThat(setSecret(Optional.empty())).isInstanceOf(Outcome.AccessRefused.class);
        assertThat(setSecret(Optional.of(List.of("other-*")))).isInstanceOf(Outcome.AccessRefused.class);
    }

    @Test
    void aWrongHookNamesAllItsFields() {
        assertThat(problems(
                        "'hook':{'secret':'a b','verify':'github','params':{'x':'x'},'when':{'/a~2':true}}," + PARAMS))
                .extracting(Problem::field)
                .containsExactlyInAnyOrder(
                        "hook.secret", "hook.params.x", "hook.params.x", "hook.when./a~2", "hook.params");
        assertThat(problems("'hook':{'secret':'s','verify':'none','if':1}"))
                .extracting(Problem::field)
                .containsExactlyInAnyOrder("hook.verify", "hook.if");
    }

    private static String tokenHook(String more) {
        return "'hook':{'secret':'s','verify':'token','params':{'n':'/n'}" + more + "}," + PARAMS;
    }

    @Test
    void p33DedupeShortensTheTimeForEqualBodiesOnly() {
        setSecret(Optional.of(List.of()));
        save(tokenHook(",'dedupe':'1h'"));
        Instant first = bench.now;
        deliver("body-0a", "1");
        deliver("id-0a", "1");
        bench.finishAll(ExecutionState.SUCCESS);
        bench.pass(Duration.ofMinutes(59));
        bench.restart(MissedFirings.Reason.NO_LEADER);
        assertThat(deliver("body-0a", "1")).isInstanceOf(Outcome.Repeated.class);

        bench.pass(Duration.ofMinutes(1));

        assertThat(deliver("body-0a", "1", first)).as("forwarded again").isInstanceOf(Outcome.Repeated.class);
        assertThat(deliver("id-0a", "1")).isInstanceOf(Outcome.Repeated.class);
        assertThat(deliver("body-0a", "1")).isInstanceOf(Outcome.Delivered.class);
        bench.restart(MissedFirings.Reason.NO_LEADER);
        assertThat(deliver("body-0a", "1")).isInstanceOf(Outcome.Repeated.class);
        assertThat(bench.executions("deploy")).hasSize(3);
    }

    @Test
    void wrongOptionsAreRefused() {
        for (String dedupe : List.of("25h", "-1s", "soon")) {
            assertThat(problems(tokenHook(",'dedupe':'" + dedupe + "'")))
                    .extracting(Problem::field)
                    .containsExactly("hook.dedupe");
        }
        assertThat(problems("'hook':{'secret':'s','verify':'github','dedupe':'0s','when':{'a':'b','header:':'b'}}"))
                .extracting(Problem::field)
                .containsExactlyInAnyOrder("hook.dedupe", "hook.when.a", "hook.when.header:");
    }
}
