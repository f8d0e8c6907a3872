package io.dkron.jaxrs.microprofile;

import io.dkron.agent.metrics.MetricSet;
import jakarta.enterprise.inject.spi.Unmanaged;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * Keeps the application's {@link MetricRegistry} equal to the server's metrics: adds new series, updates their values, and
 * removes those of deleted jobs and members. Not thread-safe.
 *
 * <p>This is no bean, since the API of MicroProfile Metrics is missing unless the feature is on.
 */
final class RegistryMirror {
    private final Map<MetricID, AtomicReference<Double>> gauges = new HashMap<>();
    private final Map<MetricID, Counter> counters = new HashMap<>();

    @Inject
    private MetricRegistry registry;

    /** Needs mpMetrics, which gives a registry only to an injection point, not to a lookup. */
    static RegistryMirror ofApplication() {
        return new Unmanaged<>(RegistryMirror.class)
                .newInstance()
                .produce()
                .inject()
                .get();
    }

    void update(MetricSet metrics) {
        Set<MetricID> gone = new HashSet<>(gauges.keySet());
        gone.addAll(counters.keySet());
        for (MetricSet.Metric metric : metrics.all()) {
            for (MetricSet.Sample sample : metric.samples()) {
                MetricID id = id(sample);
                gone.remove(id);
                if (isCounter(metric)) {
                    count(id, metric.help(), sample.value().longValue());
                } else {
                    set(id, metric.help(), sample.value().doubleValue());
                }
            }
        }
        gone.forEach(this::remove);
    }

    /**
     * A counter of MicroProfile holds whole numbers and gets the suffix {@code _total}, and its histogram cannot be filled
     * with counts. So counters of seconds, counters without the suffix and the series of histograms become gauges: they
     * keep their names and values, and queries work as before.
     */
    private static boolean isCounter(MetricSet.Metric metric) {
        return metric.kind() == MetricSet.Kind.COUNTER
                && metric.name().endsWith("_total")
                && !metric.name().endsWith("_seconds_total");
    }

    private void count(MetricID id, String help, long total) {
        if (counters.containsKey(id) && counters.get(id).getCount() > total) {
            remove(id); // a job of the same name was created, or a new leadership began
        }
        Counter counter =
                counters.computeIfAbsent(id, key -> registry.counter(metadata(id, help), id.getTagsAsArray()));
        counter.inc(total - counter.getCount());
    }

    private void set(MetricID id, String help, double value) {
        gauges.computeIfAbsent(id, key -> {
                    AtomicReference<Double> holder = new AtomicReference<>(value);
                    registry.gauge(metadata(id, help), holder, AtomicReference::get, id.getTagsAsArray());
                    return holder;
                })
                .set(value);
    }

    private void remove(MetricID id) {
        registry.remove(id);
        gauges.remove(id);
        counters.remove(id);
    }

    private static MetricID id(MetricSet.Sample sample) {
        return new MetricID(
                sample.name(),
                sample.labels().entrySet().stream()
                        .map(label -> new Tag(label.getKey(), label.getValue()))
                        .toArray(Tag[]::new));
    }

    private static Metadata metadata(MetricID id, String help) {
        return Metadata.builder().withName(id.getName()).withDescription(help).build();
    }
}
