package io.dkron.agent.plugin;

import io.dkron.agent.executor.NoopExecutor;
import io.dkron.agent.executor.PortableShellExecutor;
import io.dkron.agent.executor.ShellExecutor;
import io.dkron.agent.executor.broker.Broker;
import io.dkron.agent.executor.broker.BrokerExecutor;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.platform.Platform;
import io.dkron.core.executor.Executor;
import io.dkron.core.processor.Processor;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Loads the executors and processors that come with the node, then each jar of a directory in a class loader of its
 * own, in the order of their names, then programs. A plug-in that is broken, or whose name is taken, is logged and left out; the node
 * starts.
 */
public final class PluginLoader {
    static final Pattern PROGRAM = Pattern.compile("dkron-(executor|processor)-(.+?)(\\.exe)?");

    private static final Logger LOG = System.getLogger(PluginLoader.class.getName());

    private final Map<String, Executor> executors = new TreeMap<>();
    private final Map<String, Processor> processors = new TreeMap<>();
    private final List<AutoCloseable> loaders = new ArrayList<>();

    private PluginLoader() {}

    /**
     * Loads everything.
     *
     * @param directory may be missing
     */
    public static Plugins load(Path directory) {
        return load(directory, List.of());
    }

    /**
     * Loads everything. Brokers come last, so a plug-in can take the name of one.
     *
     * @param further folders with programs or clients of brokers, after the directory; may be missing
     */
    public static Plugins load(Path directory, List<Path> further) {
        PluginLoader loader = new PluginLoader();
        Executor shell = Platform.hasProcFileSystem()
                ? new ShellExecutor()
                : new PortableShellExecutor(Platform.newInterpreter(), Platform.newLauncher());
        loader.executors.put(shell.name(), shell);
        loader.take(PluginLoader.class.getClassLoader(), "the node");
        if (Boolean.getBoolean(NoopExecutor.SWITCH)) {
            Executor noop = new NoopExecutor();
            loader.executors.put(noop.name(), noop);
        }
        files(directory).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .forEach(loader::jar);
        List<Path> folders =
                Stream.concat(Stream.of(directory), further.stream()).distinct().toList();
        folders.forEach(folder -> files(folder).forEach(loader::program));
        folders.forEach(loader::brokers);
        return new Plugins(loader.executors, loader.processors, loader.loaders);
    }

    private static List<Path> files(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (IOException e) {
            LOG.log(Level.ERROR, "plug-ins not loaded directory=" + directory, e);
            return List.of();
        }
    }

    private void brokers(Path folder) {
        for (Broker broker : Broker.values()) {
            Path client = folder.resolve(broker.text());
            if (Files.isRegularFile(client.resolve("dkron-brokers.jar"))) {
                executors.computeIfAbsent(broker.text(), name -> BrokerExecutor.in(client, broker));
            }
        }
    }

    private void program(Path file) {
        Matcher named = PROGRAM.matcher(file.getFileName().toString());
        if (!named.matches() || !Files.isRegularFile(file) || file.toString().endsWith(".jar")) {
            return;
        }
        String name = named.group(2);
        boolean executor = named.group(1).equals("executor");
        try {
            if ((executor ? executors : processors).containsKey(name)) {
                LOG.log(Level.INFO, "plug-in left out, its name is taken name={0} file={1}", name, file);
            } else if (executor) {
                executors.put(name, new ProgramExecutor(name, started(file, ExecutorSession::new)));
            } else {
                processors.put(name, new ProgramProcessor(name, started(file, ProcessorSession::new)));
            }
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    Level.ERROR,
                    "plug-in left out file={0} reason={1}",
                    file,
                    VisibleText.quoted(String.valueOf(e.getMessage())));
        }
    }

    private <C extends PluginSupervisor.Session> PluginSupervisor<C> started(
            Path file, PluginSupervisor.Opener<C> opener) throws IOException {
        PluginSupervisor<C> plugin = new PluginSupervisor<>(file, opener);
        loaders.add(plugin);
        return plugin;
    }

    private void jar(Path jar) {
        try {
            URLClassLoader loader = new URLClassLoader(
                    jar.getFileName().toString(), new URL[] {jar.toUri().toURL()}, PluginLoader.class.getClassLoader());
            loaders.add(loader);
            int before = executors.size() + processors.size();
            take(loader, jar.toString());
            if (executors.size() + processors.size() == before) {
                LOG.log(Level.WARNING, "plug-in adds nothing file={0}", jar);
            }
        } catch (IOException e) {
            LOG.log(Level.ERROR, "plug-in left out file=" + jar, e);
        }
    }

    private void take(ClassLoader from, String source) {
        take(ServiceLoader.load(Executor.class, from), executors, Executor::name, source, from);
        take(ServiceLoader.load(Processor.class, from), processors, Processor::name, source, from);
    }

    private static <T> void take(
            ServiceLoader<T> services, Map<String, T> into, Function<T, String> name, String source, ClassLoader from) {
        Iterator<T> found = services.iterator();
        while (true) {
            try {
                if (!found.hasNext()) {
                    return;
                }
                T service = found.next();
                if (service.getClass().getClassLoader() != from) {
                    continue; // the parent's, seen before
                }
                T taken = into.putIfAbsent(name.apply(service), service);
                if (taken != null) {
                    LOG.log(
                            Level.ERROR,
                            "plug-in left out, its name is taken name={0} file={1}",
                            name.apply(service),
                            source);
                }
            } catch (ServiceConfigurationError | RuntimeException | LinkageError e) {
                LOG.log(Level.ERROR, "plug-in left out, it is broken file=" + source, e);
                if (e instanceof LinkageError) {
                    return; // the iterator may stay where it is
                }
            }
        }
    }
}
