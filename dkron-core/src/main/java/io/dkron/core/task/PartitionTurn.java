package io.dkron.core.task;

/**
 * Names the task whose turn it is in a partition (protocol P42).
 *
 * @param begun whether it runs or waits for a retry. Otherwise a task that was asked for earlier takes its turn
 */
public record PartitionTurn(long sequence, boolean begun) {
    /** An older server reads the sign as part of the number, and so keeps the turn with this task. */
    public String text() {
        return (begun ? "" : "+") + sequence;
    }

    /** @throws NumberFormatException if the text is damaged */
    public static PartitionTurn parse(String text) {
        return new PartitionTurn(Long.parseLong(text), !text.startsWith("+"));
    }
}
