package io.dkron.tests.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.access.Origin;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.tests.support.Api;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * A month of the 60 jobs of four teams in {@code company.txt}. Times are relative to the present, so "last night" is some
 * hours ago at any time of day. In that night no server ran for 100 minutes.
 */
final class CompanyHistory {
    /** Failed on {@link #DATABASE} with {@link #ERROR} after {@link #EDITOR} changed it, and again when {@link #OPERATOR} ran it. */
    static final String FAILING = "reconcile-ledgers";

    static final String ERROR = "ERROR: canceling statement due to lock timeout";
    static final String DATABASE = "db-1";
    static final String EDITOR = "dana";
    static final String OPERATOR = "omar";

    /** Ran on {@link #DATABASE} while {@link #FAILING} failed. */
    static final String NEIGHBOUR = "partner-export";

    /** Missed its daily run in the outage, and has an open alert about that. */
    static final String LATE = "payouts";

    /** Has been running for hours. */
    static final String HANGING = "recommendations";

    /** Take twice as long since a week ago. */
    static final Set<String> SLOWER = Set.of("warehouse-etl", "db-backup", "search-index");

    private static final Duration MONTH = Duration.ofDays(31);
    private static final int RETAINED = 100;
    private static final String TIMEOUT = "exit status 22\ncurl: (22) The requested URL returned error: 502\n";

    /** By job: the output of its last scheduled run. */
    private static final Map<String, String> LAST_FAILURES = Map.of(
            FAILING,
            "exit status 1\nreading 4 ledgers\ncard: 1,204 bookings\n" + ERROR + "\nrolling back\n",
            "certificates",
            "exit status 2\nchecking 14 certificates\nshop.example: DNS challenge failed, no TXT record found\n");

    /** By job: one in so many runs fails. */
    private static final Map<String, Integer> FLAKY =
            Map.of("stock-sync", 12, "orders-import", 40, "shipping-labels", 15, "marketing-costs", 6);

    private final Instant now;
    private final Instant hour;
    private final Random random = new Random(1);
    private final PastTotals totals = new PastTotals();

    CompanyHistory(Instant now) {
        this.now = now;
        hour = now.truncatedTo(ChronoUnit.HOURS);
    }

    Instant outageStart() {
        return hour.minus(Duration.ofMinutes(8 * 60 + 20));
    }

    Instant outageEnd() {
        return outageStart().plus(Duration.ofMinutes(100));
    }

    void write(Past past) throws IOException {
        String owner = "";
        try (InputStream table = CompanyHistory.class.getResourceAsStream("company.txt")) {
            for (String line : new String(table.readAllBytes(), UTF_8).lines().toList()) {
                if (line.startsWith("[")) {
                    owner = line.substring(1, line.length() - 1);
                } else if (!line.startsWith("#")) {
                    String[] cells = line.split(" *\\| *", -1);
                    write(
                            past,
                            new Row(
                                    cells[0],
                                    owner,
                                    schedule(cells[1]),
                                    Integer.parseInt(cells[2]),
                                    cells[3],
                                    cells[4]));
                }
            }
        }
        totals.write(past, now);
    }

    private record Row(String name, String owner, String schedule, int seconds, String node, String printed) {
        ObjectNode json() {
            ObjectNode job = Api.shell(name, schedule, "echo '" + printed + "'")
                    .put("owner", owner)
                    .put("timezone", "UTC");
            job.putObject("metadata").put("team", owner.toLowerCase(Locale.ROOT));
            if (name.equals(LATE)) {
                job.putObject("expect").put("start_within", "15m");
            }
            return job;
        }
    }

    private String schedule(String text) {
        String[] daily = text.split(":", -1);
        return daily.length == 1
                ? text
                : "0 " + Integer.parseInt(daily[1]) + " "
                        + hour.minus(Integer.parseInt(daily[0]), ChronoUnit.HOURS)
                                .atZone(ZoneOffset.UTC)
                                .getHour() + " * * *";
    }

