package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Origin;
import io.dkron.core.access.Role;
import io.dkron.core.cluster.Member;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.history.Change;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.history.ChangeRepository.Filter;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What people change is recorded in the commit that changes it. */
class ChangeLogTest {
    private static final Origin ANNA = new Origin("anna", "password", "10.0.0.7", "curl/8");
    private static final Filter ALL = Filter.ALL;

    private final Bench bench = Bench.led();

    private Request asked() {
        return bench.request().from(ANNA);
    }

    private Outcome save(JobDefinition.Builder job) {
        Request request = asked();
        bench.step(new Event.Save(bench.now, request, job.build(), List.of(), Condition.NONE, false, false));
        return bench.answer(request);
    }

    private void delete(String name) {
        bench.step(new Event.Delete(bench.now, asked(), new JobName(name), Condition.NONE, true));
    }

    private void toggle(String name) {
        bench.step(new Event.Toggle(bench.now, asked(), new JobName(name), Condition.NONE, Optional.empty()));
    }

    private ChangeRepository history() {
        return new ChangeRepository(bench.store, bench.layout.keys());
    }

    private List<Revision> revisions(String name) {
        return Revision.of(history().of(new Subject(Subject.JOB, name)), bench.find(name));
    }

    private List<String> changes() {
        return history().newest(ALL, 0, 100).changes().stream()
                .map(change -> change.action() + " " + change.what().name())
                .toList();
    }

    private static List<String> schedules(List<Revision> revisions) {
        return revisions.stream()
                .map(r -> r.job().map(j -> j.definition().schedule()).orElse("-"))
                .toList();
    }

    @Test
    void aJobHasItsRevisionsAlsoAfterItIsGone() {
        save(Bench.every("a", 10));
        save(Bench.every("a", 20));
        toggle("a");
        assertThat(schedules(revisions("a"))).containsExactly("@every 20s", "@every 20s", "@every 10s");
        assertThat(revisions("a").get(0).job().orElseThrow().definition().disabled())
                .isTrue();
        delete("a");
        save(Bench.every("a", 30));
        bench.restart(Reason.DOWN);
        assertThat(schedules(revisions("a")))
                .containsExactly("@every 30s", "-", "@every 20s", "@every 20s", "@every 10s");
        assertThat(revisions("a"))
                .extracting(r -> r.made().orElseThrow().action())
                .containsExactly(Change.CREATED, Change.DELETED, Change.DISABLED, Change.CHANGED, Change.CREATED);
        assertThat(revisions("a"))
                .allSatisfy(r -> assertThat(r.made().orElseThrow().origin()).isEqualTo(ANNA));
        assertThat(revisions("a")).extracting(Revision::id).doesNotHaveDuplicates();
        assertThat(history().newest(ALL, 0, 100).changes()) // a thousand large jobs would not fit into memory
                .hasSize(5)
                .allSatisfy(change -> assertThat(change.before()).isEmpty());
    }

    @Test
    void aJobFromBeforeKeepsItsFirstDefinition() {
        bench.save(Bench.every("a", 10)); // by nobody, as an older server stores it
        assertThat(schedules(revisions("a"))).containsExactly("@every 10s");
        save(Bench.every("a", 20));
        List<Revision> revisions = revisions("a");
        assertThat(schedules(revisions)).containsExactly("@every 20s", "@every 10s");
        assertThat(revisions.get(1).made()).isEmpty();
    }

    @Test
    void aChangeIsStoredWithItsRecordOrNotAtAll() {
        save(Bench.every("a", 10));
        bench.holdCommits = true;
        bench.step(new Event.Save(
                bench.now, asked(), Bench.every("a", 20).build(), List.of(), Condition.NONE, false, false));
        assertThat(bench.held).hasSize(1);
        assertThat(bench.held.get(0).batch().writes().keySet())
                .anyMatch(key -> key.startsWith(bench.layout.keys().history()))
                .contains(bench.layout.keys().job(new JobName("a")));
    }

    @Test
    void onlyWhatPeopleChangeIsRecorded() {
        bench.members(bench.member("n1"));
        save(Bench.every("a", 10));
        save(Bench.every("a", 10));
        bench.pass(Duration.ofSeconds(30));
        bench.run("a");
        Request refused = asked();
        bench.step(new Event.Save(
                bench.now, refused, Bench.every("a", 5).build(), List.of(), Condition.revision(99), false, false));
        assertThat(bench.answer(refused)).isInstanceOf(Outcome.RevisionMismatch.class);
        assertThat(changes()).containsExactly("created a");
    }

