package io.dkron.agent.container;

import io.dkron.agent.disk.DurableText;
import io.dkron.core.executor.Run.StopReason;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Properties;

/**
 * What a restarted node must know of a run and cannot ask the engine. Each change is on the disk when its method returns.
 * For one thread.
 */
final class RunRecord {
    private final Path file;
    private final Properties values = new Properties();

    /** Reads the record of a run, or begins one. */
    RunRecord(Path directory) throws IOException {
        file = directory.resolve("container");
        if (Files.exists(file)) {
            values.load(new StringReader(Files.readString(file)));
        }
        values.putIfAbsent("began", Instant.now().toString());
    }

    /** By the wall clock. */
    Instant began() {
        return Instant.parse(values.getProperty("began"));
    }

    /** Whether the engine was asked to start the container, which may therefore have run. */
    boolean startRequested() {
        return Boolean.parseBoolean(values.getProperty("start-requested"));
    }

    void startRequested(boolean requested) {
        set("start-requested", Boolean.toString(requested));
    }

    /** Why the container was sent a signal. */
    Optional<StopReason> stopped() {
        return Optional.ofNullable(values.getProperty("stopped")).map(StopReason::valueOf);
    }

    void stopped(StopReason reason) {
        set("stopped", reason.name());
    }

    private void set(String name, String value) {
        values.setProperty(name, value);
        try {
            StringWriter text = new StringWriter();
            values.store(text, null);
            DurableText.replace(file, text.toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
