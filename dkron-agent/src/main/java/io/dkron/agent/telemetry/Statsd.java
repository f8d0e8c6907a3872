package io.dkron.agent.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends gauges, and what counters have gained, by UDP. Of a histogram it sends sum and count. For one thread at a time. */
final class Statsd {
    private static final Logger LOG = System.getLogger(Statsd.class.getName());
    private static final int PORT = 8125;
    private static final int PACKET = 1_400;

    private final HostPort address;
    private final Optional<List<String>> tags;
    private final RateLimitedLog rarely = new RateLimitedLog(System::nanoTime);
    private Map<String, BigDecimal> counted = Map.of();

    /** @param tags present for dogstatsd; else labels become parts of the name */
    Statsd(HostPort address, Optional<List<String>> tags) {
        this.address = address;
        this.tags = tags;
    }

    static List<Statsd> of(Settings settings, String node) {
        List<String> tags = Stream.concat(settings.list(Setting.DOG_STATSD_TAGS).stream(), Stream.of("host:" + node))
                .toList();
        return Stream.of(Setting.STATSD_ADDR, Setting.DOG_STATSD_ADDR)
                .filter(setting -> !settings.string(setting).isEmpty())
                .map(setting -> new Statsd(
                        HostPort.parse(settings.string(setting), PORT).orElseThrow(),
                        setting == Setting.STATSD_ADDR ? Optional.empty() : Optional.of(tags)))
                .toList();
    }

    void send(MetricSet metrics) {
        try (DatagramSocket socket = new DatagramSocket()) {
            InetAddress host = InetAddress.getByName(address.host());
            StringBuilder packet = new StringBuilder();
            for (String line : lines(metrics)) {
                if (packet.length() + line.length() >= PACKET) {
                    send(packet, socket, host);
                }
                packet.append(line).append('\n');
            }
            send(packet, socket, host);
        } catch (IOException e) {
            if (rarely.allows("statsd")) {
                LOG.log(
                        Level.WARNING,
                        "metrics not sent address={0} reason={1}",
                        address,
                        VisibleText.quoted(e.toString()));
            }
        }
    }

    private void send(StringBuilder packet, DatagramSocket socket, InetAddress host) throws IOException {
        byte[] bytes = packet.toString().getBytes(UTF_8);
        socket.send(new DatagramPacket(bytes, bytes.length, host, address.port()));
        packet.setLength(0);
    }

    List<String> lines(MetricSet metrics) {
        List<String> lines = new ArrayList<>();
        Map<String, BigDecimal> now = new HashMap<>();
        for (MetricSet.Metric metric : metrics.all()) {
            for (MetricSet.Sample sample : metric.samples()) {
                if (metric.kind() == MetricSet.Kind.GAUGE) {
                    if (sample.value().signum() < 0 && tags.isEmpty()) {
                        lines.add(line(sample, BigDecimal.ZERO, "g")); // statsd takes a sign for a change
                    }
                    lines.add(line(sample, sample.value(), "g"));
                } else if (!sample.labels().containsKey("le")) {
                    String series = sample.name() + sample.labels();
                    now.put(series, sample.value());
                    BigDecimal gain = sample.value().subtract(counted.getOrDefault(series, BigDecimal.ZERO));
                    if (gain.signum() > 0) {
                        lines.add(line(sample, gain, "c"));
                    }
                }
            }
        }
        counted = now;
        return lines;
    }

    private String line(MetricSet.Sample sample, BigDecimal value, String kind) {
        // As the original Dkron names them.
        String name = "dkron."
                + sample.name()
                        .replaceFirst("^dkron_", "")
                        .replaceFirst("^(agent|runtime|job|process)_", "$1.")
                        .replace("event_received_member_", "event_received.member-")
                        .replace("election_failure", "election.failure");
        String measure = ":" + value.toPlainString() + "|" + kind;
        if (tags.isEmpty()) {
            return sample.labels().values().stream()
                    .map(label -> "." + label.replaceAll("[^\\p{L}\\p{N}_-]", "_"))
                    .collect(Collectors.joining("", name, measure));
        }
        return Stream.concat(
                        tags.get().stream(),
                        sample.labels().entrySet().stream().map(label -> label.getKey() + ":" + label.getValue()))
                .map(tag -> tag.replaceAll("[|,#\\s]", "_"))
                .collect(Collectors.joining(",", name + measure + "|#", ""));
    }
}
