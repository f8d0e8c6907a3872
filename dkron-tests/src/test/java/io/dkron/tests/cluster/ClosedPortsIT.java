package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.config.OwnKey;
import io.dkron.core.access.Account;
import io.dkron.core.access.Origin;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.config.Setting;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.testing.Claims;
import io.dkron.server.Server;
import io.dkron.server.secret.SecretService;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.InProcessServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A login closes gossip, RPC and Raft too, however it begins. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ClosedPortsIT {
    private static final Duration LONG = Duration.ofSeconds(120);
    private static final Map<Setting, String> TRUSTED = Map.of(Setting.TRUSTED_NETWORK, "true");

    private final String network = Claims.network();

    @TempDir
    private Path base;

    @Test
    void theFirstTokenClosesThePortsOfARunningServerAndItsKeyOpensThem() throws Exception {
        try (InProcessServer first = server(1, Map.of())) {
            Server server = first.ready();
            Path otherServers = Files.createDirectory(base.resolve("other"));
            OwnKey.create(otherServers);
            assertThat(call("raft", "list-peers", "--data-dir=" + otherServers).output())
                    .as("without a login")
                    .contains("leader");

            assertThat(createAdmin(server).done()).isTrue();

            assertClosed();
            try (InProcessServer stranger =
                    server(2, Map.of(Setting.JOIN, network + 1, Setting.RETRY_INTERVAL, "1s"))) {
                String key = OwnKey.read(base.resolve("s1")).orElseThrow();
                try (InProcessServer invited = server(
                        3,
                        Map.of(Setting.RETRY_JOIN, network + 1, Setting.RETRY_INTERVAL, "1s", Setting.ENCRYPT, key))) {
                    assertThat(invited.ready().access().all(Account.Kind.TOKEN)).hasSize(1);
                    assertThat(stranger.fatalErrors()).isEmpty();
                    assertThat(call("raft", "list-peers", "--data-dir=" + base.resolve("s1"))
                                    .output())
                            .contains("s1", "s3")
                            .doesNotContain("s2");
                }
            }
        }
    }

    @Test
    void aServerThatJoinsWithThePrintedKeyGetsTheKeyOfTheSecrets() throws Exception {
        try (InProcessServer first = server(1, Map.of())) {
            Server server = first.ready();
            assertThat(createAdmin(server).done()).isTrue();
            server.access()
                    .jobSecrets()
                    .set(
                            Request.system("secret", false),
                            "db",
                            Optional.of("value"),
                            Optional.empty(),
                            Optional.empty())
                    .toCompletableFuture()
                    .get(LONG.toSeconds(), TimeUnit.SECONDS);
            String key = OwnKey.read(base.resolve("s1")).orElseThrow();
            String retired = Base64.getEncoder().encodeToString(new byte[32]);
            Files.writeString(Files.createDirectory(base.resolve("s2")).resolve("secrets.key"), retired);

            try (InProcessServer second = server(
                    2, Map.of(Setting.RETRY_JOIN, network + 1, Setting.RETRY_INTERVAL, "1s", Setting.ENCRYPT, key))) {
                SecretService secrets = second.ready().access().jobSecrets();

                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(secrets.all())
                                .extracting(SecretService.Listed::trouble)
                                .containsExactly(""));
                Path copy = base.resolve("s2/secrets.key");
                assertThat(Files.readAllLines(copy))
                        .as("the key in use comes first")
                        .containsExactly(
                                Files.readString(base.resolve("s1/secrets.key")).strip(), retired);
                assertThat(Files.getPosixFilePermissions(copy)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    @Test
    void storedAccountsCloseThePortsOfAServerThatHadNoKey() throws Exception {
        try (InProcessServer before = server(1, TRUSTED)) {
            assertThat(createAdmin(before.ready()).done()).isTrue();
        }
        assertThat(OwnKey.read(base.resolve("s1"))).isEmpty();
        try (InProcessServer after = server(1, Map.of())) {
            after.ready();
            assertClosed();
        }
    }

    @Test
    void severalNodesWithoutAKeyHaveNoLoginUnlessTheNetworkIsTrusted() throws Exception {
        Map<Setting, String> joining =
                Map.of(Setting.RETRY_JOIN, network + 1, Setting.RETRY_INTERVAL, "1s", Setting.TRUSTED_NETWORK, "true");
        try (InProcessServer first = server(1, Map.of())) {
            Server server = first.ready();
            try (InProcessServer second = server(2, joining)) {
                Server trusting = second.ready();
                assertThat(createAdmin(server))
                        .isInstanceOfSatisfying(
                                Outcome.Invalid.class,
                                refusal -> assertThat(refusal.problems().get(0).message())
                                        .contains("dkron agent --encrypt KEY"));
                byte[] backup = backupWithAToken();
                RestoreOptions options = new RestoreOptions(false, false, false, false, Origin.LEADER);
                assertThatThrownBy(() -> server.backupRestores()
                                .restore(new ByteArrayInputStream(backup), backup.length, options))
                        .hasMessageContaining("dkron agent --encrypt KEY");
                assertThat(server.access().all(Account.Kind.TOKEN)).isEmpty();

                assertThat(createAdmin(trusting).done()).isTrue();

                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(first.fatalErrors())
                                .singleElement()
                                .asString()
                                .contains("--trusted-network"));
                assertThat(second.fatalErrors()).isEmpty();
            }
        }
    }

    private byte[] backupWithAToken() throws Exception {
        try (InProcessServer other = server(3, Map.of())) {
            Server server = other.ready();
            assertThat(createAdmin(server).done()).isTrue();
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            server.backups().write(backup);
            return backup.toByteArray();
        }
    }

    private void assertClosed() {
        Command.Outcome leave = call("leave", "--data-dir=" + base);
        assertThat(leave.ok()).isFalse();
        assertThat(leave.output()).contains("closed the connection", "dkron leave --data-dir");
        assertThat(call("raft", "list-peers", "--data-dir=" + base.resolve("s1"))
                        .output())
                .contains("leader");
    }

    private InProcessServer server(int number, Map<Setting, String> settings) throws IOException {
        return new InProcessServer("s" + number, network + number, base.resolve("s" + number), settings);
    }

    private static Outcome createAdmin(Server server) throws Exception {
        return server.access()
                .createAdmin(Request.system("first", false))
                .toCompletableFuture()
                .get(LONG.toSeconds(), TimeUnit.SECONDS)
                .outcome();
    }

    /** Runs a command against the first server. */
    private Command.Outcome call(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(Distribution.home().resolve("bin/dkron").toString()));
        command.addAll(List.of(arguments));
        command.add("--rpc-addr=" + network + "1:6868");
        return Command.feed("", command.toArray(String[]::new));
    }
}
