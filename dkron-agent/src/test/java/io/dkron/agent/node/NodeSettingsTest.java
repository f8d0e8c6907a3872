package io.dkron.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.config.OwnKey;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.NetAddress;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Validated;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who can reach a node that nobody protected. */
class NodeSettingsTest {
    private static final HostPort LOOPBACK = new HostPort("127.0.0.1", 8946);
    private static final HostPort NETWORK = new HostPort("10.0.0.7", 8946);

    @TempDir
    Path data;

    /** @param given {@code key=value} each */
    private Validated<Settings> read(String... given) throws UnknownHostException {
        List<String> all = new ArrayList<>(List.of(given));
        all.add("data-dir=" + data);
        SettingSource source = setting -> all.stream()
                .filter(each -> each.startsWith(setting.key() + "="))
                .findFirst()
                .map(each -> new SettingSource.Given(
                        "--" + setting.key(),
                        List.of(each.substring(setting.key().length() + 1))));
        return NodeSettings.read(
                List.of(source),
                List.of(
                        new NetAddress("lo", InetAddress.getByName("127.0.0.1"), 8, true, false),
                        new NetAddress("eth0", InetAddress.getByName("10.0.0.7"), 24, true, true)));
    }

    private HostPort listens(String... given) throws UnknownHostException {
        return read(given).orThrow().bindAddress();
    }

    @Test
    void aPlainNodeIsReachedByItsOwnMachineOnly() throws IOException {
        Settings plain = read("server=true").orThrow();
        assertThat(plain.bindAddress()).isEqualTo(LOOPBACK);
        assertThat(plain.rpcAddress().host()).isEqualTo("127.0.0.1");
        assertThat(plain.raftAddress().host()).isEqualTo("127.0.0.1");
        assertThat(plain.warnings()).isEmpty();
        assertThat(listens("join=127.0.0.1:9000")).isEqualTo(LOOPBACK);
        Files.createFile(data.resolve(NodeData.IDENTITY));
        assertThat(listens("server=true")).as("started again").isEqualTo(LOOPBACK);
        assertThat(Settings.from(
                                name -> Optional.ofNullable(plain.toProperties().get(name)))
                        .orThrow()
                        .bindAddress())
                .as("what the launcher passes on")
                .isEqualTo(LOOPBACK);
    }

    @Test
    void whoProtectsOrNamesAnAddressIsReachedOverTheNetwork() throws IOException {
        assertThat(listens("encrypt=MDEyMzQ1Njc4OWFiY2RlZg==", "join=10.0.0.8")).isEqualTo(NETWORK);
        assertThat(listens("trusted-network=true", "join=10.0.0.8")).isEqualTo(NETWORK);
        assertThat(listens("server=true", "interface=eth0")).isEqualTo(NETWORK);
        assertThat(listens("server=true", "bind-addr=10.0.0.9").host()).isEqualTo("10.0.0.9");
    }

    @Test
    void neitherInsecureNorALoginMovesThePortsToTheNetwork() throws IOException {
        assertThat(listens("server=true", "insecure=true")).isEqualTo(LOOPBACK);
        assertThat(listens("server=true", "require-login=true")).isEqualTo(LOOPBACK);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retry-join=10.0.0.8",
                "bind-addr=10.0.0.7",
                "insecure=true join=10.0.0.8",
                "server=true bind-addr=0.0.0.0 bootstrap-expect=3",
                "server=true join=10.0.0.8 cert-file=a key-file=b client-cert-auth=true",
                "server=true join=127.0.0.2 require-login=true"
            })
    void aNodeOfAClusterIsRefusedWithoutAKey(String given) throws IOException {
        assertRefused(given.split(" "));
        assertThat(read((given + " trusted-network=true").split(" ")).problems())
                .isEmpty();
        assertThat(read((given + " encrypt=MDEyMzQ1Njc4OWFiY2RlZg==").split(" "))
                        .problems())
                .isEmpty();
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void aServerThatRemembersMembersKeepsItsAddressAndIsNotCutOffByANewKey() throws IOException {
        Files.writeString(data.resolve(NodeData.MEMBERS), "cannot be read");
        assertRefused("server=true");
        assertThat(listens("server=true", "trusted-network=true")).isEqualTo(NETWORK);
        OwnKey.create(data);
        assertThat(listens("server=true")).isEqualTo(NETWORK);
    }

    @Test
    void aDamagedKeyStopsTheStart() throws IOException {
        Files.writeString(data.resolve(OwnKey.FILE), "");
        assertThat(read("server=true").problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("cluster.key is damaged"));
    }

    private void assertRefused(String... given) throws IOException {
        assertThat(read(given).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message())
                        .contains("dkron agent --encrypt KEY", "dkron keygen --show", "dkron agent --trusted-network"));
    }
}
