package io.dkron.cli.pipeline;

import io.dkron.cli.file.JobSource;
import io.dkron.cli.file.SourceValue;
import io.dkron.cli.importing.CrontabConverter;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.SafeDefaults;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Turns the steps of one pipeline into the fields of jobs. Immutable. */
final class StepConverter {
    /** They are no fields of a job, but are read as in a job file. */
    private static final Set<String> FILE_KEYS =
            Set.of("run", SafeDefaults.ALL_NODES, SafeDefaults.LAST_COMMAND_DECIDES);

    private final String pipeline;
    private final SourceValue top;
    private final StepGraph graph;

    /** @param top the job fields at the top of the file, with their variables replaced */
    StepConverter(String pipeline, SourceValue top, StepGraph graph) {
        this.pipeline = pipeline;
        this.top = top;
        this.graph = graph;
    }

    SourceValue convert(PipelineStep step) {
        SourceValue own = step.fields();
        SourceValue job = step.needs().isEmpty() ? first(own) : follower(step);
        // A step's own "chain_timeout: null" keeps the limit away, so the key counts and not its value.
        if (top.find("chain_timeout").isPresent()
                && !graph.isHandler(step)
                && !own.map().containsKey("chain_timeout")) {
            job = job.with("chain_timeout", top.require("chain_timeout"));
        }
        SourceValue whole = owned(withExecutor(job));
        return whole.filter(key -> (JobFields.names().contains(key) || FILE_KEYS.contains(key))
                        && whole.find(key).isPresent())
                .over(own.replacedBy(Map.of()).with("name", step.name()));
    }

    private SourceValue first(SourceValue own) {
        SourceValue start = top.filter(PipelineKeys.FIRST_STEP::contains).with("schedule", schedule());
        SourceValue job = own.replacedBy(start.over(own).map());
        return withParams(job, top.section("params"));
    }

    private SourceValue schedule() {
        Optional<SourceValue> cron = top.find("cron");
        if (cron.isEmpty()) {
            // A key without a value is a mistake, and would give a pipeline that never starts.
            Stream.of("cron", "schedule").filter(top.map()::containsKey).forEach(top::require);
            return top.find("schedule").orElse(top.replacedBy("@manually"));
        }
        if (top.find("schedule").isPresent()) {
            throw cron.get().error("cannot be combined with schedule; keep one of them");
        }
        try {
            return cron.get().replacedBy(CrontabConverter.schedule(cron.get().text(), pipeline.hashCode()));
        } catch (IllegalArgumentException e) {
            throw cron.get().error(e.getMessage());
        }
    }

    private SourceValue follower(PipelineStep step) {
        SourceValue declared = top.section("params");
        Map<String, SourceValue> inherited = new LinkedHashMap<>();
        declared.map().forEach((name, keys) -> inherited.put(name, keys.with("inherit", keys.replacedBy(true))));
        SourceValue job = step.fields().with("needs", step.needs().get(0).replacedBy(step.needs()));
        return withParams(job, declared.replacedBy(inherited));
    }

    private static SourceValue withParams(SourceValue job, SourceValue shared) {
        return shared.map().isEmpty()
                ? job
                : job.with("params", job.section("params").over(shared));
    }

    private static SourceValue withExecutor(SourceValue job) {
        if (job.find("executor").isPresent()) {
            return job;
        }
        if (job.find("run").isEmpty()) {
            throw job.error("needs run, or executor and executor_config");
        }
        return job.with("executor", "shell");
    }

    private SourceValue owned(SourceValue job) {
        SourceValue metadata = job.section("metadata");
        if (metadata.map().containsKey(JobSource.PIPELINE_KEY)) {
            throw metadata.map().get(JobSource.PIPELINE_KEY).error("is set by Dkron; remove it");
        }
        return job.with("metadata", metadata.with(JobSource.PIPELINE_KEY, pipeline));
    }
}
