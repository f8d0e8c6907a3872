package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonName;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.JsonRows;
import io.dkron.core.problem.Problems;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A job's last groups, and their stored form. They are most of a job that has run, and each server replaces them twice for
 * each run. So they are one array of numbers here, where a list would hold three objects for each. Immutable.
 */
final class RecentGroups extends AbstractList<RecentGroup> implements RandomAccess {

    private static final RecentGroups NONE = new RecentGroups(new long[0]);
    private static final JobStatus[] STATUSES = JobStatus.values();
    private static final JsonName GROUP = new JsonName("group");
    private static final JsonName AT = new JsonName("at");
    private static final JsonName STATUS = new JsonName("status");
    private static final JsonName TOOK = new JsonName("ns");
    private static final Set<String> FIELDS = Set.of("group", "at", "status", "ns");

    /** Of each group: its number; the second of its start; status and nanosecond, a half each; nanoseconds that it took. */
    private static final int WIDTH = 4;

    private final long[] numbers;

    private RecentGroups(long[] numbers) {
        this.numbers = numbers;
    }

    static RecentGroups of(List<RecentGroup> groups) {
        if (groups instanceof RecentGroups packed) {
            return packed;
        }
        long[] numbers = new long[WIDTH * groups.size()];
        int at = 0;
        for (RecentGroup group : groups) {
            pack(group, numbers, at);
            at += WIDTH;
        }
        return at == 0 ? NONE : new RecentGroups(numbers);
    }

    private static void pack(RecentGroup group, long[] numbers, int at) {
        numbers[at] = group.group();
        numbers[at + 1] = group.at().getEpochSecond();
        numbers[at + 2] =
                (long) group.status().ordinal() << Integer.SIZE | group.at().getNano();
        numbers[at + 3] = TimeUnit.NANOSECONDS.convert(group.took());
    }

    @Override
    public RecentGroup get(int index) {
        int at = WIDTH * Objects.checkIndex(index, size());
        return new RecentGroup(
                numbers[at],
                Instant.ofEpochSecond(numbers[at + 1], (int) numbers[at + 2]),
                STATUSES[(int) (numbers[at + 2] >> Integer.SIZE)],
                Duration.ofNanos(numbers[at + 3]));
    }

    @Override
    public int size() {
        return numbers.length / WIDTH;
    }

    /** With a further group, and without the oldest ones beyond {@code most}. */
    RecentGroups plus(RecentGroup newest, int most) {
        long[] more = Arrays.copyOfRange(numbers, WIDTH * Math.max(0, size() + 1 - most), numbers.length + WIDTH);
        pack(newest, more, more.length - WIDTH);
        return new RecentGroups(more);
    }

    /** With another status and duration of that group, if it is among them. */
    RecentGroups with(long group, JobStatus status, Duration took) {
        long[] changed = Arrays.copyOf(numbers, numbers.length);
        for (int at = 0; at < numbers.length; at += WIDTH) {
            if (numbers[at] == group) {
                pack(new RecentGroup(group, get(at / WIDTH).at(), status, took), changed, at);
            }
        }
        return new RecentGroups(changed);
    }

    void write(JsonOut json) {
        json.startArray();
        for (int i = 0; i < size(); i++) {
            RecentGroup each = get(i);
            json.startObject().name(GROUP).number(each.group());
            json.name(AT).time(each.at());
            json.name(STATUS).text(each.status().text());
            json.name(TOOK).number(each.took().toNanos()).endObject();
        }
        json.endArray();
    }

    /** Reads exactly what {@link #write} writes. */
    static RecentGroups read(JsonRows rows) throws IOException {
        List<RecentGroup> groups = new ArrayList<>();
        while (rows.next()) {
            groups.add(new RecentGroup(
                    rows.number(GROUP), rows.time(AT), status(rows.text(STATUS)), Duration.ofNanos(rows.number(TOOK))));
        }
        return of(groups);
    }

    /** Reads objects with their fields in any order, also with those of later versions. */
    static RecentGroups read(List<Object> objects) {
        List<RecentGroup> groups = new ArrayList<>();
        for (Object each : objects) {
            Problems wrong = new Problems();
            JsonFields g = new JsonFields(Json.object(each), FIELDS, "", wrong);
            groups.add(new RecentGroup(
                    g.integer("group", Long.MIN_VALUE, Long.MAX_VALUE, 0),
                    g.time("at").orElse(Instant.EPOCH),
                    status(g.text("status", "")),
                    Duration.ofNanos(g.integer("ns", Long.MIN_VALUE, Long.MAX_VALUE, 0))));
            wrong.orThrow();
        }
        return of(groups);
    }

    private static JobStatus status(String text) {
        return text.equals(JobStatus.SUCCESS.text())
                ? JobStatus.SUCCESS
                : EnumLookup.find(STATUSES, JobStatus::text, text).orElse(JobStatus.FAILED);
    }
}
