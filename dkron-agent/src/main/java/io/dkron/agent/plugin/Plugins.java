package io.dkron.agent.plugin;

import io.dkron.core.executor.Executor;
import io.dkron.core.processor.Processor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The executors and processors of a node, by name. Closing releases the jars and ends the programs.
 *
 * @param loaders of the jars, and the programs, in the order of loading
 */
public record Plugins(Map<String, Executor> executors, Map<String, Processor> processors, List<AutoCloseable> loaders)
        implements AutoCloseable {
    public Plugins {
        executors = Collections.unmodifiableMap(new TreeMap<>(executors));
        processors = Collections.unmodifiableMap(new TreeMap<>(processors));
        loaders = List.copyOf(loaders);
    }

    /** These and one more executor. */
    public Plugins with(Executor executor) {
        Map<String, Executor> all = new TreeMap<>(executors);
        all.put(executor.name(), executor);
        return new Plugins(all, processors, loaders);
    }

    /** A sentence for each program that does not run at present. */
    public List<String> troubles() {
        return loaders.stream()
                .flatMap(each ->
                        each instanceof PluginSupervisor<?> program ? program.trouble().stream() : Stream.empty())
                .toList();
    }

    @Override
    public void close() throws IOException {
        List<AutoCloseable> reversed = new ArrayList<>(loaders);
        Collections.reverse(reversed);
        for (AutoCloseable loader : reversed) {
            try {
                loader.close();
            } catch (IOException e) {
                throw e;
            } catch (Exception e) { // declared so by AutoCloseable
                throw new IOException(e);
            }
        }
    }
}
