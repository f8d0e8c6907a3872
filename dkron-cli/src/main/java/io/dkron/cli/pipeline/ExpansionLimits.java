package io.dkron.cli.pipeline;

import io.dkron.cli.file.ExpansionBudget;
import io.dkron.cli.file.SourceValue;

/**
 * Stops an expansion before it fills the memory: a few lines with {@code repeat}, {@code use} or variables can multiply
 * without bound. One instance counts for all pipelines of a command. Not thread-safe.
 */
final class ExpansionLimits {
    static final int MAX_STEPS = 500;
    static final int MAX_VARIABLES = 500;
    static final int MAX_REPEATED_VARIABLES = 10;
    static final int MAX_USE_DEPTH = 5;

    /** Of the name of a pipeline or a step. It also bounds the time that a pattern in {@code needs} takes. */
    static final int MAX_NAME = 100;

    private final ExpansionBudget budget = new ExpansionBudget(0);

    /** Counts a text that the expansion produces at this value. */
    void addText(SourceValue at, String text) {
        if (!budget.take(text.length())) {
            throw at.error("makes the pipelines too large once they are expanded; keep long scripts in files");
        }
    }

    /** Counts a copy of the value with all its parts. */
    void addCopy(SourceValue value) {
        if (value.isMap()) {
            value.map().forEach((key, each) -> {
                addText(each, key);
                addCopy(each);
            });
        } else if (value.isList()) {
            addText(value, "");
            value.list().forEach(this::addCopy);
        } else {
            addText(value, value.isNull() ? "" : value.text());
        }
    }

    static void checkSteps(long steps, SourceValue at) {
        if (steps > MAX_STEPS) {
            throw at.error("gives the pipeline more than " + MAX_STEPS + " steps; split it");
        }
    }
}
