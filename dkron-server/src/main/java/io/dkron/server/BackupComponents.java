package io.dkron.server;

import io.dkron.agent.gossip.SelfMember;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.server.access.CopiedAccess;
import io.dkron.server.backup.BackupService;
import io.dkron.server.backup.LocalRestoreTarget;
import io.dkron.server.backup.RemoteRestoreTarget;
import io.dkron.server.backup.RestoreRpcService;
import io.dkron.server.backup.RestoreService;
import io.dkron.server.backup.RestoreTarget;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.memory.Heap;
import io.dkron.server.service.route.Consistency;
import java.time.InstantSource;
import java.util.List;

/** The parts of a server that take and restore whole backups. */
record BackupComponents(BackupService backups, RestoreService restores, RestoreRpcService rpc) {
    /** The server's other parts that they use. @param clock the engine's time */
    record Context(
            Store store,
            ReadSide copy,
            LeaderComponents leading,
            Consistency consistency,
            HistoryService history,
            InstantSource clock) {}

    static BackupComponents of(ServerParts parts, Context context) {
        Settings settings = parts.settings();
        String keyspace = settings.string(Setting.KEYSPACE);
        LocalRestoreTarget local = new LocalRestoreTarget(new LocalRestoreTarget.Parts(
                SelfMember.name(settings),
                keyspace,
                settings.path(Setting.DATA_DIR).orElseThrow(), // it has a default
                Heap.forJobs(),
                context.store(),
                context.leading().writer(),
                context.leading().takeovers(),
                context.copy().secrets()::keyIds,
                new CopiedAccess(context.copy().accounts(), context.copy().secrets()),
                () -> PortGuard.mayHaveLogin(settings, parts.cluster().peers()),
                () -> otherServers(parts),
                context.clock()));
        BackupService backups = new BackupService(new BackupService.Parts(
                context.store(),
                new Keys(keyspace),
                context.copy().commits(),
                context.consistency(),
                context.history(),
                parts.version(),
                context.clock()));
        return new BackupComponents(
                backups,
                new RestoreService(local, context.consistency()),
                new RestoreRpcService(local, parts.threads()));
    }

    private static List<RestoreTarget> otherServers(ServerParts parts) {
        return parts.otherServers().entrySet().stream()
                .<RestoreTarget>map(server -> new RemoteRestoreTarget(server.getKey(), server.getValue()))
                .toList();
    }
}
