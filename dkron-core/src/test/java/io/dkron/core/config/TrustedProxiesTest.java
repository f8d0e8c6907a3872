package io.dkron.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Validated;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
    private final TrustedProxies proxies =
            new TrustedProxies(trusting("127.0.0.1, 10.0.0.0/9, ::1, fe80::/10").orThrow());

    private static Validated<Settings> trusting(String ranges) {
        return Settings.from(List.of(SettingSource.environment(Map.of("DKRON_HTTP_TRUSTED_PROXIES", ranges))));
    }

    @Test
    void noProxyIsTrustedByDefault() {
        assertThat(new TrustedProxies(Settings.defaults()).clientAddress("127.0.0.1", List.of("192.0.2.7")))
                .isEqualTo("127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "127.0.0.1       | 192.0.2.7                      | 192.0.2.7",
                "127.0.0.2       | 192.0.2.7                      | 127.0.0.2",
                "10.127.255.255  | 192.0.2.7                      | 192.0.2.7",
                "10.128.0.0      | 192.0.2.7                      | 10.128.0.0",
                "10.0.0.1        | 127.0.0.1, 192.0.2.7, 10.0.0.2 | 192.0.2.7",
                "10.0.0.1        | 10.0.0.3,10.0.0.2              | 10.0.0.3",
                "10.0.0.1        | 192.0.2.7, unknown, 10.0.0.2   | 10.0.0.2",
                "10.0.0.1        | 192.0.2.7:4711                 | 192.0.2.7",
                "10.0.0.1        | 192.0.2.7, ::ffff:10.0.0.2     | 192.0.2.7",
                "0:0:0:0:0:0:0:1 | 2001:DB8::7                    | 2001:db8:0:0:0:0:0:7",
                "fe80::1%eth0    | [2001:db8::7]:4711             | 2001:db8:0:0:0:0:0:7",
                "a00::1          | 192.0.2.7                      | a00::1"
            })
    void theClientIsTheRightmostUntrustedAddress(String peer, String header, String client) {
        assertThat(proxies.clientAddress(peer, List.of(header))).isEqualTo(client);
    }

    @Test
    void aProxyMayAppendALineOfItsOwn() {
        assertThat(proxies.clientAddress("10.0.0.1", List.of("192.0.2.66", "192.0.2.7", "10.0.0.2")))
                .isEqualTo("192.0.2.7");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "localhost", "127.1", "2130706433", "010.0.0.1", "300.1.1.1", "1:2:3", ".::", "%", "<b>"})
    void anEntryThatIsNoAddressIsNeitherResolvedNorSkipped(String entry) {
        assertThat(proxies.clientAddress("10.0.0.1", List.of("192.0.2.66," + entry)))
                .isEqualTo("10.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost", "*", "10/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1", "::/129", "10.0.0.1:80"})
    void theSettingTakesOnlyAddressesAndRanges(String text) {
        assertThat(trusting(text).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("must be an IP address", text));
    }
}