    @Test
    void changesOfAccessAreRecordedWithoutSecrets() {
        Account ben = new Account(
                Kind.USER,
                "ben",
                List.of(new Grant(Role.ADMIN, "")),
                "hash-1",
                Bench.START,
                "",
                Optional.empty(),
                Optional.empty());
        Account changed = new Account(
                Kind.USER, "ben", ben.grants(), "hash-2", Bench.START, "", Optional.empty(), Optional.empty());
        for (AccountChange change : List.of(
                new AccountChange.Put(ben, Optional.empty()),
                new AccountChange.Put(changed, Optional.empty()),
                new AccountChange.RemoveAll())) {
            bench.step(new Event.ChangeAccess(bench.now, asked(), List.of(change)));
        }
        assertThat(history().newest(ALL, 0, 100).changes())
                .extracting(c -> c.what() + " " + c.action() + " " + c.detail())
                .containsExactly(
                        "Subject[kind=user, name=ben] deleted ",
                        "Subject[kind=user, name=ben] changed new password",
                        "Subject[kind=user, name=ben] created grants admin");
    }

    @Test
    void whatIsNoChangeOfTheStoreIsRecordedToo() {
        Request removal = asked();
        bench.step(new Event.Note(bench.now, removal, new Subject("member", "n1"), "removed"));
        bench.step(new Event.Pause(bench.now, asked(), true));
        bench.step(new Event.Pause(bench.now, asked(), true));
        assertThat(bench.answer(removal)).isEqualTo(new Outcome.Done());
        assertThat(changes()).containsExactly("paused new jobs", "removed n1");
    }

    @Test
    void runsCancelsAndDeletedHistoriesAreRecordedWithTheirJob() {
        JobName job = new JobName("a");
        save(Bench.manual("a"));
        save(Bench.manual("other"));
        Request run = asked();
        bench.step(new Event.Run(bench.now, run, job, false));
        bench.step(new Event.Run(bench.now, run, job, false)); // repeated: one run, one record
        long group = ((Outcome.RunStarted) bench.answers(run).get(0)).group();
        String execution = bench.orders.get(0).id().toString();
        bench.step(new Event.CancelExecutions(bench.now, asked(), job, Optional.empty()));
        bench.finishAll(ExecutionState.CANCELLED);
        bench.step(new Event.CancelExecutions(bench.now, asked(), job, Optional.empty())); // nothing runs
        bench.step(new Event.DeleteExecutions(bench.now, asked(), job));

        Optional<Subject> a = Optional.of(new Subject(Subject.JOB, "a"));
        Filter ofJob = new Filter(a, Optional.empty(), Optional.of("anna"), Optional.empty(), Optional.empty());
        assertThat(history().newest(ofJob, 0, 100).changes())
                .extracting(c -> c.what().kind() + " " + c.action() + " " + c.detail())
                .containsExactly(
                        "executions deleted ",
                        "run cancelled execution " + execution,
                        "run started group " + group,
                        "job created ");
        Filter runs = new Filter(a, Optional.of("run"), Optional.empty(), Optional.empty(), Optional.empty());
        assertThat(history().newest(runs, 0, 100).total()).isEqualTo(2);
        assertThat(revisions("a")).hasSize(1);
    }

    @Test
    void aRunAtCreationAndAnAcknowledgedAlertAreRecorded() {
        JobDefinition job =
                Bench.manual("a").expect(new Expectations("", "", "30s", 0)).build();
        bench.step(new Event.Save(bench.now, asked(), job, List.of(), Condition.NONE, true, false));
        bench.pass(Duration.ofMinutes(2));
        Alert.Kind kind = bench.job("a").state().watch().alerts().get(0).kind();
        Alert.Acknowledgement seen = new Alert.Acknowledgement("anna", "", Optional.empty());
        bench.step(new Event.AcknowledgeAlert(bench.now, asked(), job.name(), kind, seen));

        assertThat(changes()).containsExactly("acknowledged a", "started a", "created a");
    }

    @Test
    void manyRunsDoNotPushOutOlderChangesOfJobs() {
        for (int i = 0; i < 10; i++) {
            save(Bench.manual("job" + i));
        }
        for (int i = 0; i < 300; i++) {
            bench.step(new Event.Run(bench.now, asked(), new JobName("job" + i % 10), false));
        }

        assertThat(history().beyond(new ChangeRepository.Limit(100, Duration.ofDays(1), 20_000), bench.now))
                .hasSizeBetween(200, 299)
                .allMatch(key -> key.contains("/run/"));
    }

    @Test
    void aRunOnManyNodesIsRecordedInTheSmallestStore() {
        Bench small = Bench.led(new Limits(32, 256 << 10, 128 << 10)); // its store throws at a batch that is too large
        small.members(IntStream.rangeClosed(1, 40)
                .mapToObj(i -> small.member("node" + i))
                .toArray(Member[]::new));
        small.save(Bench.manual("a"));
        JobName job = new JobName("a");
        small.step(new Event.Run(small.now, small.request().from(ANNA), job, false));
        small.step(new Event.CancelExecutions(small.now, small.request().from(ANNA), job, Optional.empty()));
        small.finishAll(ExecutionState.CANCELLED);
        small.step(new Event.DeleteExecutions(small.now, small.request().from(ANNA), job));

        assertThat(new ChangeRepository(small.store, small.layout.keys())
                        .newest(ALL, 0, 9)
                        .changes())
                .extracting(Change::action)
                .containsExactly("deleted", "cancelled", "started");
        assertThat(small.executions("a")).isEmpty();
    }