    private void write(Past past, Row row) {
        JobDefinition job = Past.read(row.json());
        List<Instant> due = Past.schedule(job, now.minus(MONTH)).newest(now.minus(MONTH), now.minusSeconds(2), 5_000);
        List<Instant> missed = due.stream().filter(this::inOutage).toList();
        List<Past.Group> groups = new ArrayList<>();
        for (Instant at : due) {
            if (!inOutage(at)) {
                groups.add(group(row, at, at.equals(due.get(due.size() - 1))));
            }
        }
        if (row.name().equals(FAILING)) {
            Instant at = groups.get(groups.size() - 1).end().plus(Duration.ofMinutes(2));
            groups.add(new Past.Group(
                    at,
                    Trigger.MANUAL,
                    Optional.empty(),
                    List.of(attempt(row, at, LAST_FAILURES.get(FAILING))),
                    List.of()));
            past.commit(change(row));
        }
        List<MissedFirings> misses = missed.isEmpty()
                ? List.of()
                : List.of(new MissedFirings(
                        MissedFirings.Reason.DOWN, missed.size(), missed.get(0), missed.get(missed.size() - 1)));
        totals.add(job, groups, misses);
        past.write(
                job,
                groups.subList(Math.max(0, groups.size() - RETAINED), groups.size()),
                misses,
                OPERATOR,
                state -> state.tally(totals.tally(job))
                        .revision(row.name().equals(FAILING) ? 2 : 1)
                        .watch(watch(row, missed)));
    }

    private boolean inOutage(Instant at) {
        return !at.isBefore(outageStart()) && at.isBefore(outageEnd());
    }

    private Past.Group group(Row row, Instant due, boolean last) {
        boolean flaked = FLAKY.containsKey(row.name()) && !last && random.nextInt(FLAKY.get(row.name())) == 0;
        String failure = flaked ? TIMEOUT : last ? LAST_FAILURES.getOrDefault(row.name(), "") : "";
        Past.Attempt attempt = last && row.name().equals(HANGING)
                ? new Past.Attempt(row.node(), 1, due.plusMillis(9), Duration.ZERO, ExecutionState.RUNNING, "")
                : attempt(row, due, failure);
        // Group numbers differ among jobs that are due at once.
        Instant recorded = due.plusNanos(1_000_000L + random.nextInt(1_000_000));
        return new Past.Group(recorded, Trigger.SCHEDULE, Optional.of(due), List.of(attempt), List.of());
    }

    private Past.Attempt attempt(Row row, Instant at, String failure) {
        boolean slow = SLOWER.contains(row.name()) && at.isAfter(now.minus(Duration.ofDays(7)));
        double share = (failure.isEmpty() ? 0.9 : 0.4) + random.nextDouble() * 0.25;
        Instant start = at.plusMillis(3L + random.nextInt(12));
        Duration took = Duration.ofMillis((long) (row.seconds() * 1000 * share * (slow ? 2 : 1)));
        return new Past.Attempt(
                row.node(),
                1,
                start,
                start.plus(took).isBefore(now) ? took : Duration.between(start, now),
                failure.isEmpty() ? ExecutionState.SUCCESS : ExecutionState.FAILED,
                failure.isEmpty() ? row.printed() + "\n" : failure);
    }

    private JobWatch watch(Row row, List<Instant> missed) {
        JobWatch reported = missed.isEmpty() ? JobWatch.NONE : JobWatch.NONE.missReportedAt(outageEnd());
        if (!row.name().equals(LATE)) {
            return reported;
        }
        String due = missed.get(0).toString().replace('T', ' ').replace("Z", " UTC");
        return reported.broken(
                        Alert.Kind.START_WITHIN, "was due at " + due + " and did not start within 15m", outageEnd())
                .changing(Alert.Kind.START_WITHIN, alert -> alert.withTold(1));
    }

    private Batch change(Row row) {
        Instant at = hour.minus(Duration.ofMinutes(14 * 60 - 37));
        Job before = new Job(
                Past.read(row.json().put("schedule", schedule("2:15"))), JobState.created("past-" + row.name(), at));
        Change change = new Change(
                at.toEpochMilli() * 1_000,
                at,
                new Origin(EDITOR, "password", "192.0.2.14", "dashboard"),
                new Change.Subject(Change.Subject.JOB, row.name()),
                Change.CHANGED,
                "",
                2,
                Optional.of(before));
        return new Batch()
                .put(
                        ChangeRecords.key(new Keys("dkron"), change.what(), change.id()),
                        ChangeRecords.write(change, Optional.of(JobJson.store(before))));
    }
}
