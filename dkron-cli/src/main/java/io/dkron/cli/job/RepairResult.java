package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads from a pipeline's grid what a repair has left. */
final class RepairResult {
    /** A day counts under the first of these that it has, so causes come before their effects. */
    private static final List<String> REASONS = List.of(
            "changed",
            "failed",
            "missed",
            "cancelled",
            "unknown",
            "running",
            "waiting",
            "not_reached",
            "stale",
            "hidden");

    private static final Set<String> UNDER_WAY = Set.of("running", "waiting");
    private static final Set<String> ON_REQUEST = Set.of("unknown", "cancelled");

    private final List<Map<String, Object>> jobs;
    private final List<Map<String, Object>> changed;
    private final List<String> hidden;
    private final List<String> included;
    /** Nothing was due before it, as far as the pipeline knows. */
    private final Instant firstRecorded;

    /** The days on which a first job is yet to be due, so that its followers wait as they should. */
    private final Set<String> notDue;

    /** @param included the states that the repair was told to run too */
    RepairResult(Answer grid, List<String> included) {
        jobs = ChainGridCommand.jobs(grid);
        changed = ChainGridCommand.changed(grid.object());
        hidden = ChainGridCommand.hiddenUndone(grid);
        firstRecorded = jobs.stream()
                .map(job -> Fields.time(job, "first_recorded").orElse(Instant.MIN))
                .min(Instant::compareTo)
                .orElse(Instant.MIN);
        this.included = included;
        notDue = verdicts()
                .filter(verdict -> waitsFor(verdict, "schedule"))
                .map(verdict -> Fields.text(verdict, "day"))
                .collect(Collectors.toSet());
    }

    static String describe(String job, Map<String, Object> verdict) {
        return job + " for " + Fields.text(verdict, "day") + " (" + Fields.text(verdict, "at") + ", "
                + ChainGridCommand.stateOf(verdict) + ")";
    }

    List<Map<String, Object>> changed() {
        return changed;
    }

    /** What is not done, or is still under way. */
    List<String> open() {
        Stream<String> shown = jobs.stream()
                .flatMap(job -> ChainGridCommand.instants(job).stream()
                        .filter(this::isLeft)
                        .map(verdict -> describe(Fields.text(job, "name"), verdict)));
        return Stream.concat(shown, hidden.stream().map(ChainGridCommand::describeHidden))
                .toList();
    }

    /** For each day that is under way, the paths of its chain runs, or of its executions without one. */
    Collection<Set<String>> underWay() {
        Map<String, Set<String>> byDay = new TreeMap<>();
        for (Map<String, Object> job : jobs) {
            ChainGridCommand.instants(job).stream()
                    .filter(verdict -> isLeft(verdict) && UNDER_WAY.contains(Fields.text(verdict, "state")))
                    .forEach(verdict -> pathOf(Fields.text(job, "name"), verdict)
                            .ifPresent(
                                    path -> byDay.computeIfAbsent(Fields.text(verdict, "day"), day -> new TreeSet<>())
                                            .add(path)));
        }
        return byDay.values();
    }

    private static Optional<String> pathOf(String job, Map<String, Object> verdict) {
        if (verdict.containsKey("chain_run")) {
            return Optional.of(ChainRunFollower.path(Fields.text(verdict, "chain_run")));
        }
        return verdict.containsKey("execution")
                ? Optional.of(Call.job(job, "/executions/" + Call.encoded(Fields.text(verdict, "execution"))))
                : Optional.empty();
    }

    /** Such as {@code not repaired: 3 days (2 failed, 1 unknown); see --include}. */
    String summary() {
        Map<String, Integer> reasonOfDay = new HashMap<>();
        verdicts()
                .filter(this::isLeft)
                .forEach(verdict -> reasonOfDay.merge(
                        Fields.text(verdict, "day"), REASONS.indexOf(Fields.text(verdict, "state")), Math::min));
        hidden.forEach(day -> reasonOfDay.putIfAbsent(day, REASONS.indexOf("hidden")));
        changed.forEach(day -> reasonOfDay.put(Fields.text(day, "day"), REASONS.indexOf("changed")));
        if (reasonOfDay.isEmpty()) {
            return "nothing is left to repair";
        }
        Map<Integer, Integer> days = new TreeMap<>();
        reasonOfDay.values().forEach(reason -> days.merge(reason, 1, Integer::sum));
        return "not repaired: " + reasonOfDay.size() + (reasonOfDay.size() == 1 ? " day" : " days")
                + days.entrySet().stream()
                        .map(each -> each.getValue() + " " + REASONS.get(each.getKey()))
                        .collect(Collectors.joining(", ", " (", ")"))
                + (verdicts().filter(this::isLeft).anyMatch(this::needsRequest) ? "; see --include" : "");
    }

    private Stream<Map<String, Object>> verdicts() {
        return jobs.stream().flatMap(job -> ChainGridCommand.instants(job).stream());
    }

    private boolean isLeft(Map<String, Object> verdict) {
        return REASONS.contains(Fields.text(verdict, "state"))
                && !waitsFor(verdict, "schedule")
                && !isBeforeFirstRecord(verdict)
                && !(waitsFor(verdict, "parents") && notDue.contains(Fields.text(verdict, "day")));
    }

    /** Only an unknown day can be older than the pipeline. Any other state shows that it was due, perhaps for a hidden job. */
    private boolean isBeforeFirstRecord(Map<String, Object> verdict) {
        return Fields.text(verdict, "state").equals("unknown")
                && Fields.time(verdict, "at").filter(firstRecorded::isAfter).isPresent();
    }

    private boolean needsRequest(Map<String, Object> verdict) {
        String state = Fields.text(verdict, "state");
        return ON_REQUEST.contains(state) && !included.contains(state);
    }

    private static boolean waitsFor(Map<String, Object> verdict, String reason) {
        return Fields.text(verdict, "state").equals("waiting")
                && Fields.text(verdict, "reason").equals(reason);
    }
}