    @Test
    void secretsAreRecordedWithoutTheirValues() {
        Secret secret = new Secret("db", "c2VhbGVk", "k1", List.of(), bench.now, "anna");
        bench.step(EngineSamples.changeSecret(bench.now, asked(), "db", Optional.of(secret), Optional.empty()));
        bench.step(EngineSamples.changeSecret(bench.now, asked(), "db", Optional.empty(), Optional.empty()));
        assertThat(changes()).containsExactly("deleted db", "created db");
    }

    @Test
    void aRestoreAndADeletionOfAFamilyRecordEachJob() {
        List<Job> jobs = List.of(
                new Job(Bench.every("a", 10).build(), JobState.created("", Instant.EPOCH)),
                new Job(Bench.manual("b").parent(new JobName("a")).build(), JobState.created("", Instant.EPOCH)));
        bench.step(new Event.Restore(bench.now, asked(), jobs, false));
        delete("a");
        assertThat(changes()).containsExactly("deleted a", "deleted b", "restored b", "restored a");
    }

    @Test
    void theLargestJobIsChangedAndDeletedInTheSmallestStore() {
        Limits smallest = new Limits(32, 256 << 10, 128 << 10);
        Bench bench = Bench.led(smallest); // its store throws at a batch that is too large
        JobDefinition.Builder large = Bench.every("a", 10).displayName("x".repeat(50_000));
        for (JobDefinition job : List.of(large.build(), large.owner("ben").build())) {
            Request request = bench.request().from(ANNA);
            bench.step(new Event.Save(bench.now, request, job, List.of(), Condition.NONE, true, false));
            assertThat(bench.answer(request)).isInstanceOf(Outcome.Saved.class);
        }
        bench.step(new Event.Delete(bench.now, bench.request().from(ANNA), new JobName("a"), Condition.NONE, false));
        assertThat(bench.find("a")).isEmpty();
        List<Change> changes = new ChangeRepository(bench.store, bench.layout.keys()).of(new Subject(Subject.JOB, "a"));
        assertThat(changes).hasSize(3);
        assertThat(changes.get(2).before().orElseThrow().definition()).isEqualTo(large.build());
    }

    @Test
    void theOldestRecordsGoFirst() {
        for (int i = 1; i <= 5; i++) {
            save(Bench.every("a", i));
            save(Bench.every("a/b", i)); // its keys lie among those of a
            bench.pass(Duration.ofHours(1));
        }
        ChangeRepository.Limit three = new ChangeRepository.Limit(3, Duration.ofDays(1), Long.MAX_VALUE);
        ChangeRepository.Limit young = new ChangeRepository.Limit(100, Duration.ofMinutes(90), Long.MAX_VALUE);
        ChangeRepository.Limit small = new ChangeRepository.Limit(100, Duration.ofDays(1), 1_000);
        assertThat(history().beyond(three, bench.now)).hasSize(4);
        assertThat(history().beyond(young, bench.now)).hasSize(8);
        assertThat(history().beyond(small, bench.now)).hasSizeBetween(7, 9);
        bench.step(new Event.Forget(bench.now, history().beyond(three, bench.now)));
        assertThat(schedules(revisions("a"))).containsExactly("@every 5s", "@every 4s", "@every 3s", "@every 2s");
        assertThat(changes()).hasSize(6);
    }

    @Test
    void changesAreFoundByWhoAndWhen() {
        save(Bench.every("a", 1));
        bench.pass(Duration.ofHours(1));
        Instant later = bench.now;
        Request ben = bench.request().from(new Origin("", "none", "", "a\nb"));
        bench.step(
                new Event.Save(bench.now, ben, Bench.every("b", 1).build(), List.of(), Condition.NONE, false, false));
        Optional<String> nobody = Optional.empty();
        Optional<Instant> ever = Optional.empty();
        Optional<Subject> any = Optional.empty();
        assertThat(history()
                        .newest(new Filter(any, Optional.empty(), Optional.of("anonymous"), ever, ever), 0, 9)
                        .changes())
                .extracting(c -> c.what().name() + " " + c.origin().client())
                .containsExactly("b a b");
        assertThat(history()
                        .newest(new Filter(any, Optional.empty(), nobody, ever, Optional.of(later)), 0, 9)
                        .changes())
                .extracting(c -> c.what().name())
                .containsExactly("a");
        assertThat(history()
                        .newest(new Filter(any, Optional.empty(), nobody, Optional.of(later), ever), 0, 9)
                        .total())
                .isEqualTo(1);
        Optional<Instant> first = Optional.of(Instant.parse("0002-01-01T00:00:00Z"));
        Optional<Instant> last = Optional.of(Instant.parse("9999-01-01T00:00:00Z"));
        assertThat(history()
                        .newest(new Filter(any, Optional.empty(), nobody, first, last), 0, 9)
                        .total())
                .isEqualTo(2);
        ChangeRepository.Part second = history().newest(ALL, 1, 2);
        assertThat(second.total()).isEqualTo(2);
        assertThat(second.changes()).extracting(c -> c.what().name()).containsExactly("a");
    }
}
