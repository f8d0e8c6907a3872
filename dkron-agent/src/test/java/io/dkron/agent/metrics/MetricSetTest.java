package io.dkron.agent.metrics;

import static io.dkron.agent.metrics.MetricSet.Kind.COUNTER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MetricSetTest {
    @Test
    void aLabelsValueIsEscapedAsTheFormatWantsIt() {
        String text = new MetricSet()
                .metric(COUNTER, "a_total", "Things.")
                .sample("a_total", "of", "C:\\\"x\"\n{y}", "to", "ü", 3)
                .toString();
        assertThat(text)
                .isEqualTo("# HELP a_total Things.\n# TYPE a_total counter\n"
                        + "a_total{of=\"C:\\\\\\\"x\\\"\\n{y}\",to=\"ü\"} 3\n");
    }

    @Test
    void aHistogramCountsWhatIsBelowEachBound() {
        Histogram histogram = new Histogram();
        histogram.observe(400_000);
        histogram.observe(500_000);
        histogram.observe(-1);
        histogram.observe(11_000_000_000L);
        assertThat(new MetricSet()
                        .histogram("d", "Delay.", histogram)
                        .toString()
                        .lines())
                .startsWith("# HELP d Delay.", "# TYPE d histogram", "d_bucket{le=\"0.0005\"} 3")
                .endsWith("d_bucket{le=\"10\"} 3", "d_bucket{le=\"+Inf\"} 4", "d_sum 11.0009", "d_count 4");
    }
}
