package io.dkron.server.service.queue;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueuedRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The gauges of the queue and of each pool. */
public final class QueueMetrics {
    private QueueMetrics() {}

    public static void write(MetricSet out, QueueSnapshot now) {
        out.single(
                MetricSet.Kind.GAUGE,
                "dkron_queue_runs",
                "Runs that wait in the queue.",
                now.runs().size());
        out.single(
                MetricSet.Kind.GAUGE,
                "dkron_queue_longest_wait_seconds",
                "How long the oldest run in the queue has waited.",
                now.runs().stream()
                        .map(QueuedRun::queuedAt)
                        .min(Comparator.naturalOrder())
                        .map(oldest -> Duration.between(oldest, Instant.now()))
                        .filter(waited -> !waited.isNegative())
                        .orElse(Duration.ZERO));
        if (!now.pools().isEmpty()) {
            Map<String, Long> slots = new HashMap<>();
            now.pools().forEach((name, pool) -> slots.put(name, (long) pool.slots()));
            Set<String> names = now.pools().keySet();
            byPool(out, "dkron_pool_slots", "Slots of a pool.", names, slots);
            byPool(out, "dkron_pool_slots_used", "Slots of a pool that runs hold.", names, now.used());
            byPool(out, "dkron_pool_queued_runs", "Queued runs that need slots of a pool.", names, now.waiting());
        }
    }

    private static void byPool(MetricSet out, String name, String help, Set<String> pools, Map<String, Long> values) {
        out.metric(MetricSet.Kind.GAUGE, name, help);
        pools.forEach(pool -> out.sample(name, "pool", pool, values.getOrDefault(pool, 0L)));
    }
}
