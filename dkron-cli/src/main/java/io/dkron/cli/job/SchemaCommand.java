package io.dkron.cli.job;

import io.dkron.cli.pipeline.FileSchemaBuilder;
import io.dkron.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code dkron schema}. */
@Command(name = "schema", description = "Print the JSON Schema of job files and pipeline files, for editors.")
public final class SchemaCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        byte[] json = Json.pretty(Json.write(FileSchemaBuilder.build()));
        spec.commandLine().getOut().println(new String(json, StandardCharsets.UTF_8).strip());
        return ApiCommand.OK;
    }
}
