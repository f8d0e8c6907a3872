package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.problem.Problem;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AccessTest {
    private static final Caller BILLING =
            new Caller("anna", List.of(grant("edit@dkron_server=any:team=billing"), grant("run:nightly-*")));

    private final Bench bench = Bench.led();

    private static Grant grant(String text) {
        return Grant.parse(text).orElseThrow();
    }

    private Account account(Kind kind, String name, String... grants) {
        return new Account(
                kind,
                name,
                Arrays.stream(grants).map(AccessTest::grant).toList(),
                "hash of " + name,
                Bench.START,
                "",
                Optional.empty(),
                Optional.empty());
    }

    private static Account session(Account owner) {
        return session("s-" + owner.name(), owner, Bench.START.plusSeconds(100));
    }

    private static Account session(String name, Account owner, Instant ends) {
        return new Account(
                Kind.SESSION,
                name,
                List.of(),
                name,
                Bench.START,
                owner.name(),
                Optional.of(ends),
                Optional.of(owner.id()));
    }

    private Outcome change(AccountChange... changes) {
        Request request = bench.request();
        bench.step(new Event.ChangeAccess(bench.now, request, List.of(changes)));
        return bench.answer(request);
    }

    private static AccountChange put(Account account) {
        return new AccountChange.Put(account, Optional.empty());
    }

    private List<String> stored() {
        return stored(bench);
    }

    private static List<String> stored(Bench bench) {
        String prefix = bench.layout.keys().accounts();
        return bench.store.list(prefix, "", 100).entries().stream()
                .map(entry -> entry.key().substring(prefix.length()))
                .toList();
    }

    @Test
    void accountsAreStoredAndGoWithTheirSessions() {
        Account anna = account(Kind.USER, "anna", "admin");
        Account deploy = account(Kind.TOKEN, "deploy", "edit:team=billing", "read");
        assertThat(change(put(anna), put(deploy), put(session(deploy)))).isEqualTo(new Outcome.AccessChanged());
        assertThat(stored()).containsExactly("session/s-deploy", "token/deploy", "user/anna");
        assertThat(AccountRecords.JSON.read(bench.store
                        .get(bench.layout.keys().account("token", "deploy"))
                        .orElseThrow()
                        .value()))
                .isEqualTo(deploy);

        bench.restart(Reason.DOWN);
        assertThat(change(new AccountChange.Remove(deploy.id()))).isEqualTo(new Outcome.AccessChanged());
        assertThat(stored()).containsExactly("user/anna");
        assertThat(change(new AccountChange.Remove(deploy.id()))).isInstanceOf(Outcome.AccessRefused.class);
    }

    private static VerifiedAccess shown(Account account, Account owner) {
        return new VerifiedAccess.ByAccount(account.id(), account.secret(), owner.grants());
    }

    private static Account withPassword(Account user, String hash) {
        return new Account(
                user.kind(), user.name(), user.grants(), hash, user.created(), "", Optional.empty(), Optional.empty());
    }

    /** Whether a change by that sender reaches the store. */
    private boolean admits(VerifiedAccess access) {
        Request request = bench.request().verifiedBy(Optional.of(access));
        bench.step(new Event.Pause(bench.now, request, true));
        boolean stored = bench.store.get(bench.layout.keys().paused()).isPresent();
        assertThat(bench.answer(request)).isEqualTo(stored ? new Outcome.PauseSet(true) : new Outcome.AccessRevoked());
        bench.step(new Event.Pause(bench.now, bench.request(), false));
        return stored;
    }

    @Test
    void p54AnAnonymousSenderIsRefusedWhileThereIsAnAccount() {
        VerifiedAccess anonymous = new VerifiedAccess.Anonymous();
        assertThat(admits(anonymous)).isTrue();
        change(put(account(Kind.TOKEN, "root", "admin")));
        assertThat(admits(anonymous)).isFalse();
        change(new AccountChange.RemoveAll());
        assertThat(admits(anonymous)).isTrue();
    }

    @Test
    void p54OnlyTheSenderWhoseAccountHasLostSomethingIsRefused() {
        Account root = account(Kind.TOKEN, "root", "admin");
        Account deploy = account(Kind.TOKEN, "deploy", "edit");
        Account anna = account(Kind.USER, "anna", "edit");
        List<VerifiedAccess> senders =
                List.of(shown(root, root), shown(deploy, deploy), shown(anna, anna), shown(session(anna), anna));
        change(put(root), put(deploy), put(anna), put(session(anna)));
        change(put(account(Kind.USER, "anna", "edit", "work")));
        assertThat(senders).map(this::admits).containsExactly(true, true, true, true);

        change(put(account(Kind.USER, "anna", "read")));
        assertThat(senders).map(this::admits).containsExactly(true, true, false, false);
        change(put(anna), new AccountChange.Remove(session(anna).id()));
        assertThat(senders).map(this::admits).containsExactly(true, true, true, false);
        change(put(withPassword(anna, "new")), new AccountChange.Remove(deploy.id()));
        assertThat(senders).map(this::admits).containsExactly(true, false, false, false);

        change(put(withPassword(deploy, "another token of that name")));
        bench.restart(Reason.DOWN);
        assertThat(senders).map(this::admits).containsExactly(true, false, false, false);
    }

    @Test
    void p54ATokenThatHasExpiredSinceItsAdmissionIsRefusedWithItsSession() {
        Account deploy = account(Kind.TOKEN, "deploy", "edit").expiring(bench.now.plusSeconds(5));
        change(put(account(Kind.TOKEN, "root", "admin")), put(deploy), put(session(deploy)));
        List<VerifiedAccess> senders = List.of(shown(deploy, deploy), shown(session(deploy), deploy));
        assertThat(senders).map(this::admits).containsExactly(true, true);

        bench.pass(Duration.ofSeconds(5));

        assertThat(senders).map(this::admits).containsExactly(false, false);
    }

    @Test
    void aChangeFromAnOldCopyOfAUserUndoesNeitherANewPasswordNorNewGrants() {
        Account anna = account(Kind.USER, "anna", "edit");
        Account reader = account(Kind.USER, "anna", "read");
        change(put(account(Kind.TOKEN, "root", "admin")), put(withPassword(anna, "reset")));

        change(new AccountChange.Put(reader, Optional.of(true), Set.of(AccountChange.Part.SECRET), List.of()));
        assertThat(storedUser("anna")).isEqualTo(withPassword(reader, "reset"));
        change(new AccountChange.Put(
                withPassword(anna, "own"), Optional.of(true), Set.of(AccountChange.Part.GRANTS), List.of()));
        assertThat(storedUser("anna")).isEqualTo(withPassword(reader, "own"));
    }

    @Test
    void newRolesFromAnOldCopyDoNotLiftANewLimitToNodes() {
        Account limited = account(Kind.USER, "anna", "read@team=billing");
        change(put(account(Kind.TOKEN, "root", "admin")), put(limited));
        Function<String, AccountChange> editor = seen -> new AccountChange.Put(
                account(Kind.USER, "anna", seen.replace("read", "edit")),
                Optional.of(true),
                Set.of(),
                account(Kind.USER, "anna", seen).grants());

        assertThat(change(editor.apply("read"))).isInstanceOf(Outcome.AccessRefused.class);
        assertThat(storedUser("anna")).isEqualTo(limited);

        for (int repetition = 0; repetition < 2; repetition++) {
            assertThat(change(editor.apply("read@team=billing"))).isEqualTo(new Outcome.AccessChanged());
            assertThat(storedUser("anna")).isEqualTo(account(Kind.USER, "anna", "edit@team=billing"));
        }
    }

    private Account storedUser(String name) {
        String key = bench.layout.keys().account("user", name);
        return AccountRecords.JSON.read(bench.store.get(key).orElseThrow().value());
    }

    @Test
    void p54AHooksSecretCountsUntilItGetsAnotherValue() {
        VerifiedAccess sender = new VerifiedAccess.BySecret("hook", Bench.START);
        assertThat(admits(sender)).isFalse();
        setSecret("sealed", Bench.START);
        assertThat(admits(sender)).isTrue();
        setSecret("sealed again", Bench.START);
        bench.restart(Reason.DOWN);
        assertThat(admits(sender)).isTrue();
        setSecret("another value", Bench.START.plusNanos(1));
        assertThat(admits(sender)).isFalse();
    }

    private void setSecret(String sealed, Instant changed) {
        Secret secret = new Secret("hook", sealed, "key", List.of(), changed, "");
        bench.step(new Event.ChangeRecord(
                bench.now, bench.request(), RecordChange.of(StoredKinds.SECRETS, "hook", Optional.of(secret))));
    }

    @Test
    void aSessionGoesWithTheNextChangeAfterItsTime() {
        Account anna = account(Kind.USER, "anna", "admin");
        change(put(anna), put(session(anna)));
        bench.now = bench.now.plusSeconds(101);
        change(put(account(Kind.USER, "ben", "read")));
        assertThat(stored()).containsExactly("user/anna", "user/ben");
    }

    @Test
    void manyGoWithoutTooLargeABatch() {
        Bench small = Bench.led(new Limits(32, 256 << 10, 128 << 10)); // its store throws at a batch that is too large
        Account anna = account(Kind.USER, "anna", "admin");
        Account ben = account(Kind.USER, "ben", "read");
        changeEach(small, List.of(put(anna), put(ben)));
        changeEach(small, sessions("expired", ben, small.now.plusSeconds(100)));
        small.now = small.now.plusSeconds(101);
        changeEach(small, List.of(put(account(Kind.USER, "carl", "read"))));
        assertThat(stored(small)).containsExactly("user/anna", "user/ben", "user/carl");

        changeEach(small, sessions("open", ben, small.now.plusSeconds(100)));
        changeEach(small, List.of(new AccountChange.Remove(ben.id())));
        assertThat(stored(small)).containsExactly("user/anna", "user/carl");

        changeEach(small, sessions("last", anna, small.now.plusSeconds(100)));
        changeEach(small, List.of(new AccountChange.RemoveAll()));
        assertThat(stored(small)).isEmpty();
    }

    private static List<AccountChange> sessions(String name, Account owner, Instant end) {
        return IntStream.range(0, 60)
                .mapToObj(i -> put(session(name + i, owner, end)))
                .toList();
    }

    private static void changeEach(Bench bench, List<AccountChange> changes) {
        for (AccountChange change : changes) {
            Request request = bench.request();
            bench.step(new Event.ChangeAccess(bench.now, request, List.of(change)));
            assertThat(bench.answer(request)).isEqualTo(new Outcome.AccessChanged());
        }
    }

    @Test
    void somebodyStaysWhoMayDoEverything() {
        Account anna = account(Kind.USER, "anna", "admin");
        assertThat(change(put(account(Kind.USER, "ben", "edit")))).isInstanceOf(Outcome.AccessRefused.class);
        change(put(anna), put(account(Kind.USER, "ben", "edit")));
        assertThat(change(new AccountChange.Remove(anna.id()))).isInstanceOf(Outcome.AccessRefused.class);
        assertThat(change(put(account(Kind.USER, "anna", "edit")))).isInstanceOf(Outcome.AccessRefused.class);
        assertThat(stored()).containsExactly("user/anna", "user/ben");
        assertThat(change(new AccountChange.RemoveAll())).isEqualTo(new Outcome.AccessChanged());
        assertThat(stored()).isEmpty();
    }

    @Test
    void anExpiredAdminDoesNotCountAndTheOneOfTheSettingsDoes() {
        Account anna = account(Kind.USER, "anna", "admin");
        Account shortly = new Account(
                Kind.TOKEN,
                "shortly",
                List.of(grant("admin")),
                "hash",
                Bench.START,
                "",
                Optional.of(Bench.START.plusSeconds(100)),
                Optional.empty());
        change(put(anna), put(shortly));
        bench.now = bench.now.plusSeconds(101);
        AccountChange remove = new AccountChange.Remove(anna.id());
        assertThat(change(remove)).isInstanceOf(Outcome.AccessRefused.class);

        for (String stored : List.of("anna", "token:shortly")) {
            assertThat(changeBy(stored, remove)).isInstanceOf(Outcome.AccessRefused.class);
        }
        assertThat(changeBy("root", remove)).isEqualTo(new Outcome.AccessChanged());
    }

    private Outcome changeBy(String admin, AccountChange change) {
        Request request = bench.request().by(new Caller(admin, List.of(grant("admin"))));
        bench.step(new Event.ChangeAccess(bench.now, request, List.of(change)));
        return bench.answer(request);
    }

    @Test
    void aNameThatIsTakenIsRefusedUnlessItIsTheSameRequestAgain() {
        AccountChange first = new AccountChange.Put(account(Kind.USER, "anna", "admin"), Optional.of(false));
        AccountChange other = new AccountChange.Put(account(Kind.USER, "anna", "admin", "read"), Optional.of(false));
        AccountChange unknown = new AccountChange.Put(account(Kind.USER, "ben", "read"), Optional.of(true));
        assertThat(change(first)).isEqualTo(new Outcome.AccessChanged());
        assertThat(change(first)).isEqualTo(new Outcome.AccessChanged());
        assertThat(change(other)).isEqualTo(new Outcome.AccessRefused("there is a user anna already"));
        assertThat(change(unknown)).isEqualTo(new Outcome.AccessRefused("there is no user ben"));
    }

    @Test
    void sessionsEndThoughTheirOwnerHasNoAccount() {
        Account anna = account(Kind.USER, "anna", "admin");
        Account guest = account(Kind.USER, "oidc:ben", "read");
        assertThat(change(put(anna), put(session(guest)))).isEqualTo(new Outcome.AccessChanged());
        assertThat(change(new AccountChange.Remove(guest.id()))).isEqualTo(new Outcome.AccessChanged());
        assertThat(stored()).containsExactly("user/anna");
        assertThat(change(new AccountChange.Remove(guest.id()))).isInstanceOf(Outcome.AccessRefused.class);
    }

    @Test
    void aBrokenAccountGivesNothingAndCanBeRemoved() {
        change(put(account(Kind.USER, "anna", "admin")));
        String key = bench.layout.keys().account("token", "old");
        bench.store.commit(new Batch().put(key, "{".getBytes(StandardCharsets.UTF_8)));
        bench.restart(Reason.DOWN);
        assertThat(change(new AccountChange.Remove(new Account.Owner(Kind.TOKEN, "old"))))
                .isEqualTo(new Outcome.AccessChanged());
        assertThat(stored()).containsExactly("user/anna");
    }

    // ------------------------------------------------------------------ what a caller may do with jobs

    private static JobDefinition.Builder job(String name, String team) {
        return Bench.manual(name).metadata(new TreeMap<>(Map.of("team", team)));
    }

    private Outcome ask(java.util.function.Function<Request, Event.Command> event) {
        Request request = bench.request().by(BILLING);
        bench.step(event.apply(request));
        return bench.answer(request);
    }

    private Outcome save(JobDefinition.Builder job, boolean dryRun) {
        return ask(
                request -> new Event.Save(bench.now, request, job.build(), List.of(), Condition.NONE, false, dryRun));
    }

    private static Outcome forbidden(Role role, String job) {
        return new Outcome.Forbidden(role, Optional.of(new JobName(job)));
    }

    @Test
    void aJobCanNeitherBeTakenFromOthersNorGivenToThem() {
        bench.save(job("sales", "sales"));
        assertThat(save(job("mine", "billing"), false)).isInstanceOf(Outcome.Saved.class);
        assertThat(save(job("sales", "billing"), false)).isEqualTo(forbidden(Role.EDIT, "sales"));
        assertThat(save(job("mine", "sales"), false)).isEqualTo(forbidden(Role.EDIT, "mine"));
        assertThat(save(job("sales", "billing"), true)).isEqualTo(forbidden(Role.READ, "sales"));
        assertThat(save(job("new", "sales"), true)).isInstanceOf(Outcome.Checked.class);
        assertThat(bench.job("sales").definition().metadata()).containsEntry("team", "sales");
        assertThat(bench.job("mine").definition().metadata()).containsEntry("team", "billing");
    }

    @Test
    void whatTheCallerMaySeeIsForbiddenAndWhatItMayNotSeeIsNotThere() {
        bench.save(job("sales", "sales"));
        bench.save(job("nightly-1", "sales"));
        assertThat(ask(r -> new Event.Run(bench.now, r, new JobName("nightly-1"), false)))
                .isNotInstanceOf(Outcome.Forbidden.class);
        assertThat(ask(r -> new Event.Delete(bench.now, r, new JobName("nightly-1"), Condition.NONE, false)))
                .isEqualTo(forbidden(Role.EDIT, "nightly-1"));
        assertThat(ask(r -> new Event.Delete(bench.now, r, new JobName("sales"), Condition.NONE, false)))
                .isEqualTo(new Outcome.JobNotFound(new JobName("sales")));
        assertThat(ask(r -> new Event.Toggle(bench.now, r, new JobName("sales"), Condition.NONE, Optional.empty())))
                .isEqualTo(new Outcome.JobNotFound(new JobName("sales")));
        assertThat(ask(r -> new Event.Pause(bench.now, r, true)))
                .isEqualTo(new Outcome.Forbidden(Role.ADMIN, Optional.empty()));
        assertThat(ask(r -> new Event.ChangeAccess(bench.now, r, List.of(new AccountChange.RemoveAll()))))
                .isEqualTo(new Outcome.Forbidden(Role.ADMIN, Optional.empty()));
    }

    @Test
    void dependentsThatTheCallerMayNotSeeAreNotNamed() {
        bench.save(job("mine", "billing"));
        bench.save(job("child", "billing").parent(new JobName("mine")));
        bench.save(job("theirs", "sales").parent(new JobName("mine")));
        assertThat(ask(r -> new Event.Delete(bench.now, r, new JobName("mine"), Condition.NONE, false)))
                .isEqualTo(new Outcome.HasDependents(new JobName("mine"), List.of(new JobName("child"))));
    }

    @Test
    void aFamilyIsDeletedOnlyByWhoMayDeleteAllOfIt() {
        bench.save(job("mine", "billing"));
        bench.save(job("nightly-1", "sales").parent(new JobName("mine")));
        assertThat(ask(r -> new Event.Delete(bench.now, r, new JobName("mine"), Condition.NONE, true)))
                .isEqualTo(forbidden(Role.EDIT, "nightly-1"));
        bench.delete("nightly-1", false);
        bench.save(job("theirs", "sales").parent(new JobName("mine")));
        assertThat(ask(r -> new Event.Delete(bench.now, r, new JobName("mine"), Condition.NONE, true)))
                .isEqualTo(new Outcome.Forbidden(Role.EDIT, Optional.empty()));
        assertThat(bench.job("mine").name()).isEqualTo(new JobName("mine"));
    }

    @Test
    void aHiddenParentIsRefusedLikeAMissingOne() {
        bench.save(job("theirs", "sales"));
        bench.save(job("nightly-1", "sales"));
        for (boolean dryRun : List.of(true, false)) {
            for (JobName parent : List.of(new JobName("theirs"), new JobName("missing"))) {
                assertThat(save(job("mine", "billing").parent(parent), dryRun))
                        .isEqualTo(new Outcome.ParentNotFound(parent));
            }
        }
        assertThat(save(job("mine", "billing").parent(new JobName("nightly-1")), false))
                .isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void aJobKeepsTheHiddenParentThatAnAdminGaveIt() {
        bench.save(job("theirs", "sales"));
        bench.save(job("mine", "billing").parent(new JobName("theirs")));

        assertThat(save(job("mine", "billing").parent(new JobName("theirs")).disabled(true), false))
                .isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void aCycleIsSpelledOutOnlyIfAllItsJobsAreVisible() {
        bench.save(job("first", "billing"));
        bench.save(job("second", "billing").parent(new JobName("first")));
        bench.save(job("theirs", "sales").parent(new JobName("second")));
        bench.save(job("last", "billing").parent(new JobName("theirs")));

        assertThat(save(job("first", "billing").parent(new JobName("second")), false))
                .isEqualTo(new Outcome.Invalid(
                        List.of(new Problem("parent_job", "makes a cycle: first -> second -> first"))));
        assertThat(save(job("first", "billing").parent(new JobName("last")), false))
                .isEqualTo(new Outcome.Invalid(
                        List.of(new Problem("parent_job", "makes a cycle through jobs that you may not see"))));
    }
}
