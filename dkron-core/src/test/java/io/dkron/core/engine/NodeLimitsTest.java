package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.cluster.Member;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.secret.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLimitsTest {
    private static final Caller BILLING = caller("edit@team=billing:billing-*");
    private static final RetryPolicy RETRY_ONCE = new RetryPolicy(1, "0s", "1s", 1, 0);

    private final Bench bench = Bench.led();

    private static Caller caller(String... grants) {
        return new Caller(
                "anna",
                Stream.of(grants).map(text -> Grant.parse(text).orElseThrow()).toList());
    }

    private static JobDefinition.Builder job(String name, String... tags) {
        TreeMap<String, String> all = new TreeMap<>();
        Stream.of(tags).map(tag -> tag.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        return Bench.manual(name).tags(all);
    }

    private Outcome save(Caller caller, JobDefinition.Builder job, boolean dryRun) {
        Request request = bench.request().by(caller);
        bench.step(new Event.Save(bench.now, request, job.build(), List.of(), Condition.NONE, false, dryRun));
        return bench.answer(request);
    }

    @ParameterizedTest
    @CsvSource({
        "team=billing, true",
        "team=billing:1, true",
        "team=billing zone=a:2, true",
        "team=billing2, false",
        "team=shop:1, false",
        "team=, false",
        "zone=billing, false"
    })
    void aSavedJobMustCarryTheTags(String tags, boolean allowed) {
        JobDefinition.Builder job = job("billing-1", tags.split(" "));

        assertThat(save(BILLING, job, true)).isInstanceOf(allowed ? Outcome.Checked.class : Outcome.Forbidden.class);
        assertThat(save(BILLING, job, false)).isInstanceOf(allowed ? Outcome.Saved.class : Outcome.Forbidden.class);
    }

    @Test
    void aStoredJobWithoutTheTagsCanBeRunAndCanBeSavedOnlyWithThem() {
        bench.save(job("billing-1"));
        Request run = bench.request().by(BILLING);
        bench.step(new Event.Run(bench.now, run, new JobName("billing-1"), false));

        assertThat(bench.answer(run)).isInstanceOf(Outcome.RunStarted.class);
        assertThat(save(BILLING, job("billing-1"), false))
                .isEqualTo(new Outcome.Forbidden(Role.EDIT, Optional.of(new JobName("billing-1"))));
        assertThat(save(BILLING, job("billing-1", "team=billing"), false)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void theNodesOfOneGroupDoNotCombineWithTheJobsOfAnother() {
        Caller both = caller("read", "edit@team=billing:billing-*", "edit@team=shop:shop-*");

        assertThat(save(both, job("shop-1", "team=shop"), false)).isInstanceOf(Outcome.Saved.class);
        assertThat(save(both, job("shop-2", "team=billing"), false)).isInstanceOf(Outcome.Forbidden.class);
    }

    @Test
    void anEditorOfAllJobsOnSomeNodesDoesNotGetEverySecret() {
        Secret secret = new Secret("db", "c2VhbGVk", "k1", List.of("ops-*"), Bench.START, "");
        JobDefinition job = job("ops-mine", "team=billing").build();

        assertThat(secret.isAvailableTo(caller("edit@team=billing"), job)).isFalse();
        assertThat(secret.isAvailableTo(caller("edit@team=billing:ops-*"), job)).isTrue();
    }

    @Test
    void aRetryDoesNotCarryANewCommandToANodeThatTheJobHasLeft() {
        bench.members(bench.member("server"), bench.member("own", Map.of("team", "billing")));
        bench.save(job("billing-1").retry(RETRY_ONCE));
        bench.run("billing-1");
        save(
                caller("edit@team=billing@dkron_server=any"),
                job("billing-1", "team=billing").retry(RETRY_ONCE),
                false);

        bench.finishAll(ExecutionState.FAILED);
        bench.passInSeconds(10);

        assertThat(bench.executions("billing-1"))
                .filteredOn(execution -> execution.attempt() == 2)
                .extracting(execution -> execution.node() + " " + execution.state())
                .containsExactlyInAnyOrder("own RUNNING", "server FAILED");
    }

    private Member agent(String name, String team) {
        Member like = bench.member(name, Map.of("team", team, Member.SERVER_TAG, "false"));
        return new Member(like.id(), name, like.address(), 1, 2, false, like.tags(), like.status(), like.journalId());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            anna         | edit:billing-*           | dkron user change anna --nodes dkron_server=any
            anna         | edit@n=s1                | dkron user change anna --nodes dkron_server=any --nodes n=s1
            token:deploy | edit:billing-*           | dkron token add deploy --role 'edit:billing-*' --nodes dkron_server=any
            oidc:anna    | edit:billing-*           | edit@dkron_server=any:billing-* in the setting oidc-grants
            cert:deploy  | edit:billing-*           | edit@dkron_server=any:billing-* in the setting http-client-grants
            """)
    void aLimitedEditorCannotSaveAJobThatRunsOnAServer(String name, String grant, String remedy) {
        bench.members(bench.member("s1"));
        Caller limited = new Caller(name, caller(grant).grants());

        for (boolean dryRun : List.of(true, false)) {
            assertThat(save(limited, job("billing-1", "n=s1"), dryRun))
                    .isInstanceOfSatisfying(
                            Outcome.Invalid.class,
                            refusal -> assertThat(refusal.problems().get(0).message())
                                    .contains("the server s1")
                                    .endsWith(remedy));
        }
    }

    @ParameterizedTest
    @CsvSource({"edit, n=s1", "edit@dkron_server=any:billing-*, n=s1", "edit@dkron_server=true, dkron_server=true"})
    void anAdminCanAllowServers(String grant, String tag) {
        bench.members(bench.member("s1", Map.of(Member.SERVER_TAG, "true")));
        save(caller(grant), job("billing-1", tag), false);

        bench.run("billing-1");

        assertThat(bench.executions("billing-1")).extracting(Execution::node).containsExactly("s1");
    }

    @Test
    void oneGrantDoesNotOpenTheServersToTheJobsOfAnother() {
        Caller both = caller("edit@dkron_server=any:shop-*", "edit:billing-*");

        assertThat(save(both, job("billing-1"), false)).isInstanceOf(Outcome.Invalid.class);
        assertThat(save(both, job("billing-1", "dkron_server=true", "later=yes"), false))
                .isInstanceOf(Outcome.Invalid.class);
    }

    @Test
    void aServerThatGetsTheTagsLaterDoesNotRunTheJobOfALimitedEditor() {
        bench.members(bench.member("s1"), agent("a1", "billing"));
        assertThat(save(BILLING, job("billing-1", "team=billing"), true))
                .isInstanceOfSatisfying(
                        Outcome.Checked.class,
                        checked -> assertThat(checked.job().definition().tags())
                                .containsEntry(Member.SERVER_TAG, "false"));
        save(BILLING, job("billing-1", "team=billing"), false);
        bench.members(bench.member("s1", Map.of("team", "billing", Member.SERVER_TAG, "true")), agent("a1", "billing"));

        bench.run("billing-1");

        assertThat(bench.executions("billing-1")).extracting(Execution::node).containsExactly("a1");
    }

    @Test
    void aNodeThatRunsNoJobsIsNeverChosen() {
        Member server = bench.member("server", Map.of(Member.RUN_JOBS_TAG, "false"));
        bench.members(server, bench.member("agent"));
        bench.save(job("everywhere"));
        bench.save(job("there", Member.RUN_JOBS_TAG + "=false"));

        bench.run("everywhere");

        assertThat(bench.executions("everywhere")).extracting(Execution::node).containsExactly("agent");
        assertThat(bench.run("there")).isInstanceOf(Outcome.NoTarget.class);
    }

    private Outcome put(Request request, String user, String grant) {
        Account account = new Account(
                Account.Kind.USER,
                user,
                caller(grant).grants(),
                "hash " + request.id(),
                Bench.START,
                "",
                Optional.empty(),
                Optional.empty());
        bench.step(
                new Event.ChangeAccess(bench.now, request, List.of(new AccountChange.Put(account, Optional.empty()))));
        return bench.answer(request);
    }
}
