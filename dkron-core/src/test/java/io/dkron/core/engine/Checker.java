package io.dkron.core.engine;

import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;

/** Judges a simulation by its commits and answers, and reports to {@link HistoryChecker#violation}. */
interface Checker {
    /** @param knownCommits how many commits the leader knew when the command arrived; 0 if it had been replaced by then */
    record Answer(Event.Command command, Outcome outcome, long knownCommits) {}

    void applied(ObservedCommit commit);

    /** An engine is about to handle the event. What it decides may never be stored. */
    default void handling(Event event) {}

    /** An agent or a worker starts a run. @param payload what it was given; empty for none */
    default void processStarted(RunKey key, String payload) {}

    /** A process on an agent has ended by itself. */
    default void processEnded(RunOrder order, boolean success) {}

    /** The machine of this run was lost before a leader had acknowledged its result. */
    default void resultForgotten(RunKey key) {}

    default void answered(Answer answer) {}

    /** Called when the faults and schedules have ended, and all runs have had the time to end. */
    default void finish() {}
}
