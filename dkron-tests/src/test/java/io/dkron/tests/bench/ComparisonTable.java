package io.dkron.tests.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The figures of several systems as a Markdown table, with the ratio of the first system to each other one. */
final class ComparisonTable {
    private final List<String> systems;
    /** The values of all rounds, by row and system. */
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    ComparisonTable(List<String> systems) {
        this.systems = List.copyOf(systems);
    }

    /** Also reports the figure at once, since a comparison takes minutes. */
    void add(String system, String row, double value) {
        rows.computeIfAbsent(row, key -> new LinkedHashMap<>())
                .computeIfAbsent(system, key -> new ArrayList<>())
                .add(value);
        System.err.println(system + ": " + row + ": " + text(value));
    }

    /** Prints the median of each figure, and its range if there were several rounds. A cell is empty if its system has no figure. */
    void print() {
        String first = systems.get(0);
        List<String> others = systems.subList(1, systems.size());
        List<String> head = new ArrayList<>(List.of("what"));
        head.addAll(systems);
        others.forEach(other -> head.add(first + " : " + other));
        printLine(head);
        printLine(Collections.nCopies(head.size(), "---"));
        for (String row : rows.keySet()) {
            List<String> cells = new ArrayList<>(List.of(row));
            systems.forEach(system -> cells.add(text(median(row, system)) + range(row, system)));
            others.forEach(other -> cells.add(format("%.2f", median(row, first) / median(row, other))));
            printLine(cells);
        }
    }

    private double median(String row, String system) {
        return new Samples(rows.get(row).getOrDefault(system, List.of())).median();
    }

    private String range(String row, String system) {
        List<Double> values = rows.get(row).getOrDefault(system, List.of());
        return values.size() < 2
                ? ""
                : " (" + text(Collections.min(values)) + "–" + text(Collections.max(values)) + ")";
    }

    private static void printLine(List<String> cells) {
        System.out.println("| " + String.join(" | ", cells) + " |");
    }

    private static String text(double value) {
        return format(value >= 100 ? "%,.0f" : value >= 1 ? "%.1f" : "%.2f", value);
    }

    private static String format(String pattern, double value) {
        return Double.isNaN(value) ? "" : String.format(Locale.ROOT, pattern, value);
    }
}
