package io.dkron.core.execution;

import io.dkron.core.job.JoinPeriod;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.time.Rfc3339;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/**
 * A piece of work that a job has to do once, such as one day of a pipeline. A run gets its unit when it is accepted, and its
 * followers inherit it, so no later edit changes what it worked for.
 *
 * @param name identifies it within its job, and is public API. It is a date or an instant, perhaps followed by the kind of a
 *     period, the id of a request, or a digest of parameters that differ from the defaults
 * @param at the scheduled time, or else the requested one, in whole seconds
 * @param zone of its date
 * @param span the period or round, at and below a join by one
 */
public record WorkUnit(String name, Instant at, ZoneId zone, Optional<JoinPeriod.Range> span) {
    /** How far an edit can move the instant of a date: its time by a day, and its zone by another. */
    public static final Duration DATE_MARGIN = Duration.ofDays(2);

    private static final char REQUEST = '#';
    private static final char EXTRA = '+';
    private static final char VARIANT = '~';

    public WorkUnit {
        at = at.truncatedTo(ChronoUnit.SECONDS);
    }

    /** @param dated the schedule has no other instant on that day, so the date names it */
    public static WorkUnit of(Instant at, ZoneId zone, boolean dated) {
        String name =
                dated ? LocalDate.ofInstant(at, zone).toString() : Rfc3339.format(at.truncatedTo(ChronoUnit.SECONDS));
        return new WorkUnit(name, at, zone, Optional.empty());
    }

    /** @param last the last scheduled instant of the period */
    public static WorkUnit ofPeriod(JoinPeriod period, JoinPeriod.Range range, Instant last, ZoneId zone) {
        String start = of(range.from(), zone, period != JoinPeriod.HOUR).name;
        return new WorkUnit(
                period == JoinPeriod.DAY ? start : start + "/" + period.text(), last, zone, Optional.of(range));
    }

    /** The work of one request in a pipeline without a schedule. */
    public WorkUnit ofRequest(String id) {
        return withName(name + REQUEST + id);
    }

    /** The work of one request beside the schedule, which neither does nor spoils that of a scheduled instant. */
    public WorkUnit besideSchedule(String id) {
        return withName(name + EXTRA + id);
    }

    /** @param digest of the parameters that differ from the defaults; empty text if none does */
    public WorkUnit withVariant(String digest) {
        int start = name.indexOf(VARIANT);
        String base = start < 0 ? name : name.substring(0, start);
        return withName(digest.isEmpty() ? base : base + VARIANT + digest);
    }

    private WorkUnit withName(String other) {
        return other.equals(name) ? this : new WorkUnit(other, at, zone, span);
    }

    public WorkUnit withZone(ZoneId other) {
        return other.equals(zone) ? this : new WorkUnit(name, at, other, span);
    }

    /** Also under another name, such as {@code Etc/UTC} for {@code UTC}. */
    public boolean hasZone(ZoneId other) {
        return isSameZone(zone, other);
    }

    /** See {@link #hasZone}. */
    public static boolean isSameZone(ZoneId one, ZoneId other) {
        return one.equals(other)
                || one.normalized().getRules().equals(other.normalized().getRules());
    }

    /** The name of its zone in the API. */
    public String timezone() {
        return zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    }

    public WorkUnit withSpan(JoinPeriod.Range range) {
        return new WorkUnit(name, at, zone, Optional.of(range));
    }

    /** Empty text for work with the default parameters. */
    public String variant() {
        int start = name.indexOf(VARIANT);
        return start < 0 ? "" : name.substring(start + 1);
    }

    public boolean isBesideSchedule() {
        return name.indexOf(EXTRA) > 0;
    }

    /** Whether it is the work of a single request, which no firing can repeat. */
    public boolean isRequested() {
        return name.indexOf(REQUEST) > 0 || isBesideSchedule();
    }

    /** Whether it had the default parameters when it was accepted. A single request does not record that. */
    public boolean hasDefaults() {
        return variant().isEmpty() && !isRequested();
    }

    public boolean isDated() {
        return name.indexOf('T') < 0;
    }

    public LocalDate day() {
        return LocalDate.ofInstant(at, zone);
    }

    /** Whether it is one day of a daily job. A join by period or round has such units only from before it became one. */
    public boolean isPlainDate() {
        return isDated() && span.isEmpty();
    }

    /** Whether it is a round or period that belongs to a time after that period. An overnight round counts by its end. */
    public boolean isAfter(JoinPeriod.Range period) {
        return span.filter(own -> !(isOvernightRound() ? at : own.from()).isBefore(period.until()))
                .isPresent();
    }

    /** Whether it is a day, round or period of another length, as a job has from before an edit of its {@code join_period}. */
    public boolean differsFrom(JoinPeriod period) {
        return period != JoinPeriod.NONE
                && ((isPlainDate() && period != JoinPeriod.DAY)
                        || span.filter(own -> !period.around(own.from(), zone).equals(own))
                                .isPresent());
    }

    /** Whether it is a round of less than a day that has two dates. It is named by the later one. */
    public boolean isOvernightRound() {
        return isDated()
                && span.filter(range ->
                                Duration.between(range.from(), range.until()).toDays() == 0
                                        && LocalDate.ofInstant(range.from(), zone)
                                                .isBefore(day()))
                        .isPresent();
    }

    /** Also if an edit has changed whether that instant is the only one of its day. */
    public boolean isSameWork(WorkUnit other) {
        return name.equals(other.name)
                || (at.equals(other.at)
                        && isDated() != other.isDated()
                        && !isRequested()
                        && !other.isRequested()
                        && variant().equals(other.variant())
                        && day().equals(other.day()));
    }

    /** Whether a parent's unit belongs to this period or round. */
    public boolean spans(WorkUnit other) {
        return span.filter(range -> range.contains(other.at)).isPresent();
    }

    /** The instant at which the clocks of that zone show this unit's local time. */
    public Instant localTimeIn(ZoneId other) {
        return other.equals(zone)
                ? at
                : at.atZone(zone).withZoneSameLocal(other).toInstant();
    }

    /** Writes the field {@code unit} into an open object. Not RFC 3339, since a period can reach beyond its years. */
    public void write(JsonOut json) {
        json.name("unit").startObject().text("name", name).number("at", at.getEpochSecond());
        json.text("zone", zone.getId());
        int offset = zone.getRules().getOffset(at).getTotalSeconds();
        if (offset != 0) {
            json.number("offset", offset);
        }
        span.ifPresent(range -> json.number("from", range.from().getEpochSecond())
                .number("until", range.until().getEpochSecond()));
        json.endObject();
    }

    /** Reads what {@link #write} wrote. Empty in the records of older versions. */
    public static Optional<WorkUnit> read(JsonFields record) {
        return record.object("unit")
                .map(unit -> new WorkUnit(
                        Json.text(unit, "name"),
                        second(unit.get("at")),
                        zoneOf(unit),
                        Optional.ofNullable(unit.get("from"))
                                .map(from -> new JoinPeriod.Range(second(from), second(unit.get("until"))))));
    }

    private static Instant second(Object number) {
        return Instant.ofEpochSecond(Long.parseLong(String.valueOf(number)));
    }

    /** A server with older time zone data may not know the name. The offset of that instant gives the same date. */
    private static ZoneId zoneOf(Map<String, Object> unit) {
        try {
            return ZoneId.of(Json.text(unit, "zone"));
        } catch (DateTimeException unknownHere) {
            return ZoneOffset.ofTotalSeconds(Integer.parseInt(String.valueOf(unit.getOrDefault("offset", 0))));
        }
    }
}
