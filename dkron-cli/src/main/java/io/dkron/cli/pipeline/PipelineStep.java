package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import java.util.List;

/**
 * One job of a pipeline, after {@code repeat} and {@code use}.
 *
 * @param name of the job, so with the pipeline's name before it
 * @param fields with defaults and variables applied, without name and {@code needs}
 * @param needs entries of a job's {@code needs}, each with the full name of one step
 */
record PipelineStep(String name, SourceValue fields, List<SourceValue> needs) {
    PipelineStep {
        needs = List.copyOf(needs);
    }

    static String parent(SourceValue need) {
        return need.require("job").text();
    }

    List<String> parents() {
        return needs.stream().map(PipelineStep::parent).toList();
    }

    PipelineStep with(String field, SourceValue value) {
        return new PipelineStep(name, fields.with(field, value), needs);
    }

    PipelineStep after(List<SourceValue> parents) {
        return new PipelineStep(name, fields, parents);
    }
}
