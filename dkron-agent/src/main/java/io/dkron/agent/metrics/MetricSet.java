package io.dkron.agent.metrics;

import io.dkron.agent.process.Installation;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The metrics of one moment; its text is Prometheus' format 0.0.4. For one thread.
 *
 * <p>The client library of Prometheus appends {@code _total} to the name of each counter. Dashboards for Dkron expect
 * {@code dkron_agent_leadership_acquired} and others without it.
 */
public final class MetricSet {
    public static final String MEDIA_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** The kind of a metric. */
    public enum Kind {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    /** The samples of a histogram are its cumulative buckets, then sum and count. */
    public record Metric(Kind kind, String name, String help, List<Sample> samples) {}

    public record Sample(String name, SortedMap<String, String> labels, BigDecimal value) {}

    private final List<Metric> metrics = new ArrayList<>();

    /** Begins a metric: its samples follow. */
    public MetricSet metric(Kind kind, String name, String help) {
        metrics.add(new Metric(kind, name, help, new ArrayList<>()));
        return this;
    }

    /** Adds a sample to the last metric. */
    public MetricSet sample(String name, Map<String, String> labels, BigDecimal value) {
        metrics.get(metrics.size() - 1).samples().add(new Sample(name, new TreeMap<>(labels), value));
        return this;
    }

    /** Adds a sample without labels. */
    public MetricSet sample(String name, long value) {
        return sample(name, Map.of(), BigDecimal.valueOf(value));
    }

    /** Adds a sample with one label. */
    public MetricSet sample(String name, String label, String labelValue, long value) {
        return sample(name, Map.of(label, labelValue), BigDecimal.valueOf(value));
    }

    /** Adds a sample with two labels. */
    public MetricSet sample(String name, String label1, String value1, String label2, String value2, long value) {
        return sample(name, Map.of(label1, value1, label2, value2), BigDecimal.valueOf(value));
    }

    /** Adds a metric that has one sample without labels. */
    public MetricSet single(Kind kind, String name, String help, long value) {
        return metric(kind, name, help).sample(name, value);
    }

    /** The same for a time, in seconds. */
    public MetricSet single(Kind kind, String name, String help, Duration value) {
        return metric(kind, name, help).sample(name, Map.of(), seconds(value));
    }

    /** Adds a histogram of durations in seconds. */
    public MetricSet histogram(String name, String help, Histogram histogram) {
        metric(Kind.HISTOGRAM, name, help);
        histogram.write(this, name);
        return this;
    }

    /** Adds how far the clock of each node is ahead of this node's. */
    public MetricSet clockOffsets(Map<String, Duration> offsets) {
        String name = "dkron_clock_offset_seconds";
        metric(Kind.GAUGE, name, "How far a node's clock is ahead of this one's.");
        new TreeMap<>(offsets).forEach((node, ahead) -> sample(name, Map.of("node", node), seconds(ahead)));
        return this;
    }

    /** Adds what this process uses. */
    public MetricSet runtime() {
        ProcessMetrics.write(this);
        return this;
    }

    /** Adds which build this is. */
    public MetricSet build(String version) {
        return metric(Kind.GAUGE, "dkron_build_info", "The version of this node.")
                .sample(
                        "dkron_build_info",
                        Map.of(
                                "version",
                                version,
                                "revision",
                                Installation.commit(),
                                "java",
                                Runtime.version().toString()),
                        BigDecimal.ONE);
    }

    public List<Metric> all() {
        return List.copyOf(metrics);
    }

    public static BigDecimal seconds(Duration duration) {
        return BigDecimal.valueOf(duration.getSeconds())
                .add(BigDecimal.valueOf(duration.getNano(), 9))
                .stripTrailingZeros();
    }

    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        for (Metric metric : metrics) {
            out.append("# HELP " + metric.name() + " " + metric.help() + "\n");
            out.append("# TYPE " + metric.name() + " " + metric.kind().name().toLowerCase(Locale.ROOT) + "\n");
            for (Sample sample : metric.samples()) {
                StringJoiner labels = new StringJoiner(",", "{", "}").setEmptyValue("");
                sample.labels().forEach((name, value) -> labels.add(name + "=\"" + escaped(value) + '"'));
                out.append(sample.name() + labels + " " + sample.value().toPlainString() + "\n");
            }
        }
        return out.toString();
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
