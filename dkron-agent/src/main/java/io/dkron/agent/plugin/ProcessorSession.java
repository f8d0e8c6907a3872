package io.dkron.agent.plugin;

import io.dkron.agent.plugin.go.GoRpc;
import io.dkron.agent.plugin.go.GobWriter;
import io.dkron.agent.plugin.go.Yamux;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.execution.Execution;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;

/** The connection to a processor plug-in. Each call has a stream of its own. Safe for many threads. */
final class ProcessorSession implements PluginSupervisor.Session {
    private static final Logger LOG = System.getLogger(ProcessorSession.class.getName());

    private final PluginProcess process;
    private final Yamux streams;
    private final GoRpc control;

    ProcessorSession(PluginProcess process) throws IOException {
        this.process = process;
        streams = new Yamux(SocketChannel.open(process.address("netrpc")), process::close);
        control = new GoRpc(streams.open());
        streams.drain(process::log); // its standard output
        streams.drain(process::log); // and error
    }

    /** Blocks. @return the output that the plug-in wants stored */
    byte[] process(Execution execution, Map<String, String> config) throws IOException {
        byte[] id = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(dispense())
                .array();
        try (Yamux.Lane stream = streams.open()) {
            stream.write(id);
            if (!Arrays.equals(id, stream.readNBytes(id.length))) {
                throw new IOException("the plug-in did not take the call");
            }
            Object result = new GoRpc(stream)
                    .call(
                            "Plugin.Process",
                            new GobWriter.Struct("Arguments", Map.of("Execution", of(execution), "Config", config)));
            return result instanceof Map<?, ?> fields && fields.get("Output") instanceof byte[] output
                    ? output
                    : new byte[0];
        } catch (IOException e) {
            throw String.valueOf(e.getMessage()).startsWith("gob: ")
                    ? new IOException(
                            "processors for Dkron 1.x are not supported; build it for 2.0 or later (" + e.getMessage()
                                    + ")",
                            e)
                    : e;
        }
    }

    private int dispense() throws IOException {
        try {
            if (control.call("Dispenser.Dispense", "processor") instanceof Long id) {
                return id.intValue();
            }
            throw new IOException("the plug-in offers no processor");
        } catch (IOException e) {
            process.close(); // its answers may be out of step; it is started again
            throw e;
        }
    }

    private static GobWriter.Struct of(Execution execution) {
        return new GobWriter.Struct(
                "Execution",
                Map.of(
                        "JobName",
                        execution.job().value(),
                        "Success",
                        execution.success(),
                        "Output",
                        execution.output().bytes(),
                        "NodeName",
                        execution.node(),
                        "Group",
                        execution.group(),
                        "Attempt",
                        new GobWriter.Unsigned(execution.attempt()),
                        "StartedAt",
                        of(execution.startedAt()),
                        "FinishedAt",
                        of(execution.finishedAt().orElse(execution.startedAt()))));
    }

    private static GobWriter.Struct of(Instant time) {
        return new GobWriter.Struct(
                "Timestamp", Map.of("Seconds", time.getEpochSecond(), "Nanos", (long) time.getNano()));
    }

    @Override
    public void quit() {
        DaemonThreads.named("dkron-plugin-quit")
                .newThread(() -> {
                    try {
                        control.call("Control.Quit", true);
                    } catch (IOException e) {
                        LOG.log(Level.DEBUG, "plug-in ended without an answer", e);
                    }
                })
                .start();
    }

    @Override
    public void close() {
        streams.close();
    }
}
