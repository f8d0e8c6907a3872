package io.dkron.agent.telemetry;

import io.dkron.core.execution.Execution;

/** Takes spans and outputs. Never blocks or fails. Safe for many threads. */
public interface Traces {
    Traces NONE = span -> {};

    void add(Span span);

    /** Takes the output of an execution that has ended, if outputs are wanted. */
    default void output(Execution ended) {}

    /** Whether it is worth to make spans. */
    default boolean on() {
        return this != NONE;
    }
}
