package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.SafeDefaults;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
        SourceValue job = follower(step.needs().isEmpty() ? first(step) : step);
        // A step's own "chain_timeout: null" keeps the limit away, so the key counts and not its value.
        if (top.find("chain_timeout").isPresent()
                && !graph.isHandler(step)
                && !own.map().containsKey("chain_timeout")) {
            job = job.with("chain_timeout", top.require("chain_timeout"));
        }
        SourceValue whole = owned(withWorkspace(withExecutor(job)));
        return whole.filter(key -> (JobFields.names().contains(key) || FILE_KEYS.contains(key))
                        && whole.find(key).isPresent())
                .over(own.replacedBy(Map.of()).with("name", step.name()));
    }

    /** It follows the head, which takes the values of its parameters. */
    private PipelineStep first(PipelineStep step) {
        SourceValue own = step.fields();
        return new PipelineStep(
                step.name(),
                own.find("params")
                        .map(params -> own.with("params", inherited(params)))
                        .orElse(own),
                List.of(own.replacedBy(Map.of()).with("job", pipeline)));
    }

    static SourceValue inherited(SourceValue params) {
        Map<String, SourceValue> inherited = new LinkedHashMap<>();
        params.map()
                .forEach((name, keys) ->
                        inherited.put(name, keys.isNull() ? keys : keys.with("inherit", keys.replacedBy(true))));
        return params.replacedBy(inherited);
    }

    private SourceValue follower(PipelineStep step) {
        SourceValue job = step.fields().with("needs", step.needs().get(0).replacedBy(step.needs()));
        return withParams(job, inherited(top.section("params")));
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

    private SourceValue withWorkspace(SourceValue job) {
        return top.find("workspace").isPresent()
                        && !job.map().containsKey("workspace")
                        && !job.map().containsKey("on_failure") // which must also run if the workspace is lost
                        && PipelineHead.hasFiles(job.require("executor").text().strip())
                ? job.with("workspace", top.require("workspace"))
                : job;
    }

    private SourceValue owned(SourceValue job) {
        SourceValue metadata = job.section("metadata");
        if (metadata.map().containsKey(PipelineHead.KEY)) {
            throw metadata.map().get(PipelineHead.KEY).error("is set by Dkron; remove it");
        }
        return job.with("metadata", metadata.with(PipelineHead.KEY, pipeline));
    }
}
