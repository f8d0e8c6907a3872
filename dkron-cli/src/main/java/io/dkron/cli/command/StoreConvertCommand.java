package io.dkron.cli.command;

import io.dkron.cli.store.OpenedStore;
import io.dkron.connectors.backends.Backends;
import io.dkron.core.store.ConvertibleStore;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron store convert}. */
@Command(
        name = "convert",
        description = {
            "Move the embedded store of a stopped server into another engine.",
            "The copy is verified before it replaces the store. After an interruption, run the same command again."
        })
final class StoreConvertCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--to", required = true, paramLabel = "<engine>", description = "rocksdb or mvstore")
    private String engine = "";

    @Parameters(paramLabel = "<store>", description = "DATA-DIR or embedded:DATA-DIR")
    private String store = "";

    @Override
    public Integer call() throws IOException {
        if (!Set.of("rocksdb", "mvstore").contains(engine)) {
            throw new ParameterException(spec.commandLine(), "--to must be rocksdb or mvstore, not " + engine);
        }
        StoreRequest request = StoreCommand.address(
                spec, store.startsWith("embedded:") ? store : "embedded:" + store, "DKRON_STORE_PASSWORD", true);
        if (request.dataDir().isEmpty()) {
            throw new ParameterException(spec.commandLine(), store + ": must be the data directory of a server");
        }
        requireOwner(Path.of(request.dataDir(), "store"));
        try (OpenedStore opened = StoreCommand.open(request)) {
            ConvertibleStore local = Backends.local(opened.store())
                    .map(ConvertibleStore.class::cast)
                    .orElseThrow();
            String before = local.engine();
            local.convert(engine);
            spec.commandLine()
                    .getOut()
                    .println(request.dataDir()
                            + (before.equals(engine)
                                    ? " uses " + engine + " already"
                                    : " was converted from " + before + " to " + engine + ", with equal contents"));
            return 0;
        } catch (StoreException e) {
            spec.commandLine().getErr().println("dkron: " + e.getMessage());
            return 1;
        }
    }

    /** The server could not read a copy that another user, such as root, has made. */
    private void requireOwner(Path folder) throws IOException {
        Path own = Files.createTempFile("dkron-owner-", "");
        try {
            UserPrincipal owner = Files.getOwner(folder);
            if (!owner.equals(Files.getOwner(own))) {
                throw new ParameterException(
                        spec.commandLine(),
                        folder + " belongs to " + owner.getName() + "; run the command as that user");
            }
        } finally {
            Files.delete(own);
        }
    }
}
