package io.dkron.tests.bench;

import io.dkron.connectors.postgres.PostgresServers;
import io.dkron.core.store.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A new PostgreSQL with an empty database {@code dkron}, the same for all that is measured. It forces its writes. */
final class OwnPostgres implements AutoCloseable {
    private final ServerProcess server = PostgresServers.with("shared_buffers=256MB");

    OwnPostgres() {
        server.start();
    }

    String url() {
        return "jdbc:postgresql://" + server.machine() + "/dkron?user=dkron";
    }

    /** Flags for a server of Dkron that keeps its records there. */
    String[] flags() {
        return new String[] {"--backend=postgres", "--backend-machine=" + server.machine(), "--backend-username=dkron"};
    }

    /** The folder of its tables and indexes, without the write-ahead log. */
    Path tables() {
        return server.data().resolve("base");
    }

    /** Its first process, the parent of all others. */
    long pid() {
        try {
            List<String> lines = Files.readAllLines(server.data().resolve("postmaster.pid"));
            return Long.parseLong(lines.get(0).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
