package io.dkron.core.engine;

import io.dkron.core.task.TaskVolume;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of the engine.
 *
 * @param node the name of this node, recorded with executions that no member matched
 * @param region run jobs only on members of this region; empty for all regions
 * @param executionsKept maximum number of finished executions kept per job, at least 1
 * @param misfireGrace how late a firing may start, unless its job has another value
 * @param onTime a firing that became due under this leader and is at most this late is not a misfire
 * @param dispatchFor how long to try to send an order to an unreachable member
 * @param lostAfter how long a member may be unreachable before its executions are lost
 * @param processFor how long processors may take for one execution
 * @param outputLimit maximum output stored with an execution, in bytes
 * @param batchWrites about how many keys go into one commit
 * @param batchBytes about how many bytes of values go into one commit
 * @param jobsHeap maximum memory for all jobs, in bytes, see {@link io.dkron.core.job.Footprint}
 * @param notices how people are notified of executions
 * @param taskLimit what the store may hold of the tasks of all jobs, ended ones included
 */
public record EngineSettings(
        String node,
        String region,
        int executionsKept,
        Duration misfireGrace,
        Duration onTime,
        Duration dispatchFor,
        Duration lostAfter,
        Duration processFor,
        int outputLimit,
        int batchWrites,
        int batchBytes,
        long jobsHeap,
        NoticeRules notices,
        TaskVolume taskLimit) {
    public EngineSettings {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(region, "region");
        Objects.requireNonNull(notices, "notices");
        if (executionsKept < 1 || outputLimit < 1 || batchWrites < 1 || batchBytes < 1) {
            throw new IllegalArgumentException("limits must be at least 1");
        }
    }

    /** The defaults, for this node. */
    public static EngineSettings of(String node) {
        return new EngineSettings(
                node,
                "",
                100,
                Duration.ofSeconds(60),
                Duration.ofSeconds(5),
                Duration.ofSeconds(10),
                Duration.ofSeconds(60),
                Duration.ofSeconds(30),
                256_000,
                500,
                4 << 20,
                Long.MAX_VALUE,
                NoticeRules.NONE,
                new TaskVolume(10_000_000, 16L << 30));
    }

    /** These settings with another number of executions kept. */
    public EngineSettings keeping(int executions) {
        return new EngineSettings(
                node,
                region,
                executions,
                misfireGrace,
                onTime,
                dispatchFor,
                lostAfter,
                processFor,
                outputLimit,
                batchWrites,
                batchBytes,
                jobsHeap,
                notices,
                taskLimit);
    }

    /** These settings with so much memory for jobs. */
    public EngineSettings within(long heap) {
        return new EngineSettings(
                node,
                region,
                executionsKept,
                misfireGrace,
                onTime,
                dispatchFor,
                lostAfter,
                processFor,
                outputLimit,
                batchWrites,
                batchBytes,
                heap,
                notices,
                taskLimit);
    }

    /** These settings with other rules for notifications. */
    public EngineSettings telling(NoticeRules rules) {
        return new EngineSettings(
                node,
                region,
                executionsKept,
                misfireGrace,
                onTime,
                dispatchFor,
                lostAfter,
                processFor,
                outputLimit,
                batchWrites,
                batchBytes,
                jobsHeap,
                rules,
                taskLimit);
    }
}
