package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.body;
import static io.dkron.core.engine.WorkerBench.objects;
import static io.dkron.core.engine.WorkerBench.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.worker.WorkerRequest.Kind;
import io.dkron.core.worker.WorkerRunId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A report claims the next runs (protocol P34). */
class WorkerRefillTest {
    private static final String JOB = "shop-mail";
    private static final String MAIL = "{'name':'mail'}";
    private static final int SLOTS = 400; // their results fill several batches

    private final Bench bench = Bench.led();
    private final WorkerBench a = new WorkerBench(bench, "a");

    @Test
    void aResultAndTheStartAndClaimOfTheNextRunShareOneCommit() {
        a.register("1", "{'name':'mail','overlap':'queue'}");
        String first = a.take(JOB);
        bench.run(JOB);
        String token = firstToken();
        int commits = bench.all(Effect.Commit.class).size();
        bench.holdCommits = true;

        Request report = send(token, 1, first);
        assertThat(bench.answers(report)).as("before the commit").isEmpty();
        bench.holdCommits = false;
        bench.releaseCommits();

        Map<String, Object> response = body(bench.answer(report));
        assertThat(bench.all(Effect.Commit.class)).hasSize(commits + 1);
        assertThat(texts(response, "done")).containsExactly(first);
        assertThat(granted(response)).hasSize(1).doesNotContain(first);
        assertThat(WorkerClaim.of(bench.executions(JOB).get(1))).contains(new WorkerClaim("a", token));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p34_aCopyOfARefillGetsTheSameRunsAndNoOthers(boolean nextLeader) {
        waiting(3, 10);
        String token = firstToken();
        List<String> granted = granted(refill(token, 1));
        if (nextLeader) {
            bench.restart(Reason.NO_LEADER);
            waiting(0, 10);
        }

        Map<String, Object> again = refill(token, 5);

        assertThat(granted(again)).hasSize(1).isEqualTo(granted);
        assertThat(granted(refill(Json.text(again, "next_token"), 5)))
                .hasSize(2)
                .doesNotContainAnyElementsOf(granted);
    }

    @Test
    void p34_aTokenThatTookNothingTakesNothingLater() {
        waiting(0, 0);
        String token = firstToken();
        refill(token, 1);
        waiting(2, 10);

        assertThat(granted(refill(token, 1))).isEmpty();
    }

    @Test
    void p34_aTokenServesOnlyItsWorkerAndItsLeader() {
        waiting(2, 10);
        String token = firstToken();
        WorkerBench b = new WorkerBench(bench, "b");
        b.register("1", MAIL);
        Request foreign = b.send(Kind.REPORT, "{'refill':1,'token':'" + token + "'}");
        assertThat(granted(body(bench.answer(foreign)))).isEmpty();

        bench.restart(Reason.NO_LEADER);
        waiting(0, 10);
        firstToken();

        assertThat(granted(refill(token, 1))).isEmpty();
    }

    @Test
    void itTakesNoMoreThanTheWorkerHasRoomFor() {
        waiting(5, 2);

        assertThat(granted(refill(firstToken(), 5))).hasSize(2);
    }

    @Test
    void aCancellationReachesAPollThatCouldNotNameTheRunYetButOnlyOnce() {
        waiting(1, 10);
        List<String> granted = granted(refill(firstToken(), 1));

        bench.step(new Event.CancelExecutions(bench.now, bench.request(), new JobName(JOB), Optional.empty()));

        assertThat(texts(body(bench.answer(a.poll(0))), "cancel")).hasSize(1).isEqualTo(granted);
        assertThat(bench.answers(a.poll(0))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'refill':501", "'refill':-1", "'refill':'1'", "'refill':1,'token':'a/b/c/d/e'"})
    void aWrongRefillIsRefused(String fields) {
        assertThatThrownBy(() -> a.send(Kind.REPORT, "{" + fields + "}")).isInstanceOf(InvalidInputException.class);
    }

    @Test
    void tasksThatStartAfterALargeReportAreWrittenOnceAsClaimed() {
        String report = reportOfTasks();
        bench.effects.clear();

        Request refill = a.send(Kind.REPORT, report);

        assertThat(granted(body(bench.answer(refill)))).hasSize(SLOTS);
        // The end of a batch can fall between a start and its claim.
        assertThat(bench.all(Effect.Publish.class).stream()
                        .flatMap(stored -> stored.executions().stream())
                        .filter(execution -> WorkerClaim.of(execution).isEmpty()))
                .hasSizeLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p34_aCopyOfAnOpenRefillGetsAllThatItsTokenEverClaims(boolean nextLeader) {
        String report = reportOfTasks();
        Request original = halfServed(report);
        if (nextLeader) {
            bench.restart(Reason.NO_LEADER);
            bench.releaseCommits();
        }

        Request copy = a.send(Kind.REPORT, report);
        bench.releaseCommits();

        List<String> granted = granted(body(bench.answer(copy)));
        assertThat(granted).hasSizeBetween(1, SLOTS - 1).containsExactlyInAnyOrderElementsOf(claimedAndRunning());
        assertThat(bench.answers(original)).map(answer -> granted(body(answer))).allMatch(granted::equals);
    }

    @Test
    void anOpenRefillClaimsNothingMoreAfterHalfASecond() {
        Request refill = halfServed(reportOfTasks());

        bench.pass(Duration.ofMillis(500));
        bench.releaseCommits();

        assertThat(granted(body(bench.answer(refill)))).hasSizeBetween(1, SLOTS - 1);
    }

    @Test
    void aRunThatIsNoTaskEndsTheWaitForMoreTasks() {
        Request refill = halfServed(reportOfTasks());

        bench.step(new Event.Run(bench.now, bench.request(), new JobName("shop-sms"), false));
        bench.releaseCommits();

        assertThat(granted(body(bench.answer(refill))))
                .hasSizeLessThan(SLOTS)
                .anyMatch(id -> id.startsWith("shop-sms/"));
    }

    /** Fills the worker's slots with tasks, with as many more due. Returns a report of their ends, with a refill. */
    private String reportOfTasks() {
        a.send(
                Kind.REGISTER,
                "{'version':'1','tasks':true,'jobs':[{'name':'sms'},{'name':'mail','tasks':{'parallel':" + SLOTS
                        + "}}]}");
        String[] tasks = IntStream.range(0, 2 * SLOTS)
                .mapToObj(n -> "'key':'k" + n + "'")
                .toArray(String[]::new);
        bench.step(
                new Event.ChangeTasks(bench.now, bench.request(), new JobName(JOB), TaskFixture.adding(false, tasks)));
        List<String> ends = new ArrayList<>();
        while (ends.size() < SLOTS) {
            List<String> offers = a.offers(a.poll(SLOTS));
            assertThat(a.claim("take", offers.toArray(String[]::new))).isNotEmpty();
            offers.forEach(id -> ends.add("{'id':'" + id + "','state':'success'}"));
        }
        return "{'token':'" + firstToken() + "','refill':" + SLOTS + ",'reports':[" + String.join(",", ends) + "]}";
    }

    /** Sends the report, and lets the store commit until the first claims of its refill are stored. */
    private Request halfServed(String report) {
        List<String> reported = claimedAndRunning();
        bench.holdCommits = true;
        Request refill = a.send(Kind.REPORT, report);
        while (reported.containsAll(claimedAndRunning())) {
            bench.commit(bench.held.remove(0));
        }
        assertThat(bench.answers(refill)).isEmpty();
        return refill;
    }

    private List<String> claimedAndRunning() {
        return bench.executions(JOB).stream()
                .filter(execution ->
                        !execution.state().ended() && WorkerClaim.of(execution).isPresent())
                .map(WorkerRunId::of)
                .toList();
    }

    /** Leaves this many more runs unclaimed, and the worker without an open poll or offer. */
    private void waiting(int runs, int slots) {
        if (bench.answers(a.poll(0)).stream().anyMatch(Outcome.NotRegistered.class::isInstance)) {
            a.register("1", MAIL);
        }
        for (int i = 0; i < runs; i++) {
            bench.run(JOB);
        }
        a.send(Kind.POLL, "{'slots':" + slots + ",'wait_ms':0}");
        bench.passInSeconds(2);
    }

    private String firstToken() {
        return Json.text(refill("", 0), "next_token");
    }

    private Request send(String token, int runs, String... ended) {
        String reports = ended.length == 0 ? "" : "{'id':'" + ended[0] + "','state':'success'}";
        return a.send(Kind.REPORT, "{'token':'" + token + "','refill':" + runs + ",'reports':[" + reports + "]}");
    }

    private Map<String, Object> refill(String token, int runs) {
        return body(bench.answer(send(token, runs)));
    }

    private static List<String> granted(Map<String, Object> response) {
        return objects(response, "granted").stream()
                .map(grant -> Json.text(grant, "id"))
                .toList();
    }
}
