package io.dkron.tests.bench;

import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What three servers and idle agents cost over time, each in a process of its own: {@code IdleAgentsBench AGENTS SECONDS
 * [DISTRIBUTION]}. Halfway, the leader is killed and started again. With a distribution, the first server and every
 * second agent run that one.
 */
public final class IdleAgentsBench {
    private static final Duration SAMPLE = Duration.ofSeconds(30);
    private static final int BATCH = 6;
    private static final Pattern FAILURE = Pattern.compile("member state=failed name=(\\S+)");

    private IdleAgentsBench() {}

    /** See the class. */
    public static void main(String[] args) throws IOException {
        if (args.length < 2) {
            System.err.println("usage: IdleAgentsBench AGENTS SECONDS [DISTRIBUTION]");
            System.exit(2);
        }
        Duration half = Duration.ofSeconds(Long.parseLong(args[1])).dividedBy(2);
        Path base = Files.createTempDirectory("dkron-bench");
        try (Cluster cluster = Cluster.of(base, 3, Integer.parseInt(args[0]), Optional.empty())) {
            if (args.length > 2) {
                mix(cluster, Path.of(args[2]));
            }
            start(cluster);
            System.out.println("| gossip connections of an agent: mean, most | its threads: mean, most"
                    + " | % of a core: leader, mean follower, mean agent |\n|---|---|---|");
            measure(cluster, half);
            Node leader = cluster.leader();
            List<String> mistaken = failures(cluster);
            leader.kill();
            Node next = cluster.leaderOf(cluster.serversBut(leader));
            cluster.restore();
            System.out.println("| " + leader.name() + " was killed and has rejoined; " + next.name() + " leads | | |");
            measure(cluster, half);
            long ofLeader = mistaken.stream().filter(leader.name()::equals).count();
            long ofOthers = failures(cluster).stream()
                    .filter(name -> !name.equals(leader.name()))
                    .count();
            System.out.println("false failures in all logs: " + (ofLeader + ofOthers) + "; the logs are in " + base);
        }
        System.exit(0); // clients of the JDK keep threads
    }

    /** In batches, since a hundred JVMs that start at once would starve each other. */
    private static void start(Cluster cluster) {
        List<Node> nodes = cluster.nodes();
        for (int from = 0; from < nodes.size(); from += BATCH) {
            List<Node> batch = nodes.subList(from, Math.min(from + BATCH, nodes.size()));
            batch.forEach(Node::launch);
            batch.forEach(Node::awaitReady);
        }
        cluster.awaitWhole();
    }

    private static void mix(Cluster cluster, Path distribution) {
        cluster.servers().get(0).use(distribution);
        for (int i = 0; i < cluster.agents().size(); i += 2) {
            cluster.agents().get(i).use(distribution);
        }
    }

    private static void measure(Cluster cluster, Duration length) throws IOException {
        List<Node> leader = List.of(cluster.leader());
        List<List<Node>> groups = List.of(leader, cluster.serversBut(leader.get(0)), cluster.agents());
        for (long sample = 0; sample < Math.max(1, length.dividedBy(SAMPLE)); sample++) {
            double[] before =
                    groups.stream().mapToDouble(IdleAgentsBench::meanSeconds).toArray();
            Clock.sleepUntil(Instant.now().plus(SAMPLE));
            List<String> load = new ArrayList<>();
            for (int i = 0; i < before.length; i++) {
                load.add(String.format(
                        Locale.ROOT, "%.2f", (meanSeconds(groups.get(i)) - before[i]) * 100 / SAMPLE.toSeconds()));
            }
            List<String> sockets = gossipSockets();
            IntSummaryStatistics connections = new IntSummaryStatistics();
            IntSummaryStatistics threads = new IntSummaryStatistics();
            for (Node agent : cluster.agents()) {
                connections.accept((int) sockets.stream()
                        .filter(line -> line.contains("pid=" + agent.pid() + ","))
                        .count());
                try (var tasks = Files.list(Path.of("/proc/" + agent.pid() + "/task"))) {
                    threads.accept((int) tasks.count());
                }
            }
            System.out.printf(
                    Locale.ROOT,
                    "| %.1f, %d | %.1f, %d | %s |%n",
                    connections.getAverage(),
                    connections.getMax(),
                    threads.getAverage(),
                    threads.getMax(),
                    String.join(", ", load));
        }
    }

    private static double meanSeconds(List<Node> nodes) {
        return ProcessorTime.of(nodes.stream().map(Node::pid).toList()) / nodes.size();
    }

    private static List<String> gossipSockets() throws IOException {
        Process ss =
                new ProcessBuilder("ss", "-tnpH", "state", "established", "( sport = :8946 or dport = :8946 )").start();
        return new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    /** The name in each log line that reports a failed member. */
    private static List<String> failures(Cluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> FAILURE.matcher(node.printed()).results())
                .map(match -> match.group(1))
                .toList();
    }
}
