package io.dkron.server.warning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.warning.ResourceWarning;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WarningServiceTest {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
    private static final InstantSource CLOCK = InstantSource.fixed(NOW);
    private static final Caller READER = new Caller("r", List.of(new Grant(Role.READ, "")));
    private static final Caller LIMITED = new Caller("l", List.of(new Grant(Role.EDIT, "shop-*")));

    private final Map<String, WorkCalendar> calendars = new HashMap<>(Map.of("c", calendar("2027-01-01")));
    private final CalendarChecker checker =
            new CalendarChecker(() -> Stream.of(job("shop-a"), job("payroll")), () -> calendars, CLOCK);
    private final WarningService service = new WarningService(
            () -> List.of(withFullDisk("s2", MemberStatus.ALIVE), withFullDisk("gone", MemberStatus.LEFT)),
            () -> List.of(new Account(
                    Account.Kind.TOKEN,
                    "ci",
                    List.of(),
                    "hash",
                    NOW.minusSeconds(3_600),
                    "",
                    Optional.of(NOW.plusSeconds(60)),
                    Optional.empty(),
                    Optional.of(NOW))),
            checker,
            CLOCK);

    private static WorkCalendar calendar(String day) {
        return WorkCalendar.of("c", Map.of("days", List.of(day)));
    }

    private static Job job(String name) {
        DayRules days = new DayRules(List.of(), List.of("c"), DayRules.OnExcluded.SKIP, 1);
        return new Job(JobDefinition.named(name).schedule("@daily").days(days).build(), JobState.created(name, NOW));
    }

    private static Peer withFullDisk(String name, MemberStatus status) {
        Member member = new Member(name, name, "127.0.0.1", 1, 1, true, new TreeMap<>(), status, "");
        return new Peer(member, 1, Optional.empty(), new TreeMap<>(Map.of("warning-disk", "full")));
    }

    @BeforeEach
    void checkCalendars() {
        checker.run();
    }

    @Test
    void eachCallerSeesOnlyWhatTheyMayRead() {
        assertThat(service.visibleTo(Caller.SYSTEM))
                .extracting(ResourceWarning::subject)
                .containsExactly("s2", "ci", "payroll", "shop-a");
        assertThat(service.visibleTo(READER))
                .extracting(ResourceWarning::subject)
                .containsExactly("s2", "payroll", "shop-a");
        assertThat(service.visibleTo(LIMITED))
                .extracting(ResourceWarning::subject)
                .containsExactly("shop-a");
    }

    @Test
    void metricsCountTokensWithoutNamesAndOnlyForAReaderOfAllJobs() {
        assertThat(service.addMetrics(new MetricSet(), READER).toString())
                .contains("{kind=\"token\"} 1", "{kind=\"disk\"} 1", "{kind=\"backup\"} 0", "{kind=\"calendar\"} 2");
        assertThat(service.addMetrics(new MetricSet(), LIMITED).toString())
                .contains("{kind=\"calendar\"} 1")
                .doesNotContain("token", "disk");
    }

    @Test
    void extendingTheCalendarEndsItsWarnings() {
        calendars.put("c", calendar("2028-01-01"));
        checker.run();

        assertThat(service.visibleTo(LIMITED)).isEmpty();
    }
}
