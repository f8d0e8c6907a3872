package io.dkron.core.engine;

import io.dkron.core.job.JobDefinition;

/** One feature's part in the simulation. All workloads of a seed configure the same jobs, and send requests about them. */
interface Workload {
    /** Creates what jobs will refer to. No faults occur yet. */
    default void setUp() {}

    /** May add this feature to a job that is about to be saved. */
    default void configure(JobDefinition.Builder job) {}

    /** Does one random thing. Called every few seconds while faults occur. */
    default void act() {}

    /** Removes what would hold runs back for ever. Called after the faults, and again when the schedules have ended. */
    default void release() {}

    /** Requests work, so that the machines that are about to be replaced have some. */
    default void occupy() {}

    /** Checks what only a last request or the final state can show. Called when nothing runs or waits. */
    default void verify() {}
}
