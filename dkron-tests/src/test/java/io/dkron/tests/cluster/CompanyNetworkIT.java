package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The cluster of {@code docs/5-operations/clustering.md}, with a key and HTTPS: it starts as printed, and keeps to itself what
 * it does.
 */
@WholeRun
@Order(1) // as ClusteringPageIT
@ResourceLock(PrintedCommands.ONE_AT_A_TIME)
class CompanyNetworkIT {
    private static final Pattern BIND = Pattern.compile("--bind-addr (\\S+)");
    private static final List<String> NODES =
            List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5", "127.0.0.6");
    private static final String MEMBERS =
            "curl -fs --cacert cluster/api.pem -u 'anna:correct horse' https://127.0.0.2:8443/v1/members";

    @TempDir
    Path folder;

    /** Has the others call a node where the eavesdropper is. */
    private static String overheard(String node) {
        Matcher address = BIND.matcher(node);
        assertThat(address.find()).as("it has an address: %s", node).isTrue();
        return "DKRON_ADVERTISE_ADDR=" + Eavesdropper.of(address.group(1)) + " ";
    }

    @Test
    void theClusterStartsAsPrintedAndKeepsStrangersOut() throws Exception {
        try (OwnLoopback loopback = OwnLoopback.create();
                Eavesdropper eavesdropper = Eavesdropper.start(loopback, folder, NODES);
                PrintedCommands commands =
                        new PrintedCommands(folder, loopback.prefix(), CompanyNetworkIT::overheard)) {
            commands.run("docs/5-operations/clustering.md");
            commands.until("\"s1\" \"s2\" \"s3\" \"a1\" \"a2\"", MEMBERS);
            aJobForAllNodesRunsOnBothAgentsAndNoServer(commands);
            aTeamReachesOnlyItsAgent(commands);
            aNodeWithoutTheKeyIsRefused(commands);

            Map<Integer, String> heard = eavesdropper.heard();
            assertThat(heard.get(Eavesdropper.GOSSIP))
                    .as("what a node without a key says is clear")
                    .contains("stranger");
            heard.forEach((port, text) -> assertThat(text)
                    .as("port %d", port)
                    .hasSizeGreaterThan(1000)
                    .doesNotContain("secret-", "whisper", "dkron-token", "PRI * HTTP"));
        }
    }

    private void aJobForAllNodesRunsOnBothAgentsAndNoServer(PrintedCommands commands) throws Exception {
        Files.writeString(folder.resolve("whisper.yaml"), """
                name: whisper
                all_nodes: true
                schedule: "@manually"
                executor: shell
                executor_config: {shell: "true", command: "echo secret-$((6 * 7))"}
                """);
        Command.Outcome run = commands.shell("bin/dkron apply -f whisper.yaml\nbin/dkron job run whisper", "");
        assertThat(run.exit()).as(run.output()).isZero();
        commands.until("secret-42 secret-42 \"a1\" \"a2\"", MEMBERS.replace("members", "jobs/whisper/executions"));
        assertThat(executions(commands, "whisper")).doesNotContain("\"s1\"", "\"s2\"", "\"s3\"");
    }

    private static String executions(PrintedCommands commands, String job) {
        return commands.shell(MEMBERS.replace("members", "jobs/" + job + "/executions"), "")
                .output();
    }

    private void aTeamReachesOnlyItsAgent(PrintedCommands commands) throws Exception {
        String job = """
                name: billing-pay
                schedule: "@manually"
                tags: {team: "%s"}
                executor: shell
                executor_config: {command: "true"}
                """;
        Files.writeString(folder.resolve("own.yaml"), job.formatted("billing:1"));
        Files.writeString(folder.resolve("foreign.yaml"), job.formatted("shop"));
        // By all three servers, so that the limit is also forwarded to the leader.
        for (String server : NODES.subList(0, 3)) {
            Command.Outcome refused = commands.shell(asBilling(server) + " apply -f foreign.yaml", "");
            assertThat(refused.exit()).as(refused.output()).isNotZero();
            assertThat(refused.output()).contains("must have the tags team=billing");
        }
        String dkron = asBilling(NODES.get(1));
        Command.Outcome run = commands.shell(dkron + " apply -f own.yaml\n" + dkron + " job run billing-pay", "");
        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(executions(commands, "billing-pay")).contains("\"a1\"").doesNotContain("\"a2\"");
    }

    private static String asBilling(String server) {
        return "DKRON_ADDR=https://" + server + ":8443 DKRON_TOKEN=$(cat cluster/billing.token) bin/dkron";
    }

    private static void aNodeWithoutTheKeyIsRefused(PrintedCommands commands) {
        String door = Eavesdropper.of("127.0.0.1");
        commands.start("bin/dkron agent --node-name stranger --data-dir cluster/stranger --bind-addr 127.0.0.6 --join "
                + door);
        await("both to say why").atMost(Duration.ofSeconds(120)).untilAsserted(() -> {
            assertThat(commands.printedBy("stranger"))
                    .contains("this node was refused by=", "it has --encrypt set, this node does not");
            assertThat(commands.printedBy("s1"))
                    .contains("node refused from=", "it does not encrypt, this node has --encrypt set");
        });
        Command.Outcome members = commands.shell(MEMBERS, "");
        assertThat(members.output()).contains("\"a1\"").doesNotContain("stranger");
    }
}
