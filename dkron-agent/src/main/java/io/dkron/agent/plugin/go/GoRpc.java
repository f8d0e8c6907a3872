package io.dkron.agent.plugin.go;

import java.io.IOException;
import java.util.Map;

/** A client of Go's net/rpc; one call at a time. Safe for many threads. */
public final class GoRpc {
    private final Yamux.Lane stream;
    private final GobWriter writer = new GobWriter();
    private final GobReader reader;
    private long calls;

    public GoRpc(Yamux.Lane stream) {
        this.stream = stream;
        reader = new GobReader(stream);
    }

    /** Blocks. @throws IOException also with the error that the server answers */
    public synchronized Object call(String method, Object argument) throws IOException {
        stream.write(writer.write(
                new GobWriter.Struct(
                        "Request", Map.of("ServiceMethod", method, "Seq", new GobWriter.Unsigned(++calls))),
                argument));
        Object head = reader.read();
        Object result = reader.read();
        if (head instanceof Map<?, ?> fields && fields.get("Error") instanceof String error) {
            throw new IOException(error);
        }
        return result;
    }
}
