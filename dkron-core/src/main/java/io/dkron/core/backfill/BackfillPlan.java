package io.dkron.core.backfill;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The instants of a backfill, oldest first. They are fixed when it is requested, so that a later change of schedule or
 * calendar cannot make its cursor skip or repeat one. A selective backfill drops those that another run takes over.
 * Immutable.
 */
public final class BackfillPlan {
    public static final int MAX_INSTANTS = 10_000;

    private final long[] seconds;

    /** The unit that its first instant had when it was accepted; empty in most drafts, and if an older version stored it. */
    private final Optional<WorkUnit> first;

    private BackfillPlan(long[] seconds, Optional<WorkUnit> first) {
        this.first = first;
        this.seconds = seconds;
    }

    /** @param instants ascending whole seconds, as schedules give them */
    public static BackfillPlan of(Collection<Instant> instants) {
        return new BackfillPlan(
                instants.stream().mapToLong(Instant::getEpochSecond).toArray(), Optional.empty());
    }

    /** With the zone, the form of name and the parameters of this unit for all its instants. */
    public BackfillPlan namedLike(WorkUnit unit) {
        return new BackfillPlan(seconds, Optional.of(unit));
    }

    /** See {@link #namedLike}. */
    public Optional<WorkUnit> naming() {
        return first;
    }

    /** The unit of an instant by the definition that the job had when the backfill was accepted. */
    public Optional<WorkUnit> unitOf(Instant at) {
        int index = indexOf(at);
        return first.map(like -> {
            LocalDate day = LocalDate.ofInstant(at, like.zone());
            boolean dated = like.isDated()
                    && IntStream.of(index - 1, index + 1)
                            .filter(other -> index >= 0 && other >= 0 && other < size())
                            .noneMatch(other ->
                                    LocalDate.ofInstant(get(other), like.zone()).equals(day));
            return WorkUnit.of(at, like.zone(), dated).withVariant(like.variant());
        });
    }

    public int size() {
        return seconds.length;
    }

    public Instant get(int index) {
        return Instant.ofEpochSecond(seconds[index]);
    }

    /** Negative if it lacks the instant. */
    public int indexOf(Instant at) {
        return at.getNano() == 0 ? Arrays.binarySearch(seconds, at.getEpochSecond()) : -1;
    }

    /** Both ends are included. */
    public Stream<Instant> between(Instant from, Instant to) {
        int found = Arrays.binarySearch(seconds, from.getEpochSecond());
        return IntStream.range(found < 0 ? -found - 1 : found, size())
                .mapToObj(this::get)
                .takeWhile(at -> !at.isAfter(to));
    }

    public List<Instant> instants() {
        return LongStream.of(seconds).mapToObj(Instant::ofEpochSecond).toList();
    }

    /** Without these instants. */
    public BackfillPlan without(Stream<Instant> covered) {
        Set<Instant> left = new LinkedHashSet<>(instants());
        covered.forEach(left::remove);
        return new BackfillPlan(of(left).seconds, first);
    }

    /** Each instant as the seconds since the one before it, and the first as those since 1970. */
    public Map<String, Object> json() {
        Map<String, Object> json = new TreeMap<>();
        first.ifPresent(unit -> json.putAll(Json.readObject(Json.render(out -> {
            unit.write(out.startObject());
            out.endObject();
        }))));
        json.put(
                "steps",
                IntStream.range(0, seconds.length)
                        .mapToObj(i -> seconds[i] - (i == 0 ? 0 : seconds[i - 1]))
                        .toList());
        return json;
    }

    private static JsonFields fields(Map<String, Object> json) {
        return new JsonFields(json, json.keySet(), "", new Problems());
    }

    /** Reads {@link #json}, and throws if it is damaged. */
    public static BackfillPlan read(Map<String, Object> json) {
        List<?> steps = (List<?>) json.get("steps");
        long[] seconds = new long[steps.size()];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = Long.parseLong(steps.get(i).toString()) + (i == 0 ? 0 : seconds[i - 1]);
        }
        return new BackfillPlan(seconds, WorkUnit.read(fields(json)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BackfillPlan that && Arrays.equals(seconds, that.seconds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(seconds);
    }

    @Override
    public String toString() {
        return seconds.length + " instants";
    }
}
