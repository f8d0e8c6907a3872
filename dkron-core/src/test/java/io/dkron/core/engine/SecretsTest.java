package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.problem.Problem;
import io.dkron.core.secret.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {
    private final Bench bench = Bench.led();

    private Outcome set(String name, String... jobs) {
        Secret secret = new Secret(name, "c2VhbGVk", "k1", List.of(jobs), Bench.START, "anna");
        return change(name, Optional.of(secret));
    }

    private Outcome change(String name, Optional<Secret> secret) {
        return change(name, secret, Optional.empty());
    }

    private Outcome change(String name, Optional<Secret> secret, Optional<String> replaces) {
        Request request = bench.request();
        bench.step(EngineSamples.changeSecret(bench.now, request, name, secret, replaces));
        return bench.answer(request);
    }

    private static JobDefinition using(String secret, String job) {
        return JobDefinition.named(job)
                .schedule("@manually")
                .executor("shell")
                .executorConfig(Map.of("command", "true", "env_secrets", "PGPASSWORD=" + secret))
                .build();
    }

    private Outcome save(String job, String secret) {
        Request request = bench.request();
        bench.step(new Event.Save(bench.now, request, using(secret, job), List.of(), Condition.NONE, false, false));
        return bench.answer(request);
    }

    @Test
    void aJobRefersToSecretsThatExistAndKeepsThem() {
        assertThat(save("backup", "db"))
                .isEqualTo(new Outcome.Invalid(List.of(new Problem(
                        "executor_config.env_secrets",
                        "there is no secret db; an admin can set it by: dkron secret set db"))));
        assertThat(set("db")).isEqualTo(new Outcome.AccessChanged());
        assertThat(save("backup", "db")).isInstanceOf(Outcome.Saved.class);
        assertThat(change("db", Optional.empty()))
                .isEqualTo(new Outcome.AccessRefused("the secret db is used by backup"));

        bench.restart(Reason.DOWN); // the next leader reads them from the store
        assertThat(change("db", Optional.empty()))
                .isEqualTo(new Outcome.AccessRefused("the secret db is used by backup"));
        assertThat(save("backup", "other")).isInstanceOf(Outcome.Invalid.class);
        assertThat(set("other")).isEqualTo(new Outcome.AccessChanged());
        assertThat(save("backup", "other")).isInstanceOf(Outcome.Saved.class);
        assertThat(change("db", Optional.empty())).isEqualTo(new Outcome.AccessChanged());
        assertThat(change("db", Optional.empty())).isEqualTo(new Outcome.AccessRefused("there is no secret db"));
    }

    @Test
    void aRecordThatTheStoreCannotTakeIsRefusedBeforeItsCommit() {
        Bench small = Bench.led(SimulationTest.SMALLEST);
        Secret large =
                new Secret("db", "c2VhbGVk", "k1", Collections.nCopies(20_000, "billing-*"), Bench.START, "anna");
        Request request = small.request();

        small.step(EngineSamples.changeSecret(small.now, request, "db", Optional.of(large), Optional.empty()));

        assertThat(small.answer(request))
                .isInstanceOfSatisfying(
                        Outcome.CapacityExceeded.class,
                        refusal -> assertThat(refusal.reason())
                                .startsWith("The secret db takes")
                                .endsWith("too large for the store."));
        assertThat(small.store.get(StoredKinds.SECRETS.key(small.layout.keys(), "db")))
                .isEmpty();
    }

    @Test
    void aRestoreNamesTheSecretsThatItsJobsLack() {
        List<Job> jobs = Stream.of("db", "other")
                .map(secret -> new Job(using(secret, "uses-" + secret), JobState.created("u", Bench.START)))
                .toList();
        set("db");
        assertThat(restore(jobs))
                .isEqualTo(new Outcome.Invalid(List.of(new Problem(
                        "jobs[1].executor_config.env_secrets",
                        "there is no secret other; an admin can set it by: dkron secret set other"))));
        set("other");
        assertThat(restore(jobs)).isInstanceOf(Outcome.Restored.class);
    }

    private Outcome restore(List<Job> jobs) {
        Request request = bench.request();
        bench.step(new Event.Restore(bench.now, request, jobs, false));
        return bench.answer(request);
    }

    @Test
    void whatKeepsAPartDoesNotUndoAChangeOfSomebodyElse() {
        Secret old = new Secret("db", "b2xk", "k1", List.of(), Bench.START, "anna");
        Secret fresh = new Secret("db", "bmV3", "k1", List.of(), Bench.START, "ben");
        Secret resealed = new Secret("db", "b2xkMg==", "k2", List.of(), Bench.START, "anna");
        change("db", Optional.of(old));
        change("db", Optional.of(fresh));
        assertThat(change("db", Optional.of(resealed), Optional.of(old.sealed())))
                .isEqualTo(
                        new Outcome.AccessRefused("somebody else changed the secret db at the same time; try again"));
        assertThat(change("db", Optional.of(old), Optional.of(fresh.sealed()))).isEqualTo(new Outcome.AccessChanged());
        assertThat(change("db", Optional.of(old), Optional.of(fresh.sealed()))).isEqualTo(new Outcome.AccessChanged());
    }

    @Test
    void aSecretForSomeJobsIsRefusedToOthers() {
        set("db", "billing-*", "team=billing");
        assertThat(save("billing-1", "db")).isInstanceOf(Outcome.Saved.class);
        assertThat(save("sales", "db"))
                .isEqualTo(new Outcome.Invalid(List.of(
                        new Problem("executor_config.env_secrets", "the secret db is for other jobs than this one"))));
        assertThat(set("db", "sales"))
                .isEqualTo(new Outcome.AccessRefused("the secret db is used by other jobs too: billing-1"));
    }

    private static Caller caller(String name, String... grants) {
        return new Caller(
                name,
                Stream.of(grants).map(text -> Grant.parse(text).orElseThrow()).toList());
    }

    /** Saves the job ops-mine with team=billing, which both kinds of scope cover. */
    private Outcome saveAs(Caller caller, boolean dryRun) {
        JobDefinition job = using("db", "ops-mine")
                .with()
                .metadata(new TreeMap<>(Map.of("team", "billing")))
                .build();
        Request request = bench.request().by(caller);
        bench.step(new Event.Save(bench.now, request, job, List.of(), Condition.NONE, false, dryRun));
        return bench.answer(request);
    }

    @ParameterizedTest
    @CsvSource({
        "ops-*, edit@dkron_server=any:ops-*, true",
        "ops-*, edit@dkron_server=any:ops-m*, true",
        "ops-*, edit@dkron_server=any:ops-mine, true",
        "*-mine, edit@dkron_server=any:o*-mine, true",
        "team=bill*, edit@dkron_server=any:team=billing, true",
        "*, edit@dkron_server=any:team=billing, true",
        "ops-*, edit, true",
        "ops-*, edit@dkron_server=any:team=billing, false",
        "team=billing, edit@dkron_server=any:ops-*, false",
        "ops-*, edit@dkron_server=any:o*, false",
        "ops-*, edit@dkron_server=any:*-mine, false",
        "ops-mine, edit@dkron_server=any:ops-*, false",
        "team=billing, edit@dkron_server=any:team=*, false",
        "ops-*, edit@dkron_server=any:team=billing run:ops-*, false",
        "ops-*, edit@dkron_server=any:team=billing edit@dkron_server=any:ops-other, false"
    })
    void theGrantOfWhoeverSavesMustLieWithinTheScopeOfTheSecret(String scope, String grants, boolean allowed) {
        set("db", scope);
        Caller anna = caller("anna", grants.split(" "));

        assertThat(saveAs(anna, true)).isInstanceOf(allowed ? Outcome.Checked.class : Outcome.Invalid.class);
        assertThat(saveAs(anna, false)).isInstanceOf(allowed ? Outcome.Saved.class : Outcome.Invalid.class);
    }

    @Test
    void aSecretWithoutAScopeIsClosedToLimitedEditors() {
        set("db");

        assertThat(saveAs(caller("anna", "edit@dkron_server=any:team=billing"), false))
                .isInstanceOfSatisfying(
                        Outcome.Invalid.class,
                        refusal -> assertThat(refusal.problems().get(0).message())
                                .endsWith("dkron secret set db --keep-value --caller anna"));
        assertThat(saveAs(caller("ben", "edit"), false)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void aSecretCanNameItsCallers() {
        for (List<String> scopes : List.of(List.of("ops-*"), List.<String>of())) {
            change("db", Optional.of(new Secret("db", "c2VhbGVk", "k1", scopes, List.of("token:ci"), Bench.START, "")));
            bench.restart(Reason.DOWN);

            assertThat(saveAs(caller("token:ci", "edit@dkron_server=any:team=billing"), false))
                    .isInstanceOf(Outcome.Saved.class);
            assertThat(saveAs(caller("ci", "edit@dkron_server=any:team=billing"), false))
                    .isInstanceOf(Outcome.Invalid.class);
        }
    }

    private Account addToken(String name, Optional<Instant> expires, String grant) {
        Account token = new Account(
                Account.Kind.TOKEN,
                name,
                caller(name, grant).grants(),
                "hash",
                Bench.START,
                "",
                expires,
                Optional.empty());
        changeAccess(new AccountChange.Put(token, Optional.of(false)));
        return token;
    }

    private void changeAccess(AccountChange change) {
        Request request = bench.request();
        bench.step(new Event.ChangeAccess(bench.now, request, List.of(change)));
        assertThat(bench.answer(request)).isEqualTo(new Outcome.AccessChanged());
    }

    @Test
    void aNewTokenDoesNotInheritTheSecretsOfARevokedOneOfItsName() {
        String grant = "edit@dkron_server=any:team=billing";
        addToken("admin", Optional.empty(), "admin");
        Account token = addToken("ci", Optional.empty(), grant);
        List<String> callers = List.of("token:ci", "ci");
        change("db", Optional.of(new Secret("db", "c2VhbGVk", "k1", List.of(), callers, Bench.START, "")));

        changeAccess(new AccountChange.Remove(token.id()));
        addToken("ci", Optional.empty(), grant);
        bench.restart(Reason.DOWN);

        assertThat(saveAs(caller("token:ci", grant), false)).isInstanceOf(Outcome.Invalid.class);
        assertThat(saveAs(caller("ci", grant), false)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void theCommandThatReplacesATokenKeepsItsLifetime() {
        addToken("admin", Optional.empty(), "admin");
        addToken("ci", Optional.of(Bench.START.plus(Duration.ofHours(720)).minusMillis(3)), "edit:team=billing");
        set("db", "team=billing");

        Outcome.Invalid refusal = (Outcome.Invalid) saveAs(caller("token:ci", "edit:team=billing"), false);

        assertThat(refusal.problems().get(0).message())
                .contains("dkron token add ci --role edit:team=billing --nodes dkron_server=any --expires-in 720h");
    }

    @Test
    void aStoredJobKeepsItsSecretButOnlyAnEntitledCallerChangesIt() {
        set("db", "ops-*");
        saveAs(Caller.SYSTEM, false);
        Caller anna = caller("anna", "edit@dkron_server=any:team=billing");
        Request run = bench.request().by(anna);
        bench.step(new Event.Run(bench.now, run, new JobName("ops-mine"), false));

        assertThat(bench.answer(run)).isInstanceOf(Outcome.RunStarted.class);
        assertThat(saveAs(anna, false))
                .isEqualTo(new Outcome.Invalid(List.of(new Problem(
                        "executor_config.env_secrets",
                        "the secret db is not available to anna, whose grant does not lie within its scope;"
                                + " an admin can allow it by: dkron secret set db --keep-value --caller anna"))));
        assertThat(saveAs(caller("lint", "read"), true)).isInstanceOf(Outcome.Checked.class);
    }
}
