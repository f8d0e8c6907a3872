package io.dkron.core.execution;

/**
 * What a run knows of the task that it is an attempt of.
 *
 * @param sequence tells the task from an earlier or later one with the same key
 * @param attempt from 1. Each attempt is a run group of its own, so that a pause takes no memory
 * @param payload JSON; empty if the task has none
 */
public record TaskInput(String key, long sequence, int attempt, String payload) {
    @Override
    public String toString() {
        return "TaskInput[" + sequence + ", attempt " + attempt + "]";
    }
}
