package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Grant;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.secret.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A late request is refused if, and only if, what it changes has changed since it was received (protocol P16). */
class LateRequestsTest {
    private static final JobName A = new JobName("a");
    private static final Outcome REFUSED = new Outcome.TooLate();

    private interface Change extends BiFunction<Instant, Request, Event.Command> {}

    private final Bench bench = Bench.led();

    @BeforeEach
    void store() {
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("child").parent(A));
        bench.save(Bench.manual("grandchild").parent(new JobName("child")));
        bench.save(Bench.manual("b"));
        Stream.of(user("root", "1"), user("anna", "1"), secret("s", "MQ=="), calendar("c", "01-01"))
                .forEach(change ->
                        assertThat(send(change, bench.request()).done()).isTrue());
    }

    private static Change save(String name, String owner) {
        JobDefinition job = Bench.manual(name).owner(owner).build();
        return (now, request) -> new Event.Save(now, request, job, List.of(), Condition.NONE, false, false);
    }

    private static Change delete(String name) {
        return (now, request) -> new Event.Delete(now, request, new JobName(name), Condition.NONE, true);
    }

    private static Change toggle(String name) {
        return (now, request) -> new Event.Toggle(now, request, new JobName(name), Condition.NONE, Optional.empty());
    }

    private static Change run(String name) {
        return (now, request) -> new Event.Run(now, request, new JobName(name), true);
    }

    private static Change restore(String... names) {
        List<Job> jobs = Stream.of(names)
                .map(name -> new Job(Bench.manual(name).build(), JobState.created("", Instant.EPOCH)))
                .toList();
        return (now, request) -> new Event.Restore(now, request, jobs, false);
    }

    private static Change pause(boolean paused) {
        return (now, request) -> new Event.Pause(now, request, paused);
    }

    private static Change access(AccountChange change) {
        return (now, request) -> new Event.ChangeAccess(now, request, List.of(change));
    }

    private static Change user(String name, String hash) {
        List<Grant> admin = List.of(Grant.parse("admin").orElseThrow());
        Account user =
                new Account(Account.Kind.USER, name, admin, hash, Bench.START, "", Optional.empty(), Optional.empty());
        return access(new AccountChange.Put(user, Optional.empty()));
    }

    private static Change login(String name) {
        Account.Owner owner = new Account.Owner(Account.Kind.USER, name);
        Account session = new Account(
                Account.Kind.SESSION,
                "s-" + name,
                List.of(),
                "h",
                Bench.START,
                name,
                Optional.of(Bench.START.plus(Duration.ofDays(1))),
                Optional.of(owner));
        return access(new AccountChange.Put(session, Optional.empty()));
    }

    private static Change secret(String name, String sealed) {
        Optional<Secret> secret = Optional.of(sealed)
                .filter(value -> !value.isEmpty())
                .map(value -> new Secret(name, value, "k1", List.of(), Bench.START, "anna"));
        return (now, request) -> EngineSamples.changeSecret(now, request, name, secret, Optional.empty());
    }

    private static Change calendar(String name, String day) {
        Optional<WorkCalendar> calendar = Optional.of(day)
                .filter(value -> !value.isEmpty())
                .map(value -> WorkCalendar.of(name, Map.of("days", List.of(value))));
        return (now, request) -> EngineSamples.changeCalendar(now, request, name, calendar, Condition.NONE);
    }

    private static Arguments conflict(String name, Change late, Change conflicting, Change unrelated) {
        return Arguments.of(Named.of(name, late), conflicting, unrelated);
    }

    static Stream<Arguments> conflicts() {
        Change save = save("a", "older");
        Change clear = (now, request) -> new Event.DeleteExecutions(now, request, A);
        Change removeAnna = access(new AccountChange.Remove(new Account.Owner(Account.Kind.USER, "anna")));
        Change removeAll = access(new AccountChange.RemoveAll());
        String[] many =
                IntStream.range(0, 30).mapToObj(i -> i == 29 ? "a" : "j" + i).toArray(String[]::new);
        return Stream.of(
                conflict("save after save", save, save("a", "newer"), save("b", "newer")),
                conflict("save after a save that changed nothing", save, save("a", ""), run("a")),
                conflict("save after delete", save, delete("a"), delete("b")),
                conflict("save after cascade", save("grandchild", "older"), delete("a"), delete("b")),
                conflict("save after toggle", save, toggle("a"), toggle("b")),
                conflict("save after restore", save, restore("b", "a"), restore("b")),
                conflict("save after a large restore", save, restore(many), pause(false)),
                conflict("delete after save", delete("b"), save("b", "newer"), save("a", "newer")),
                conflict("cascade after save", delete("a"), toggle("grandchild"), toggle("b")),
                conflict("toggle after toggle", toggle("a"), toggle("a"), toggle("child")),
                conflict("restore after save", restore("x", "a"), save("a", "newer"), save("b", "newer")),
                conflict("run after toggle", run("a"), toggle("a"), run("a")),
                conflict("deletion of executions after run", clear, run("a"), run("b")),
                conflict("pause after unpause", pause(true), pause(false), save("a", "newer")),
                conflict("user after user", user("anna", "2"), user("anna", "3"), user("root", "3")),
                conflict("user after removal", user("anna", "2"), removeAnna, login("anna")),
                conflict("user after removal of all", user("anna", "2"), removeAll, secret("anna", "Mg==")),
                conflict("removal of all after user", removeAll, user("bob", "1"), login("anna")),
                conflict("login after new password", login("anna"), user("anna", "2"), user("root", "2")),
                conflict("secret after deletion", secret("s", "Mg=="), secret("s", ""), secret("t", "Mw==")),
                conflict("deletion after secret", secret("s", ""), secret("s", "Mw=="), calendar("s", "01-01")),
                conflict("calendar after deletion", calendar("c", "02-02"), calendar("c", ""), calendar("d", "03-03")),
                conflict(
                        "calendar after one that changed nothing",
                        calendar("c", ""),
                        calendar("c", "01-01"),
                        toggle("a")));
    }

    /** A request that a server reads now. */
    private Request received() {
        long position = LeaderRecords.JSON
                .read(bench.store
                        .get(bench.layout.keys().leader())
                        .orElseThrow()
                        .value())
                .position();
        return Request.system(bench.request().id(), false, bench.now.plusSeconds(2))
                .with(new Receipt(bench.now, position));
    }

    private Outcome send(Change change, Request request) {
        bench.step(change.apply(bench.now, request));
        return bench.answer(request);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("conflicts")
    void p16ALateRequestUndoesNothingAlsoAtTheNextLeader(Change late, Change conflicting, Change unrelated) {
        Request request = received();
        assertThat(send(conflicting, bench.request()).done()).isTrue();
        bench.pass(Duration.ofSeconds(5));
        long commits = bench.memory().commits();
        assertThat(send(late, request)).isEqualTo(REFUSED);
        assertThat(bench.memory().commits()).isEqualTo(commits);
        bench.restart(Reason.NO_LEADER);
        assertThat(send(late, request)).isEqualTo(REFUSED);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("conflicts")
    void p16ALateRequestIsDoneIfOnlyOtherThingsChanged(Change late, Change conflicting, Change unrelated) {
        Request request = received();
        assertThat(send(unrelated, bench.request()).done()).isTrue();
        bench.pass(Duration.ofSeconds(5));
        bench.restart(Reason.NO_LEADER);
        assertThat(send(late, request).done()).isTrue();
        assertThat(send(late, request)).as("repeated after a lost answer").isNotEqualTo(REFUSED);
    }

    @Test
    void p16ALateCancellationSparesANewerRun() {
        Request request = received();
        bench.run("a");
        bench.pass(Duration.ofSeconds(5));
        Change cancel = (now, asked) -> new Event.CancelExecutions(now, asked, A, Optional.empty());
        assertThat(send(cancel, request)).isEqualTo(REFUSED);
    }

    @Test
    void p16ALeaderThatWasReplacedWhileItStalledDoesNotAnswerFromMemory() {
        Request request = received();
        TakeoverAttempt.run(bench.store, bench.layout, "node2", Reason.NO_LEADER, () -> "other", bench.now);
        bench.now = bench.now.plusSeconds(5);
        assertThat(send(toggle("created-by-node2"), request)).isInstanceOf(Outcome.Unavailable.class);
    }

    @Test
    void p16ChangesAtTheSameTimeDoNotRefuseEachOther() {
        Request request = received();
        send(save("a", "one"), bench.request());
        bench.pass(Duration.ofSeconds(1));
        assertThat(send(save("a", "two"), request)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void p16ALateCopyOfTheNewerSaveIsNoConflict() {
        Request request = received();
        send(save("a", "same"), bench.request());
        bench.pass(Duration.ofSeconds(5));
        assertThat(send(save("a", "same"), request)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void p16AChangeCountsBeforeItIsCommitted() {
        Request request = received();
        bench.pass(Duration.ofSeconds(5));
        bench.holdCommits = true;
        bench.step(save("b", "in flight").apply(bench.now, bench.request()));
        bench.step(save("a", "queued").apply(bench.now, bench.request()));
        bench.step(save("a", "older").apply(bench.now, request));
        bench.releaseCommits();
        assertThat(bench.answer(request)).isEqualTo(REFUSED);
    }

    @Test
    void p16AClockThatIsSetBackNeitherHidesNorInventsAChange() {
        Request overtaken = received();
        send(save("a", "newer"), bench.request());
        Request alone = received();
        bench.now = bench.now.minus(Duration.ofHours(2));
        bench.restart(Reason.NO_LEADER);
        assertThat(send(save("a", "older"), overtaken)).isEqualTo(REFUSED);
        assertThat(send(save("a", "newest"), alone)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void p16ARequestThatIsOlderThanWhatIsRememberedIsRefusedByEachLeader() {
        Request older = received();
        bench.delete("b", false);
        Request newer = received();
        bench.pass(Duration.ofHours(1));
        for (int leader = 0; leader < 3; leader++) {
            assertThat(send(save("b", "older"), older)).isEqualTo(REFUSED);
            bench.restart(Reason.NO_LEADER);
        }
        assertThat(send(save("b", "newer"), newer)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void p16ARestoreByAnEarlierVersionCountsForAllJobs() {
        String stored =
                "[{\"id\":\"r\",\"kind\":\"RESTORE\",\"revision\":0,\"client\":false,\"expires\":\"2026-01-02T03:04:05Z\"}]";
        assertThat(RequestRecordJson.REQUESTS
                        .read(stored.getBytes(StandardCharsets.UTF_8))
                        .get(0)
                        .changed())
                .containsExactly(ChangeTarget.ALL_JOBS);
    }
}
