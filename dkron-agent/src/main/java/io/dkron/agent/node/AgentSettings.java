package io.dkron.agent.node;

import io.dkron.agent.platform.Platform;
import io.dkron.agent.process.Installation;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.agent.run.Runner;
import io.dkron.agent.run.RunnerSettings;
import io.dkron.agent.run.WorkspaceFolders;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a node needs to run jobs.
 *
 * @param journal directory of the journal
 * @param plugins directory of plug-ins, may be missing
 * @param rpc where to listen; port 0 takes any free one
 * @param security of the RPC port
 * @param furtherPlugins folders where the original Dkron looks for programs, and that of the brokers' clients
 * @param containers empty if the node runs none; likewise {@code kubernetes}
 */
public record AgentSettings(
        Path journal,
        RunnerSettings runner,
        Path plugins,
        InetSocketAddress rpc,
        Runner.StopMode stopMode,
        RpcSecurity security,
        List<Path> furtherPlugins,
        Optional<ContainerSettings> containers,
        Optional<KubernetesSettings> kubernetes) {
    public AgentSettings {
        Objects.requireNonNull(journal, "journal");
        Objects.requireNonNull(runner, "runner");
        Objects.requireNonNull(plugins, "plugins");
        Objects.requireNonNull(rpc, "rpc");
        Objects.requireNonNull(stopMode, "stopMode");
        Objects.requireNonNull(security, "security");
    }

    /** Answers everybody by RPC. */
    public AgentSettings(
            Path journal, RunnerSettings runner, Path plugins, InetSocketAddress rpc, Runner.StopMode stopMode) {
        this(journal, runner, plugins, rpc, stopMode, RpcSecurity.NONE, List.of(), Optional.empty(), Optional.empty());
    }

    /** From a node's settings; without {@code data-dir} it is {@code dkron.data} here. */
    public static AgentSettings from(Settings settings) {
        return from(settings, RpcSecurity.from(settings));
    }

    /** From a node's settings, and what it made of those on security. */
    public static AgentSettings from(Settings settings, RpcSecurity security) {
        Path data = settings.path(Setting.DATA_DIR).orElse(Path.of("dkron.data"));
        RunnerSettings runner = new RunnerSettings(
                data.resolve("runs"),
                Math.toIntExact(settings.bytes(Setting.OUTPUT_LIMIT)),
                Math.max(settings.bytes(Setting.OUTPUT_MAX), settings.bytes(Setting.OUTPUT_LIMIT)),
                data.resolve("logs"),
                settings.bytes(Setting.KEPT_LOGS_MAX),
                maxRuns(settings),
                settings.integer(Setting.JOB_NICE),
                settings.duration(Setting.KILL_GRACE),
                settings.duration(Setting.STOP_TIMEOUT),
                settings.duration(Setting.DRAIN_TIMEOUT),
                new WorkspaceFolders(
                        settings.path(Setting.WORKSPACE_DIR).orElse(data.resolve("workspaces")),
                        settings.string(Setting.WORKSPACE_VOLUME)));
        HostPort rpc = settings.rpcAddress();
        return new AgentSettings(
                data.resolve("journal"),
                runner,
                settings.path(Setting.PLUGINS_DIR).orElse(Path.of("plugins")),
                new InetSocketAddress(rpc.host(), rpc.port()),
                settings.bool(Setting.REPLACEABLE)
                                || settings.string(Setting.STOP_JOBS).equals("wait")
                        ? Runner.StopMode.WAIT
                        : Runner.StopMode.LEAVE,
                security,
                furtherPlugins(settings),
                ContainerSettings.from(settings, data),
                KubernetesSettings.from(settings));
    }

    private static int maxRuns(Settings settings) {
        int allowed = settings.bool(Setting.RUN_JOBS) ? settings.integer(Setting.MAX_RUNS) : 0;
        return KubernetesSettings.from(settings).isPresent()
                ? KubernetesSettings.fittingRuns(allowed, Runtime.getRuntime().maxMemory())
                : allowed;
    }

    private static List<Path> furtherPlugins(Settings settings) {
        List<Path> folders = new ArrayList<>();
        Installation.home().ifPresent(home -> folders.addAll(List.of(home.resolve("bin"), home.resolve("brokers"))));
        // The packages keep the file in /etc/dkron. Beside one in a shared folder such as /tmp anybody could put a
        // program.
        settings.path(Setting.CONFIG)
                .map(Path::toAbsolutePath)
                .ifPresentOrElse(
                        file -> {
                            if (haveOneOwner(file, file.resolveSibling("plugins"))) {
                                folders.add(file.resolveSibling("plugins"));
                            }
                        },
                        () -> Platform.systemConfigFolder()
                                .ifPresent(system -> folders.add(system.resolve("plugins"))));
        return List.copyOf(folders);
    }

    private static boolean haveOneOwner(Path file, Path folder) {
        try {
            return Files.isDirectory(folder) && Files.getOwner(file).equals(Files.getOwner(folder));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
