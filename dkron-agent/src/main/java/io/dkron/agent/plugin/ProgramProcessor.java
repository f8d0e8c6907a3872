package io.dkron.agent.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.executor.ConfigKey;
import io.dkron.core.processor.Processor;
import io.dkron.core.processor.ProcessorContext;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Hands outputs to a program {@code dkron-processor-NAME}, which does not tell its keys. Safe for many threads. */
record ProgramProcessor(String name, PluginSupervisor<ProcessorSession> plugin) implements Processor {
    private static final int START_SECONDS = 30;

    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public Optional<String> process(ProcessorContext context) throws IOException {
        try {
            byte[] output = plugin.session()
                    .get(START_SECONDS, TimeUnit.SECONDS)
                    .process(context.execution(), context.config());
            return Arrays.equals(output, context.execution().output().bytes())
                    ? Optional.empty()
                    : Optional.of(new String(output, UTF_8));
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("the plug-in does not run", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
