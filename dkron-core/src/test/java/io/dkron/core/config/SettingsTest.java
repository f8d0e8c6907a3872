package io.dkron.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Problem;
import io.dkron.core.text.NearestName;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private static SettingSource flags(String... pairs) {
        Map<String, List<String>> flags = new LinkedHashMap<>();
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            flags.merge(parts[0], List.of(parts[1]), (a, b) -> List.of(a.get(0), b.get(0)));
        }
        return setting -> Optional.ofNullable(flags.get(setting.key()))
                .map(texts -> new SettingSource.Given(setting.flag(), texts));
    }

    private static List<String> problems(SettingSource... sources) {
        return Settings.from(Arrays.asList(sources)).problems().stream()
                .map(problem -> problem.field() + " " + problem.message())
                .toList();
    }

    @Test
    void defaultsAreThoseOfTheReference() {
        Settings settings = Settings.defaults();
        assertThat(settings.bool(Setting.SERVER)).isFalse();
        assertThat(settings.httpAddress()).isEqualTo(new HostPort("", 8080));
        assertThat(settings.httpAccess().hosts(settings.httpAddress())).containsExactly("127.0.0.1", "::1");
        assertThat(settings.rpcAddress()).isEqualTo(new HostPort("127.0.0.1", 6868));
        assertThat(settings.duration(Setting.DRAIN_TIMEOUT)).isEqualTo(Duration.ofHours(3));
        assertThat(settings.bytes(Setting.HTTP_MAX_BODY)).isEqualTo(1 << 20);
        assertThat(settings.bytes(Setting.OUTPUT_LIMIT)).isEqualTo(256_000);
        assertThat(settings.integer(Setting.EXECUTIONS_KEPT)).isEqualTo(100);
        assertThat(settings.string(Setting.DATA_DIR)).isEqualTo("dkron.data");
        assertThat(settings.toProperties()).isEmpty();
    }

    @Test
    void aFlagWinsOverTheEnvironmentAndThatOverTheFile() {
        SettingSource environment = SettingSource.environment(
                Map.of("DKRON_NODE_NAME", "env", "DKRON_REGION", "env", "DKRON_KEYSPACE", ""));
        SettingSource file = flags("node-name=file", "region=file", "keyspace=file");
        Settings settings = Settings.from(List.of(flags("node-name=flag"), environment, file))
                .orThrow();
        assertThat(settings.string(Setting.NODE_NAME)).isEqualTo("flag");
        assertThat(settings.string(Setting.REGION)).isEqualTo("env");
        assertThat(settings.string(Setting.KEYSPACE))
                .as("an empty variable is unset")
                .isEqualTo("file");
    }

    @Tag("F77")
    @Test
    void everyProblemIsToldAtOnceAndNamedByWhereItWasWritten() {
        assertThat(problems(
                        flags("run-wait=soon", "tag=x", "client-crl-file=crl.pem"),
                        SettingSource.environment(Map.of("DKRON_RPC_PORT", "70000", "DKRON_API_COMPAT", "v3"))))
                .hasSize(5)
                .anyMatch(problem -> problem.startsWith("--run-wait must be a duration"))
                .anyMatch(problem -> problem.startsWith("--tag must be key=value, not \"x\""))
                .anyMatch(problem -> problem.startsWith("--client-crl-file is not available yet"))
                .anyMatch(problem -> problem.startsWith("DKRON_RPC_PORT must be a number from 0 to 65535"))
                .anyMatch(problem -> problem.startsWith("DKRON_API_COMPAT must be one of v4, v1"));
    }

    @Tag("F81")
    @Test
    void aSecretIsNeverShown() {
        assertThat(problems(flags("encrypt=bm90IGEga2V5")))
                .singleElement()
                .asString()
                .doesNotContain("bm90");
        assertThat(Settings.from(List.of(flags("encrypt=kPpdjphiipNSsjd4QHWbkA==")))
                        .orThrow()
                        .toString())
                .doesNotContain("kPpd");
        assertThat(Settings.from(List.of(flags("backend-password=s3cret")))
                        .orThrow()
                        .toString())
                .doesNotContain("s3cret");
    }

    @Test
    void theLimitOnTheAgeOfTheAccountsOutlastsAnElection() {
        assertThat(problems(flags("accounts-max-age=29s")))
                .containsExactly("--accounts-max-age must be at least 30s, or 0 for no limit");
        assertThat(problems(flags("accounts-max-age=30s"))).isEmpty();
        assertThat(problems(flags("accounts-max-age=0"))).isEmpty();
    }

    @Test
    void aLoginAloneDoesNotOpenPlainHttp() {
        assertThat(problems(flags("http-addr=0.0.0.0:8080", "require-login=true", "server=true")))
                .singleElement()
                .asString()
                .contains("clear text", "dkron agent --http-cert-file", "dkron agent --allow-plain-http");
        Settings login = Settings.from(List.of(flags("server=true", "require-login=true")))
                .orThrow();
        assertThat(login.httpAccess()).isEqualTo(HttpAccess.LOOPBACK);
        assertThat(login.warnings()).singleElement().asString().contains("only this machine", "--allow-plain-http");
        for (String other : List.of("allow-plain-http=true", "trusted-network=true")) {
            assertThat(problems(flags("http-addr=0.0.0.0:8080", "server=true", other)))
                    .as(other)
                    .hasSize(1);
        }
    }

    @Test
    void aLoginLetsOtherMachinesIn() {
        assertThat(problems(flags(
                        "http-addr=0.0.0.0:8080",
                        "require-login=true",
                        "server=true",
                        "http-cert-file=a",
                        "http-key-file=b")))
                .isEmpty();
        assertThat(problems(flags("http-addr=0.0.0.0:8080", "require-login=true")))
                .hasSize(1); // an agent asks nobody
        Settings settings = Settings.from(
                        List.of(flags("server=true", "http-user=ops", "password=x", "allow-plain-http=true")))
                .orThrow();
        assertThat(settings.httpAccess().hosts(settings.httpAddress())).containsExactly("*");
        assertThat(problems(flags("http-user=ops")))
                .containsExactly("--http-user needs a password: set http-password-file");
        assertThat(problems(flags("password=x"))).containsExactly("--password needs http-user beside it");
        assertThat(problems(flags("http-user=ops", "password=x", "http-password-file=y")))
                .hasSize(1);
        assertThat(problems(flags("http-user=ops", "username=dev", "password=x")))
                .hasSize(1);
    }

    @Test
    void thePathPrefixIsAPathThatHidesNoRoute() {
        assertThat(problems(flags("server=true", "http-path-prefix=/tools/dkron/")))
                .isEmpty();
        assertThat(problems(flags("server=true", "http-path-prefix=https://example.com/dkron")))
                .singleElement()
                .asString()
                .contains("must be one path such as /dkron");
        assertThat(problems(flags("server=true", "http-path-prefix=/v1")))
                .containsExactly("--http-path-prefix must not begin like a route of the server: /v1");
    }

    @Test
    void theCompanysLoginNeedsItsAddressANameAndGrants() {
        String issuer = "oidc-issuer=https://login.example.com/realms/staff";
        assertThat(problems(flags("server=true", issuer, "oidc-client-id=dkron", "oidc-grants=ops=admin,all=read")))
                .isEmpty();
        assertThat(problems(flags("oidc-client-id=dkron")))
                .containsExactly("--oidc-client-id needs oidc-issuer beside it");
        assertThat(problems(flags(issuer))).hasSize(2);
        assertThat(problems(flags(issuer, "oidc-client-id=dkron", "oidc-grants=ops=root")))
                .singleElement()
                .asString()
                .contains("not \"ops=root\"");
        for (String bad :
                List.of("http://login.example.com", "https://a/?b", "https://u@a", "login", "ftp://a", "http:")) {
            assertThat(problems(flags("oidc-issuer=" + bad, "oidc-client-id=dkron", "oidc-grants=ops=admin")))
                    .as(bad)
                    .singleElement()
                    .asString()
                    .contains("must be an https:// address");
        }
        for (String here : List.of("http://127.0.0.1:9000/realm", "http://localhost:9000", "http://[::1]:9000")) {
            assertThat(problems(flags("oidc-issuer=" + here, "oidc-client-id=dkron", "oidc-grants=ops=admin")))
                    .as(here)
                    .isEmpty();
        }
    }

    @Test
    void clientCertificatesNeedHttpsAndGrants() {
        String authority = "http-client-ca-file=ca.pem";
        String grants = "http-client-grants=spiffe://corp/deploy=edit:team=billing";
        String[] https = {"server=true", "http-cert-file=x.pem", "http-key-file=x.key"};
        assertThat(problems(flags(https[0], https[1], https[2], authority, grants, "http-addr=:8443")))
                .isEmpty();
        Settings settings = Settings.from(List.of(flags(https[0], https[1], https[2], authority, grants)))
                .orThrow();
        assertThat(settings.mustLogIn()).isTrue();
        assertThat(settings.httpAccess()).isEqualTo(HttpAccess.LOGIN);
        assertThat(problems(flags("server=true", authority, grants)))
                .containsExactly("--http-client-ca-file needs HTTPS: set http-cert-file and http-key-file");
        assertThat(problems(flags("server=true", "cert-file=x", "key-file=y", authority, grants)))
                .hasSize(1);
        assertThat(problems(
                        flags("server=true", "cert-file=x", "key-file=y", "disable-http-tls=false", authority, grants)))
                .isEmpty();
        assertThat(problems(flags(https[0], https[1], https[2], authority)))
                .singleElement()
                .asString()
                .startsWith("--http-client-ca-file needs http-client-grants beside it");
        assertThat(problems(flags(https[0], https[1], https[2], grants)))
                .containsExactly("--http-client-grants needs http-client-ca-file beside it");
        String[] wrong = {"http-client-grants=ops=root", "http-client-grants==admin"};
        assertThat(problems(flags(https[0], https[1], https[2], authority, wrong[0], wrong[1])))
                .hasSize(2)
                .anyMatch(problem -> problem.contains("not \"ops=root\""));
        assertThat(problems(flags(authority, grants)))
                .as("an agent may have its servers' file")
                .isEmpty();
    }

    @Test
    void anAddressThatLetsOthersInNeedsInsecure() {
        assertThat(problems(flags("http-addr=0.0.0.0:8080")))
                .singleElement()
                .asString()
                .contains("--insecure");
        assertThat(problems(flags("http-addr=10.1.2.3:8080", "insecure=true"))).isEmpty();
        assertThat(problems(flags("http-addr=[::1]:8080"))).isEmpty();
        Settings open = Settings.from(List.of(flags("http-addr=:9090", "insecure=true")))
                .orThrow();
        assertThat(open.httpAccess().hosts(open.httpAddress())).containsExactly("*");
    }

    @Test
    void contradictionsAreProblems() {
        assertThat(problems(flags("http-addr=127.0.0.1:8080", "http-port=9090")))
                .hasSize(1);
        assertThat(problems(flags("http-addr=127.0.0.1:8080", "http-port=8080", "http-host=127.0.0.1")))
                .isEmpty();
        assertThat(problems(flags("server=true", "http-addr=:7000", "rpc-port=7000")))
                .hasSize(1);
        assertThat(problems(flags("backend=etcdv3", "backend-machine=a:2379"))).isEmpty();
        assertThat(problems(flags("bootstrap-expect=3"))).containsExactly("--bootstrap-expect needs --server");
        assertThat(problems(flags("bootstrap-expect=3", "server=true"))).isEmpty();
        assertThat(problems(flags("bootstrap-expect=1", "server=true"))).isEmpty();
    }

    @Test
    void twoListenersOnOnePortAreAProblem() {
        assertThat(problems(flags("rpc-port=8946")))
                .containsExactly("--rpc-port uses the same port as bind-addr: 8946");
        assertThat(problems(flags("server=true", "raft-port=6868"))).hasSize(1);
        assertThat(problems(flags("raft-port=6868"))).as("an agent has no Raft").isEmpty();
        assertThat(problems(flags("server=true", "http-addr=127.0.0.2:6868"))).isEmpty();
    }

    @Test
    void theClustersSettingsAreRead() {
        Settings settings = Settings.from(List.of(flags(
                        "bind-addr=10.1.2.3",
                        "join=a.example,b.example:9000",
                        "retry-join=[fd00::1]:8946",
                        "serf-reconnect-timeout=1h",
                        "rpc-port=7000",
                        "encrypt=kPpdjphiipNSsjd4QHWbkA==")))
                .orThrow();
        assertThat(settings.bindAddress()).isEqualTo(new HostPort("10.1.2.3", 8946));
        assertThat(settings.advertisedAddress()).isEqualTo(new HostPort("10.1.2.3", 8946));
        assertThat(settings.rpcAddress()).isEqualTo(new HostPort("10.1.2.3", 7000));
        assertThat(settings.raftAddress()).isEqualTo(new HostPort("10.1.2.3", 8947));
        assertThat(settings.reconnectTimeout()).isEqualTo(Duration.ofHours(1));
        assertThat(settings.joinAddresses()).contains(new HostPort("fd00::1", 8946));
        assertThat(settings.warnings()).isEmpty();
        assertThat(problems(flags("retry-join=provider=aws tag_key=x")))
                .singleElement()
                .asString()
                .contains("provider");
        assertThat(problems(flags("cert-file=x.pem"))).containsExactly("--cert-file needs key-file too");
        assertThat(problems(flags("http-key-file=x.key"))).containsExactly("--http-key-file needs http-cert-file too");
        assertThat(problems(flags("http-cert-file=x.pem", "http-key-file=x.key", "disable-http-tls=true")))
                .containsExactly("--disable-http-tls contradicts --http-cert-file");
        assertThat(problems(flags("server=true", "http-hsts=24h")))
                .containsExactly("--http-hsts needs HTTPS: set http-cert-file and http-key-file");
        assertThat(problems(flags("keyring-file=x"))).hasSize(1);
    }

    @Test
    void c148ATemplateThatIsNoneIsRefusedWithItsPlace() {
        assertThat(problems(flags(
                        "mail-payload={{.Nope}}",
                        "webhook-payload=a\n{{if .Success}}",
                        "pre-webhook-payload={{range .Output}}{{end}}")))
                .hasSize(3)
                .anyMatch(p ->
                        p.startsWith("--mail-payload is not a valid template: line 1, column 3: unknown field .Nope"))
                .anyMatch(p ->
                        p.startsWith("--webhook-payload is not a valid template: line 2, column 1: if without end"))
                .anyMatch(p ->
                        p.startsWith("--pre-webhook-payload is not a valid template: line 1, column 3: range is not"));
    }

    @Test
    void whereMessagesGoIsCheckedAndNeverShown() {
        List<String> wrong = problems(flags(
                "webhook-endpoint=ftp://secret@x/",
                "webhook-payload=x",
                "webhook-headers=no colon secret",
                "pre-webhook-endpoint=http://se cret/",
                "pre-webhook-payload=x",
                "pre-webhook-headers=Content-Length: 1",
                "cronitor-endpoint=secret",
                "mail-from=me"));
        assertThat(wrong)
                .hasSize(6)
                .noneMatch(p -> p.contains("secret") || p.contains("se cret"))
                .anyMatch(p -> p.startsWith("--webhook-endpoint must be a URL"))
                .anyMatch(p -> p.startsWith("--webhook-headers header 1 is malformed"))
                .anyMatch(p -> p.startsWith("--pre-webhook-endpoint is not a URL"))
                .anyMatch(p -> p.startsWith("--pre-webhook-headers Content-Length cannot be set"))
                .anyMatch(p -> p.startsWith("--cronitor-endpoint must be a URL"))
                .anyMatch(p -> p.startsWith("--mail-from is not a mail address"));
        Settings settings = Settings.from(List.of(flags("webhook-url=https://secret@x/", "mail-host=x")))
                .orThrow();
        assertThat(settings.webhookEndpoint()).isEqualTo("https://secret@x/");
        assertThat(settings.toString()).doesNotContain("secret");
        assertThat(settings.warnings()).containsExactly("no mail is sent: mail-host needs mail-port too");
        assertThat(problems(flags("webhook-url=http://a/", "webhook-endpoint=http://b/", "webhook-payload=x")))
                .containsExactly("--webhook-url contradicts --webhook-endpoint");
        assertThat(problems(flags("webhook-url=http://a/", "webhook-format=slack", "webhook-payload=x")))
                .containsExactly("--webhook-format contradicts webhook-payload; set only one of them");
        assertThat(problems(flags("public-url=cron.example.com")))
                .containsExactly("--public-url must be a URL with http:// or https:// and a host");
        assertThat(problems(flags("public-url=https://me:secret@cron.example.com")))
                .containsExactly("--public-url must not have a login, a query or a fragment");
    }

    @Test
    void theRetrySettingsOfDkronAreAcceptedWithAWarning() {
        Settings settings = Settings.from(List.of(flags(
                        "agent-run-max-retries=0",
                        "agent-run-retry-initial-interval=500ms",
                        "agent-run-retry-max-interval=0s")))
                .orThrow();
        assertThat(settings.warnings()).hasSize(3).allMatch(warning -> warning.contains("agent-run-"));
    }

    @Test
    void ownAddressesAreFoundOnTheMachine() throws Exception {
        List<NetAddress> machine = List.of(
                new NetAddress("lo", InetAddress.getByName("127.0.0.1"), 8, true, false),
                new NetAddress("eth0", InetAddress.getByName("10.0.0.7"), 24, true, true),
                new NetAddress("eth1", InetAddress.getByName("192.168.1.7"), 24, true, false));
        Settings byDefault = Settings.from(List.of(), machine).orThrow();
        assertThat(byDefault.bindAddress()).isEqualTo(new HostPort("10.0.0.7", 8946));

        Settings wildcard =
                Settings.from(List.of(flags("bind-addr=:9000")), machine).orThrow();
        assertThat(wildcard.bindAddress()).isEqualTo(new HostPort("0.0.0.0", 9000));
        assertThat(wildcard.advertisedAddress()).isEqualTo(new HostPort("10.0.0.7", 9000));

        Settings named =
                Settings.from(List.of(flags("interface=eth1")), machine).orThrow();
        assertThat(named.bindAddress()).isEqualTo(new HostPort("192.168.1.7", 8946));
        assertThat(Settings.from(List.of(), machine.subList(0, 1)).orThrow().warnings())
                .singleElement()
                .asString()
                .contains("no private address");
    }

    @Test
    void tagsOfTheEnvironmentArePartedAtBlanksAndCommas() {
        SettingSource environment = SettingSource.environment(Map.of("DKRON_TAG", "role=web dc=x,zone=\"a b\""));
        assertThat(Settings.from(List.of(environment)).orThrow().tags())
                .containsExactly(Map.entry("role", "web"), Map.entry("dc", "x"), Map.entry("zone", "a b"));
    }

    /** As {@code docker run --env-file} and files from Windows leave them. */
    @Test
    void quotesAndLineEndsOfAFileOfVariablesAreNoPartOfAValue() {
        Settings settings = Settings.from(List.of(SettingSource.environment(Map.of(
                        "DKRON_DATA_DIR", "\"/var/lib/dkron\"\r",
                        "DKRON_NODE_NAME", " 'a1' ",
                        "DKRON_SERVER", "\"true\"",
                        "DKRON_TAG", "\"role=web dc=x\"",
                        "DKRON_HTTP_HOSTS", "\"a.example,b.example\"",
                        "DKRON_WEBHOOK_HEADERS", "\"X-One: a,b\"",
                        "DKRON_MAIL_SUBJECT_PREFIX", "[here] \r\n",
                        "DKRON_REGION", "\r"))))
                .orThrow();
        assertThat(settings.string(Setting.DATA_DIR)).isEqualTo("/var/lib/dkron");
        assertThat(settings.string(Setting.NODE_NAME)).isEqualTo("a1");
        assertThat(settings.bool(Setting.SERVER)).isTrue();
        assertThat(settings.tags()).containsExactly(Map.entry("role", "web"), Map.entry("dc", "x"));
        assertThat(settings.list(Setting.HTTP_HOSTS)).containsExactly("a.example", "b.example");
        assertThat(settings.list(Setting.WEBHOOK_HEADERS)).containsExactly("X-One: a,b");
        assertThat(settings.string(Setting.MAIL_SUBJECT_PREFIX)).isEqualTo("[here] ");
        assertThat(settings.string(Setting.REGION)).isEqualTo("global");
    }

    @Test
    void aServiceOfKubernetesNamedLikeASettingSaysNothing() {
        Settings settings = Settings.from(List.of(SettingSource.environment(
                        Map.of("DKRON_RPC_PORT", "tcp://10.9.0.5:6868", "DKRON_HTTP_PORT", "tcp://10.9.0.5:8080"))))
                .orThrow();
        assertThat(settings.integer(Setting.RPC_PORT)).isEqualTo(6868);
        assertThat(settings.isGiven(Setting.HTTP_PORT)).isFalse();
    }

    @Test
    void aPortAloneIsAnAddressAndAWaveIsTheHome() {
        Settings settings = Settings.from(List.of(flags("http-addr=9090", "data-dir=~/dkron")))
                .orThrow();
        assertThat(settings.httpAddress()).isEqualTo(new HostPort("", 9090));
        assertThat(settings.path(Setting.DATA_DIR)).contains(Path.of(System.getProperty("user.home"), "dkron"));
        assertThat(problems(flags("data-dir=")))
                .containsExactly("--data-dir is empty; omit it for the default, dkron.data");
        assertThat(problems(flags("join=8946"))).singleElement().asString().contains("must name a host");
    }

    @Test
    void aTagMapIsLowerCasedAndGivesWayToTag() {
        SettingSource environment = SettingSource.environment(Map.of("DKRON_TAGS", "{\"Role\":\"web\",\"n\":1}"));
        assertThat(Settings.from(List.of(environment)).orThrow().tags())
                .containsExactly(Map.entry("role", "web"), Map.entry("n", "1"));
        assertThat(Settings.from(List.of(flags("tag=a=b"), environment))
                        .orThrow()
                        .tags())
                .containsExactly(Map.entry("a", "b"));
    }

    @Test
    void whatSecurityDependsOnIsNeverIgnored() {
        assertThat(problems(flags("acl.enabled=true")))
                .singleElement()
                .asString()
                .contains("refused");
        assertThat(problems(flags("acl.enabled=false"))).isEmpty();
        assertThat(Settings.from(List.of(flags("snapshot-path=x"))).orThrow().warnings())
                .containsExactly("--snapshot-path has no effect here");
    }

    @Test
    void propertiesReadBackToTheSameSettings() {
        Settings settings = Settings.from(List.of(flags(
                        "tag=a=b c",
                        "tag=d=e,f",
                        "http-hosts=x.example",
                        "run-wait=1m",
                        "log-level=panic",
                        "server=true")))
                .orThrow();
        Map<String, String> properties = settings.toProperties();
        Settings again =
                Settings.from(name -> Optional.ofNullable(properties.get(name))).orThrow();
        assertThat(again.tags())
                .isEqualTo(settings.tags())
                .containsEntry("a", "b c")
                .containsEntry("d", "e,f");
        assertThat(again.toProperties()).isEqualTo(properties);
        assertThat(again.duration(Setting.RUN_WAIT)).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void everyDefaultIsAValueOfItsType() {
        assertThat(Settings.from(List.of()).problems()).isEmpty();
        for (Setting setting : Setting.values()) {
            assertThat(setting.text()).as(setting.key()).isNotBlank();
            assertThat(Setting.named(setting.key())).contains(setting);
        }
    }

    @Test
    void sizesAreReadWithTheirUnits() {
        assertThat(Bytes.parse("64MiB")).hasValue(64L << 20);
        assertThat(Bytes.parse("1 kb")).hasValue(1000);
        assertThat(Bytes.parse("12 parsecs")).isEmpty();
        assertThat(Bytes.parse("999999999999999999GiB")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        node-name=a/b                   | --node-name must not contain the character /
        node-name=a\\b                   | --node-name must not contain the character \\
        node-name=a"b                   | --node-name must not contain the character "
        node-name=a⏎b                   | --node-name must not contain a line break
        node-name=a␛[31mb               | --node-name must not contain the control character U+001B
        node-name=..                    | --node-name must not be "..", which means a directory
        region=eu⏎west                  | --region must not contain a line break
        datacenter=d␛c                  | --datacenter must not contain the control character U+001B
        tag=role=web⏎x                  | --tag must not contain a line break
        keyspace=d⏎                     | --keyspace must not contain a line break
        mail-from=a@example.com⏎Bcc: b  | --mail-from must not contain a line break
        mail-subject-prefix=[a]⏎Bcc: b  | --mail-subject-prefix must not contain a line break
        """, delimiter = '|', quoteCharacter = '`')
    void aNameThatWouldBreakPathsHeadersOrLogsIsRefused(String flag, String problem) {
        assertThat(problems(flags(flag.replace('⏎', '\n').replace('␛', '\033'))))
                .containsExactly(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "audit-kept=59m, --audit-kept must be 1h or more",
        "audit-max=1000, --audit-max must be 1MiB to 256MiB",
        "audit-max=2GiB, --audit-max must be 1MiB to 256MiB",
        "audit-syslog=udp://h:514/x, '--audit-syslog must be udp://host:514, tcp://host:514 or tls://host:6514, not \"udp://h:514/x\"'",
        "audit-syslog=h:514, '--audit-syslog must be udp://host:514, tcp://host:514 or tls://host:6514, not \"h:514\"'",
        "audit-max=x, '--audit-max must be a size above 0 like 256000 or 64MiB, not \"x\"'"
    })
    void recordsOfChangesHaveTheirBoundsAndPlaces(String flag, String problem) {
        assertThat(problems(flags(flag))).containsExactly(problem);
        assertThat(problems(flags("audit-kept=1h", "audit-max=256MiB", "audit-syslog=tls://[::1]")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"require-login, true", "audit-file, /var/log/audit.jsonl"})
    void anAgentSaysWhatOnlyServersDo(String setting, String value) {
        String flag = setting + "=" + value;
        assertThat(Settings.from(List.of(flags(flag))).orThrow().warnings())
                .anyMatch(warning -> warning.startsWith("--" + setting + " has no effect on an agent"));
        assertThat(Settings.from(List.of(flags(flag, "server=true"))).orThrow().warnings())
                .noneMatch(warning -> warning.contains(setting));
    }

    @Test
    void aNameThatDoesNoHarmStays() {
        assertThat(problems(flags(
                        "node-name=Köln 1 (a;b) #3.example.com:x&<y>?%41",
                        "tag=path=/srv/\"a\"\tb", "mail-payload=a\nb")))
                .isEmpty();
    }

    @Test
    void aMistypedNameFindsItsNeighbour() {
        List<String> names = Arrays.stream(Setting.values()).map(Setting::key).toList();
        assertThat(NearestName.of("http-adr", names)).contains("http-addr");
        assertThat(NearestName.of("Node_Nam", names)).contains("node-name");
        assertThat(NearestName.of("completely-else", names)).isEmpty();
        assertThat(NearestName.of("parent-jb", List.of("Parent_Job"))).contains("Parent_Job");
        String longest = "n".repeat(64);
        assertThat(NearestName.of(longest, List.of(longest))).contains(longest);
        assertThat(NearestName.of(longest + "n", List.of(longest))).isEmpty();
    }

    @Test
    void problemsNameFieldAndMessage() {
        assertThat(Settings.from(List.of(flags("fsync=maybe"))).problems())
                .containsExactly(new Problem("--fsync", "must be true or false, not \"maybe\""));
    }
}
