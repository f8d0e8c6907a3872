package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobRules;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.problem.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Jitter delays a firing, but never costs it its verdict (protocol P18). */
class JitterTest {
    private static final Instant DUE = Bench.START.plus(Duration.ofHours(1));
    private static final Duration DELAY = Jitter.delay(hourly().build());

    private final Bench bench = Bench.led();

    private static JobDefinition.Builder hourly() {
        return Bench.every("report", 3600)
                .set(JobFields.JITTER, "30m")
                .misfire(new MisfirePolicy(Misfire.SKIP, 100, ""));
    }

    private void passTo(Instant time) {
        bench.pass(Duration.between(bench.now, time));
    }

    private void saveAndPassHalfTheDelay() {
        bench.save(hourly());
        passTo(DUE);
        passTo(DUE.plus(DELAY.dividedBy(2)));
    }

    private void assertRanOnceAt(Instant start) {
        assertThat(bench.executions("report"))
                .extracting(Execution::scheduledAt, Execution::startedAt)
                .containsExactly(tuple(Optional.of(DUE), start));
        assertThat(bench.job("report").state().missed()).isEmpty();
    }

    @Test
    void theDelayOfANameNeverChanges() {
        assertThat(DELAY).isEqualTo(Duration.parse("PT22M6.802S"));
    }

    @Test
    void similarNamesSpreadOverTheWholeTime() {
        Map<Long, Long> byMinute = IntStream.range(0, 1000)
                .mapToObj(i -> Jitter.delay(
                        Bench.manual("job-" + i).set(JobFields.JITTER, "10m").build()))
                .collect(Collectors.groupingBy(Duration::toMinutes, Collectors.counting()));

        assertThat(byMinute).containsOnlyKeys(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(byMinute.values()).allSatisfy(count -> assertThat(count).isBetween(70L, 130L));
    }

    @Test
    void neitherANewLeaderNorASaveChangesTheStart() {
        saveAndPassHalfTheDelay();
        bench.restart(Reason.NO_LEADER);
        bench.save(hourly().owner("anna"));
        passTo(DUE.plus(DELAY).minusMillis(1));
        assertThat(bench.orders).isEmpty();

        passTo(DUE.plus(DELAY));

        assertRanOnceAt(DUE.plus(DELAY));
    }

    @Test
    void anOutageOverTheDelayedStartIsAMiss() {
        saveAndPassHalfTheDelay();
        bench.now = DUE.plus(DELAY).plusSeconds(10);

        bench.restart(Reason.DOWN);

        assertThat(bench.job("report").state().missed()).containsExactly(new MissedFirings(Reason.DOWN, 1, DUE, DUE));
    }

    @Test
    void aDelayBeyondTheIntervalKeepsEveryInstant() {
        bench.save(hourly().schedule("@every 10s"));

        bench.passInSeconds((int) DELAY.toSeconds() + 61);

        assertThat(bench.orders)
                .extracting(order -> order.key().due().orElseThrow())
                .isEqualTo(IntStream.rangeClosed(1, 6)
                        .mapToObj(i -> Bench.START.plusSeconds(10L * i))
                        .toList());
        assertThat(bench.job("report").state().missed()).isEmpty();
    }

    @Test
    void removingTheJitterStartsTheDelayedRunAtOnce() {
        saveAndPassHalfTheDelay();

        bench.save(hourly().set(JobFields.JITTER, ""));

        assertRanOnceAt(bench.now);
    }

    @Test
    void disablingTheJobCancelsTheDelayedRun() {
        saveAndPassHalfTheDelay();

        bench.toggle("report");

        assertThat(bench.orders).isEmpty();
        assertThat(bench.job("report").state().missed())
                .containsExactly(new MissedFirings(Reason.CANCELLED, 1, DUE, DUE));
    }

    @Test
    void theWaitForNodesBeginsAfterTheDelay() {
        saveAndPassHalfTheDelay();
        bench.save(hourly().misfire(MisfirePolicy.DEFAULT));
        bench.members(bench.member("node1", MemberStatus.FAILED));
        passTo(DUE.plus(DELAY));
        bench.passInSeconds(50);

        bench.members(bench.member("node1"));

        assertRanOnceAt(bench.now);
    }

    @Test
    void aRunThatIsDueBeforeTheExpiryStartsAfterIt() {
        bench.save(hourly().expiresAt(Optional.of(DUE.plusSeconds(1))));
        passTo(DUE);

        passTo(DUE.plus(DELAY));

        assertRanOnceAt(bench.now);
    }

    @Test
    void aDelayThatBreaksAnExpectationGivesAWarning() {
        assertThat(JobRules.doubts(
                        hourly().expect(new Expectations("1m", "", "", 0)).build(), executor -> true))
                .extracting(Problem::message)
                .anyMatch(warning -> warning.startsWith("jitter delays each scheduled run by"));
    }
}
