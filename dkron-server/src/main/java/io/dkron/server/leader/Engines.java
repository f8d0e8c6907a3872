package io.dkron.server.leader;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.EngineSettings;
import io.dkron.core.engine.NoticeRules;
import io.dkron.core.engine.leader.LeaderEngine;
import io.dkron.core.job.Timetable;
import io.dkron.core.store.Layout;
import io.dkron.core.task.TaskVolume;
import io.dkron.server.notify.Channels;
import io.dkron.server.service.memory.Heap;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Makes a leader's engine from the settings. */
public final class Engines {
    private Engines() {}

    public static EngineLoop.Brain leader(Settings settings, String node, Layout layout, Timetable.Factory timetables) {
        LeaderEngine engine = new LeaderEngine(
                settings(settings, node),
                layout,
                timetables,
                RandomGenerator.getDefault(),
                () -> UUID.randomUUID().toString());
        return engine::step;
    }

    static EngineSettings settings(Settings settings, String node) {
        EngineSettings defaults = EngineSettings.of(node);
        return new EngineSettings(
                node,
                settings.string(Setting.REGION),
                settings.integer(Setting.EXECUTIONS_KEPT),
                settings.duration(Setting.MISFIRE_GRACE),
                defaults.onTime(),
                defaults.dispatchFor(),
                settings.duration(Setting.AGENT_LOST_AFTER),
                defaults.processFor(),
                (int) settings.bytes(Setting.OUTPUT_LIMIT),
                defaults.batchWrites(),
                defaults.batchBytes(),
                Heap.forJobs(),
                NoticeRules.NONE
                        .on(Channels.of(settings))
                        .withChats(Channels.chats(settings))
                        .with(Channels.routes(settings), settings.duration(Setting.NOTIFY_REPEAT)),
                taskLimit(settings.string(Setting.BACKEND), defaults));
    }

    /** The most bytes of all stored outcomes. A backup of so many still restores with the default settings. */
    public static long outcomeLimit(Settings settings) {
        return Math.min(
                1L << 30,
                taskLimit(settings.string(Setting.BACKEND), EngineSettings.of(""))
                        .payloadBytes());
    }

    /** A task takes up to four keys. What limits each store is in {@code docs/6-reference/tasks.md}. */
    private static TaskVolume taskLimit(String backend, EngineSettings defaults) {
        return switch (backend) {
            case "embedded", "boltdb", "postgres", "postgresql" -> defaults.taskLimit();
            case "redis", "dynamodb" -> new TaskVolume(100_000, 256 << 20);
            case "etcd", "etcdv3" -> new TaskVolume(20_000, 64 << 20);
            default -> new TaskVolume(5_000, 32 << 20);
        };
    }
}
