package io.dkron.cli.file;

import io.dkron.cli.file.FieldValues.Written;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * An object with {@code kind: pipeline} or {@code kind: steps}, as it was written.
 *
 * @param tree the directory that {@code use} must not leave; empty for standard input
 */
public record PipelineSource(SourceValue document, Optional<Path> tree) {
    public static final String PIPELINE = "pipeline";
    public static final String STEPS = "steps";

    static boolean isPipelineOrSteps(Map<String, Object> object) {
        return object.get("kind") instanceof Written kind
                && (kind.text().equalsIgnoreCase(PIPELINE) || kind.text().equalsIgnoreCase(STEPS));
    }

    /** False for steps, which only count where a pipeline uses them. */
    public static boolean isPipeline(SourceValue document) {
        return document.require("kind").text().equalsIgnoreCase(PIPELINE);
    }
}
