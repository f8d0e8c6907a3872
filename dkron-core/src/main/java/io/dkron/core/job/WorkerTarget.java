package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The method of an application that a job runs, in place of a process on a node. */
public record WorkerTarget(String app, String method, Demand demand) {
    /** What a worker needs beyond the method. Each includes those before it. */
    public enum Demand {
        NONE,
        /** Its library knows items, and the tasks of pipelines. */
        PIPELINES,
        /** It has a {@code workspace-volume}. */
        VOLUME
    }

    public WorkerTarget(String app, String method) {
        this(app, method, Demand.NONE);
    }

    public static final String EXECUTOR = "worker";

    private static final String RETIRED = "retired";
    private static final Pattern APP = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");
    private static final Pattern METHOD = Pattern.compile("[a-z0-9_-]{1,128}");

    /** Empty for all other jobs, also for those of a plug-in that happens to have the executor's name. */
    public static Optional<WorkerTarget> of(JobDefinition job) {
        if (!job.executor().equals(EXECUTOR)) {
            return Optional.empty();
        }
        Demand demand = job.isSet(JobFields.WORKSPACE)
                ? Demand.VOLUME
                : job.isSet(JobFields.FOR_EACH) ? Demand.PIPELINES : Demand.NONE;
        return configured(job, demand);
    }

    /** The declaration that the job stands for. An application also declares the heads of its pipelines, which no worker runs. */
    public static Optional<WorkerTarget> declaring(JobDefinition job) {
        return job.executor().equals(EXECUTOR) || job.isHead() ? configured(job, Demand.NONE) : Optional.empty();
    }

    private static Optional<WorkerTarget> configured(JobDefinition job, Demand demand) {
        String app = job.executorConfig().get("app");
        String method = job.executorConfig().get("method");
        return app == null || method == null ? Optional.empty() : Optional.of(new WorkerTarget(app, method, demand));
    }

    /** Whether the job's method was removed from its application, so that nothing starts it by itself. */
    public static boolean isRetired(JobDefinition job) {
        return declaring(job).isPresent() && "true".equals(job.executorConfig().get(RETIRED));
    }

    /** The job with or without that mark. */
    public static JobDefinition withRetired(JobDefinition job, boolean retired) {
        Map<String, String> config = new TreeMap<>(job.executorConfig());
        if (retired) {
            config.put(RETIRED, "true");
        } else {
            config.remove(RETIRED);
        }
        return job.with().executorConfig(config).build();
    }

    public static void checkApp(String app, String field, Problems problems) {
        problems.unless(
                APP.matcher(app).matches(),
                field,
                "must have 1 to 63 of a-z, 0-9, _ and -, and start with a letter or digit");
    }

    public static void checkMethod(String method, String field, Problems problems) {
        problems.unless(METHOD.matcher(method).matches(), field, "must have 1 to 128 of a-z, 0-9, _ and -");
    }

    void check(Problems problems) {
        checkApp(app, "executor_config.app", problems);
        checkMethod(method, "executor_config.method", problems);
    }

    /** The name of the job that the method's declaration creates. */
    public JobName declaredJob() {
        return new JobName(app + "-" + method);
    }

    public Map<String, String> config() {
        return Map.of("app", app, "method", method);
    }
}
