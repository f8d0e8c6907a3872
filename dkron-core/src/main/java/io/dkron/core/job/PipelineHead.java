package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The job that has a pipeline's name. It holds the schedule, hook, parameters, overlap and pause, and runs no command: its run only
 * begins the chain run. So no edit of a step changes how the pipeline is started, or loses its days (protocol P55). Pure.
 */
public final class PipelineHead {
    public static final String EXECUTOR = "pipeline";

    /** The key in {@code metadata} by which a head and its steps name their pipeline. */
    public static final String KEY = "dkron_pipeline";

    /** They are about a command or its result, and a head's run ends at once. */
    private static final List<JobField<?>> FOR_STEPS = List.of(
            JobFields.PROCESSORS,
            JobFields.RETRIES,
            JobFields.TIMEOUT,
            JobFields.EPHEMERAL,
            JobFields.EXPECT,
            JobFields.WAVE,
            JobFields.POOLS,
            JobFields.SUSPEND_AFTER,
            JobFields.FOR_EACH,
            JobFields.WORKSPACE,
            JobFields.ON_FAILURE,
            JobFields.ALLOW_FAILURE);

    private static final String NOT_FOR_HEAD = "has no effect on a pipeline; set it on a step";

    private PipelineHead() {}

    /** The metadata must agree, since a plug-in can have the executor's name. */
    public static boolean isHead(String name, String executor, Optional<String> pipeline) {
        return executor.equals(EXECUTOR) && pipeline.equals(Optional.of(name));
    }

    /** Anybody can set {@link #KEY} in a job of their own, so the name must fit too. */
    public static boolean isStepName(String job, String pipeline) {
        return job.startsWith(pipeline + "-");
    }

    public static boolean isStepOf(JobDefinition job, JobName head) {
        return head.value().equals(job.metadata().get(KEY))
                && isStepName(job.name().value(), head.value());
    }

    /** The name of this step's head; empty if the job is no step. */
    public static Optional<JobName> nameOf(JobDefinition step) {
        return Optional.ofNullable(step.metadata().get(KEY))
                .filter(name -> !name.isEmpty())
                .map(JobName::new)
                .filter(name -> isStepOf(step, name));
    }

    /** Whether the runs of this executor can use a workspace. Requests and messages have no files. */
    public static boolean hasFiles(String executor) {
        return executor.equals("shell")
                || executor.equals(WorkerTarget.EXECUTOR)
                || ContainerConfig.isContainerExecutor(executor);
    }

    /** The head of this step; empty if the job is no step, or its pipeline has none yet. */
    public static Optional<Job> of(JobDefinition step, Function<JobName, Optional<Job>> jobs) {
        return nameOf(step).flatMap(jobs).filter(head -> head.definition().isHead());
    }

    /** Whether the job follows this head and nothing else. */
    public static boolean isFirstStepOf(JobDefinition job, JobDefinition head) {
        return head.isHead() && job.parents().equals(List.of(head.name())) && isStepOf(job, head.name());
    }

    static void check(JobDefinition job, Problems problems) {
        if (job.isHead()) {
            FOR_STEPS.forEach(field -> problems.unless(!job.isSet(field), field.jsonName(), NOT_FOR_HEAD));
            problems.unless(
                    !job.isSet(JobFields.EXECUTOR_CONFIG)
                            || WorkerTarget.declaring(job).isPresent(),
                    "executor_config",
                    NOT_FOR_HEAD);
        } else {
            checkStep(job, problems);
        }
        if (job.isSet(JobFields.AFTER_PREVIOUS)) {
            problems.unless(
                            job.isHead() && !job.hasParents() && job.startsByItself(),
                            "after_previous",
                            "is only for a pipeline with a schedule")
                    .unless(
                            job.get(JobFields.OVERLAP) == Overlap.QUEUE,
                            "after_previous",
                            "needs overlap: queue, since a day that is skipped would count as done");
        }
    }

    private static void checkStep(JobDefinition job, Problems problems) {
        for (JobField<Boolean> field : List.of(JobFields.WORKSPACE, JobFields.ON_FAILURE)) {
            problems.unless(
                    !job.isSet(field) || (nameOf(job).isPresent() && job.hasParents()),
                    field.jsonName(),
                    "is only for a step of a pipeline");
        }
        if (job.isSet(JobFields.WORKSPACE)) {
            problems.unless(hasFiles(job.executor()), "workspace", "is only for commands, containers and methods")
                    .unless(
                            !job.runsOnNodes() || job.isSet(JobFields.FOR_EACH) || TagCounts.smallest(job.tags()) == 1,
                            "workspace",
                            "needs a step that runs on one node; give one of its tags the count 1");
        }
        problems.unless(
                !job.isSet(JobFields.ON_FAILURE)
                        || (job.get(JobFields.JOIN) == Join.ALL
                                && job.needs().stream()
                                        .allMatch(need -> need.on() == Need.Outcome.FAILURE
                                                && need.when().isEmpty())),
                "on_failure",
                "needs join: all, and on: failure without when for each parent");
    }
}
