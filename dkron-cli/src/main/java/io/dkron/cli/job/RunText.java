package io.dkron.cli.job;

import io.dkron.cli.client.Fields;
import io.dkron.cli.print.When;
import io.dkron.core.access.Origin;
import io.dkron.core.time.Nanos;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes executions, queued and missed runs in lists. Stateless. */
final class RunText {
    private static final int MAX_NAMES = 50;

    private RunText() {}

    /** The instant that it works for; the API leaves it out if it is the start of its group. */
    static String worksFor(Map<String, Object> run, When when) {
        return Stream.of("at", "scheduled_at", "due_at")
                .flatMap(field -> Fields.time(run, field).stream())
                .findFirst()
                .or(() -> Optional.of(Fields.number(run, "group"))
                        .filter(group -> !group.isEmpty())
                        .map(Long::parseLong)
                        .map(Nanos::instant))
                .map(when::zoned)
                .orElse("-");
    }

    /** Sums up an ended run on several nodes, whose executions are ordered oldest first. */
    static Optional<String> total(List<Map<String, Object>> group) {
        Collection<Map<String, Object>> nodes = Runs.lastAttempts(group);
        if (nodes.size() < 2) {
            return Optional.empty();
        }
        Map<String, List<String>> byEnd = nodes.stream()
                .collect(Collectors.groupingBy(
                        run -> Runs.isLeftOut(run) ? "not started" : Fields.text(run, "state"),
                        TreeMap::new,
                        Collectors.mapping(Runs::node, Collectors.toList())));
        List<String> succeeded = Objects.requireNonNullElse(byEnd.remove("success"), List.of());
        StringBuilder text = new StringBuilder(succeeded.size() + " of " + nodes.size() + " nodes succeeded");
        byEnd.forEach((end, names) -> text.append("; " + names.size() + " " + end + ": ")
                .append(names.stream().sorted().limit(MAX_NAMES).collect(Collectors.joining(", ")))
                .append(names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : ""));
        return Optional.of(text.toString());
    }

    static String trigger(Map<String, Object> run) {
        return run.containsKey("item")
                ? "item " + Fields.number(run, "item")
                : Fields.text(run, "trigger") + by(run, "started_by");
    }

    static String queued(Map<String, Object> run) {
        List<String> reasons = Fields.strings(run, "waits_for");
        return "queued" + (reasons.isEmpty() ? "" : " (" + String.join(", ", reasons) + ")");
    }

    /** Such as {@code missed (down), made up}. */
    static String missed(Map<String, Object> miss) {
        String kind = kindOf(miss);
        String reason = Fields.text(miss, "reason");
        return kind
                + (reason.equals(kind) ? "" : " (" + reason + ")")
                + (Fields.flag(miss, "made_up") ? ", made up" : "");
    }

    /** {@code missed}, {@code suspended} or {@code skipped}. */
    static String kindOf(Map<String, Object> miss) {
        return Fields.text(miss, "kind");
    }

    /** Such as {@code failed (timeout)} or {@code cancelled by anna}. */
    static String state(Map<String, Object> run, When when) {
        String state = Fields.text(run, "state");
        String reason = Fields.text(run, "reason");
        if (Runs.waitsForWorker(run)) {
            return state + " (waits for a worker)";
        }
        if (state.equals("waiting")) {
            return state
                    + Fields.time(run, "not_before")
                            .map(at -> " (due " + when.relative(at) + ")")
                            .orElse("");
        }
        if (state.equals("cancelled")) {
            return Runs.isLeftOut(run) ? "not started" : Runs.state(run, when) + by(run, "cancelled_by");
        }
        if (!state.equals("failed") || reason.isEmpty()) {
            return Runs.state(run, when);
        }
        return Runs.state(
                run, when, reason.equals("exit-code") ? "exit code " + Fields.number(run, "exit_code") : reason);
    }

    /** Empty without a login, where all callers have the same name. */
    private static String by(Map<String, Object> run, String field) {
        String caller = Fields.text(run, field);
        return caller.isEmpty() || caller.equals(Origin.ANONYMOUS) ? "" : " by " + caller;
    }
}
