package io.dkron.core.warning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.WorkCalendar;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WarningRulesTest {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
    private static final long MIB = 1 << 20;

    private static Instant day(int fromNow) {
        return NOW.plus(Duration.ofDays(fromNow));
    }

    @Test
    void aDiskIsLowBelowATenthWithinFixedBounds() {
        assertThat(WarningRules.disk("d", 1_000 * MIB, 10_000 * MIB)).isEmpty();
        assertThat(WarningRules.disk("d", 999 * MIB, 10_000 * MIB))
                .contains("the disk of d has less than 1000 MiB free");
        assertThat(WarningRules.disk("d", 5_000 * MIB, 1_000_000 * MIB)).isEmpty();
        assertThat(WarningRules.disk("d", 100 * MIB, 500 * MIB)).isPresent();
        assertThat(WarningRules.disk("d", 0, 0)).isEmpty();
    }

    @Test
    void theTextForADiskDoesNotChangeWithEachWrite() {
        assertThat(WarningRules.disk("d", 300 * MIB, 10_000 * MIB))
                .contains("the disk of d has less than 512 MiB free")
                .isEqualTo(WarningRules.disk("d", 500 * MIB, 10_000 * MIB));
    }

    @Test
    void aCertificateGetsAWarningInItsLastQuarterAndItsLast30Days() {
        assertThat(WarningRules.certificate("f", day(-334), day(31), NOW)).isEmpty();
        assertThat(WarningRules.certificate("f", day(-336), day(29), NOW))
                .contains("the certificate in f expires at 2027-03-30T12:00:00Z");
        assertThat(WarningRules.certificate("f", day(-2), day(1), NOW)).isEmpty();
        assertThat(WarningRules.certificate("f", day(-9), day(-1), NOW).orElseThrow())
                .contains("expired at");
    }

    @Test
    void onlyATokenInUseGetsAWarning() {
        Account token = new Account(
                Account.Kind.TOKEN, "ci", List.of(), "hash", day(-90), "", Optional.empty(), Optional.empty());
        Account used = token.lastUsed(Optional.of(day(-31)));

        assertThat(WarningRules.token(used.expiring(day(13)), NOW).orElseThrow())
                .contains("expires at 2027-03-14");
        assertThat(WarningRules.token(used.expiring(day(-1)), NOW).orElseThrow())
                .contains("expired at");
        assertThat(WarningRules.token(used.expiring(day(15)), NOW)).isEmpty();
        assertThat(WarningRules.token(used, NOW)).isEmpty();
        assertThat(WarningRules.token(token.expiring(day(1)), NOW)).isEmpty();
        assertThat(WarningRules.token(token.lastUsed(Optional.of(day(-36))).expiring(day(1)), NOW))
                .isEmpty();
    }

    @Test
    void aShortLivedTokenGetsAWarningOnlyAroundItsExpiry() {
        Account token = new Account(
                        Account.Kind.TOKEN, "ci", List.of(), "hash", NOW, "", Optional.of(day(8)), Optional.empty())
                .lastUsed(Optional.of(NOW));

        assertThat(WarningRules.token(token, day(5))).isEmpty();
        assertThat(WarningRules.token(token, day(7))).isPresent();
        assertThat(WarningRules.token(token, day(9))).isPresent();
        assertThat(WarningRules.token(token, day(11))).isEmpty();
    }

    @Test
    void aCalendarGetsAWarning30DaysBeforeTheLastRun() {
        assertThat(onlyOn("2027-04-15", daily())).isEmpty();
        assertThat(onlyOn("03-10", daily())).isEmpty();
        assertThat(onlyOn("2027-03-10", daily())).contains("the job's calendars (c) allow no run after 2027-03-10");
        assertThat(onlyOn("2027-02-10", daily())).contains("the job's calendars (c) allow no further run");
    }

    @Test
    void aJobThatEndsForAnotherReasonIsNotBlamedOnItsCalendar() {
        assertThat(onlyOn("2027-03-10", daily().expiresAt(Optional.of(day(12)))))
                .isEmpty();
        assertThat(onlyOn("2027-02-10", daily().schedule("@manually"))).isEmpty();
    }

    private static JobDefinition.Builder daily() {
        return JobDefinition.named("a").schedule("0 0 9 * * *");
    }

    private static Optional<String> onlyOn(String day, JobDefinition.Builder builder) {
        JobDefinition job = builder.days(new DayRules(List.of(), List.of("c"), DayRules.OnExcluded.SKIP, 1))
                .build();
        BoundSchedule plain = new ScheduleTimetables(ZoneOffset.UTC).plain(job, NOW);
        return WarningRules.calendar(job, plain, Map.of("c", WorkCalendar.of("c", Map.of("days", List.of(day)))), NOW);
    }
}
