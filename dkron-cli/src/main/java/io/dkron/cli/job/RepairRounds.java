package io.dkron.cli.job;

import io.dkron.cli.client.Fields;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Splits the plans of one repair into days. The command plans again after each round, since a step can become ready only when another
 * day is done. This class remembers what was tried, so that no failed step runs twice and the rounds come to an end.
 */
final class RepairRounds {
    private static final Set<String> TRIED_STATES = Set.of("failed", "cancelled", "missed", "unknown");

    record Run(String job, String at) {
        static Run of(Map<String, Object> row) {
            return new Run(Fields.text(row, "job"), Fields.text(row, "at"));
        }
    }

    private final boolean sharesBackfills;
    private final Set<Run> started = new HashSet<>();
    private final Set<Run> followed = new HashSet<>();

    /** @param sharesBackfills whether missed days that follow each other go into one request */
    RepairRounds(boolean sharesBackfills) {
        this.sharesBackfills = sharesBackfills;
    }

    static List<Map<String, Object>> rows(Map<String, Object> plan, String list) {
        return Fields.objects(Fields.list(plan, list));
    }

    /** All that the plan runs. */
    static Stream<Map<String, Object>> toRun(Map<String, Object> plan) {
        return Stream.of("starts", "follows").flatMap(list -> rows(plan, list).stream());
    }

    /** The instants of each request of the next round, oldest first; empty if the plan has nothing new. */
    List<List<String>> next(Map<String, Object> plan) {
        // The jobs of one date can have different instants, and those of one instant different dates or periods.
        Map<String, String> dayOf = toRun(plan)
                .collect(Collectors.toMap(
                        row -> Fields.text(row, "at"),
                        row -> Fields.text(row, "unit"),
                        BinaryOperator.minBy(String::compareTo)));
        Map<String, List<Map<String, Object>>> starts =
                rows(plan, "starts").stream().collect(Collectors.groupingBy(row -> dayOf.get(Fields.text(row, "at"))));
        starts.values().removeIf(day -> day.stream().anyMatch(this::wasTried));
        SortedMap<String, List<String>> days = new TreeMap<>();
        dayOf.keySet().stream()
                .filter(at -> starts.containsKey(dayOf.get(at)))
                .sorted()
                .collect(Collectors.groupingBy(dayOf::get))
                .values()
                .forEach(instants -> days.put(instants.getFirst(), instants));
        List<List<String>> requests = new ArrayList<>();
        boolean followsBackfill = false;
        for (List<String> instants : days.values()) {
            List<Map<String, Object>> own = starts.get(dayOf.get(instants.getFirst()));
            own.forEach(row -> started.add(Run.of(row)));
            // A backfill runs its days in turn by itself, and a thousand missed days should not become a thousand
            // backfills.
            boolean isBackfill = sharesBackfills
                    && own.stream().allMatch(row -> Fields.text(row, "by").equals("backfill"));
            if (!(isBackfill && followsBackfill)) {
                requests.add(new ArrayList<>());
            }
            requests.getLast().addAll(instants);
            followsBackfill = isBackfill;
        }
        rows(plan, "follows").forEach(row -> followed.add(Run.of(row)));
        return requests;
    }

    private boolean wasTried(Map<String, Object> start) {
        return started.contains(Run.of(start))
                || (followed.contains(Run.of(start)) && TRIED_STATES.contains(Fields.text(start, "state")));
    }
}
