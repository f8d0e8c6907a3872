package io.dkron.cli.apply;

import io.dkron.cli.print.Safe;
import io.dkron.cli.print.Terminal;
import io.dkron.core.history.Difference;
import io.dkron.core.json.Json;
import io.dkron.core.queue.Pool;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Shows a change field by field: {@code -} before, {@code +} after. Immutable. */
public final class DifferenceRenderer {
    private static final int CONTEXT = 2;

    private final Terminal terminal;

    public DifferenceRenderer(Terminal terminal) {
        this.terminal = terminal;
    }

    /** The lines for all fields that change; none for a job that is unchanged or deleted. */
    public List<String> of(Change change) {
        if (change.wanted().isEmpty()) {
            return List.of();
        }
        Definition wanted = change.wanted().get().definition();
        Map<String, Object> before = change.stored().map(Definition::fields).orElseGet(Map::of);
        Map<String, Object> after = change.stored().isPresent() ? wanted.fields() : withoutName(wanted.brief());
        return Difference.between(before, after).stream()
                .flatMap(difference -> of(difference).stream())
                .toList();
    }

    /** The lines for all fields of a calendar that change. Of a list, only the items that come or go are shown. */
    public List<String> of(CalendarChange change) {
        Set<String> names = new LinkedHashSet<>(change.wanted().keySet());
        names.addAll(change.stored().keySet());
        names.removeAll(Set.of("name", "used_by"));
        List<String> lines = new ArrayList<>();
        for (String name : names) {
            Object old = change.stored().get(name);
            Object now = change.wanted().get(name);
            lines.addAll(field(name, missingFrom(now, old), missingFrom(old, now)));
        }
        if (lines.isEmpty() && change.kind() == Change.Kind.UPDATE) {
            lines.add("    the dates of the holidays, or the order of a list");
        }
        return lines;
    }

    /** The lines for all fields of a pool that change. */
    public List<String> of(PoolChange change) {
        Map<String, Object> before = change.stored().map(Pool::fields).orElse(Map.of());
        Map<String, Object> after = change.wanted().fields();
        return Stream.of("slots", "jobs")
                .flatMap(name -> field(
                        name,
                        missingFrom(after.get(name), before.get(name)),
                        missingFrom(before.get(name), after.get(name)))
                        .stream())
                .toList();
    }

    /** The value, or the items of it, that the other value lacks; null if there is none. */
    private static Object missingFrom(Object other, Object value) {
        if (!(value instanceof List<?> list)) {
            return value == null || value.equals("") || value.equals(other) ? null : value;
        }
        Set<Object> items = new LinkedHashSet<>(list);
        if (other instanceof List<?> others) {
            others.forEach(items::remove);
        }
        return items.isEmpty() ? null : List.copyOf(items);
    }

    /** The lines for one field. */
    public List<String> of(Difference difference) {
        return field(difference.field(), orNull(difference.before()), orNull(difference.after()));
    }

    private static Object orNull(Object value) {
        return value == Json.NULL ? null : value;
    }

    private static Map<String, Object> withoutName(Map<String, Object> fields) {
        Map<String, Object> others = new LinkedHashMap<>(fields);
        others.remove("name");
        return others;
    }

    private List<String> field(String path, Object old, Object now) {
        if (old instanceof String before && now instanceof String after && (before + after).contains("\n")) {
            return text(path, before.split("\n", -1), after.split("\n", -1));
        }
        List<String> lines = new ArrayList<>();
        if (old != null) {
            lines.add(terminal.red("  - " + Safe.text(path) + ": " + value(old)));
        }
        if (now != null) {
            lines.add(terminal.green("  + " + Safe.text(path) + ": " + value(now)));
        }
        return lines;
    }

    private static String value(Object value) {
        return Safe.text(new String(Json.write(value), StandardCharsets.UTF_8));
    }

    /** Shows a text of several lines. Equal lines at its start and end are left out, except for some context. */
    private List<String> text(String path, String[] old, String[] now) {
        int same = 0;
        int shorter = Math.min(old.length, now.length);
        while (same < shorter && old[same].equals(now[same])) {
            same++;
        }
        int tail = 0;
        while (tail < shorter - same && old[old.length - 1 - tail].equals(now[now.length - 1 - tail])) {
            tail++;
        }
        List<String> lines = new ArrayList<>();
        lines.add("    " + Safe.text(path) + ": |");
        int from = Math.max(0, same - CONTEXT);
        if (from > 0) {
            lines.add("      …");
        }
        for (int i = from; i < same; i++) {
            lines.add("      " + Safe.text(now[i]));
        }
        for (int i = same; i < old.length - tail; i++) {
            lines.add(terminal.red("  -   " + Safe.text(old[i])));
        }
        for (int i = same; i < now.length - tail; i++) {
            lines.add(terminal.green("  +   " + Safe.text(now[i])));
        }
        int to = Math.min(now.length, now.length - tail + CONTEXT);
        for (int i = now.length - tail; i < to; i++) {
            lines.add("      " + Safe.text(now[i]));
        }
        if (to < now.length) {
            lines.add("      …");
        }
        return lines;
    }
}
