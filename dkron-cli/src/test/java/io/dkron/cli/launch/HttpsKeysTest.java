package io.dkron.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class HttpsKeysTest {
    @TempDir
    Path folder;

    private TestCa authority;
    private Path certificate;
    private Path key;
    private Path output;
    private Path store;

    @BeforeEach
    void files() throws IOException {
        authority = new TestCa(folder, "company");
        certificate = folder.resolve("api.pem");
        key = folder.resolve("api.key");
        output = folder.resolve("output");
        store = output.resolve("https.p12");
        Files.writeString(folder.resolve("https.xml"), "<server/>");
        install(authority.issue("one"));
    }

    private void install(TestCa.Issued issued) throws IOException {
        Files.copy(issued.certificate(), certificate, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(issued.key(), key, StandardCopyOption.REPLACE_EXISTING);
    }

    private Settings settings(Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "DKRON_SERVER", "true",
                "DKRON_HTTP_CERT_FILE", certificate.toString(),
                "DKRON_HTTP_KEY_FILE", key.toString()));
        environment.putAll(more);
        return Settings.from(List.of(SettingSource.environment(environment))).orThrow();
    }

    /** The name in the certificate that Liberty would serve. */
    private String served(HttpsKeys keys) throws Exception {
        char[] password = keys.variables().get("dkron.https.password").toCharArray();
        KeyStore read = KeyStore.getInstance(store.toFile(), password);
        assertThat(read.getKey("api", password)).isNotNull();
        return ((X509Certificate) read.getCertificate("api"))
                .getSubjectX500Principal()
                .getName();
    }

    @Test
    void aRenewedPairIsTakenOverAndAWrongOneIsNot() throws Exception {
        HttpsKeys keys = HttpsKeys.of(settings(Map.of()), folder, output).orElseThrow();
        assertThat(served(keys)).isEqualTo("CN=one");
        assertThat(keys.names()).containsExactly("localhost");
        assertThat(keys.endsSoon(Instant.now())).isFalse();
        assertThat(keys.endsSoon(Instant.now().plus(Duration.ofHours(44)))).isTrue(); // of two days
        assertThat(Files.getPosixFilePermissions(store)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        TestCa.Issued two = authority.issue("two");
        Files.copy(two.certificate(), certificate, StandardCopyOption.REPLACE_EXISTING);
        keys.look();
        keys.look();
        assertThat(served(keys)).as("its key is not there yet").isEqualTo("CN=one");
        Files.copy(two.key(), key, StandardCopyOption.REPLACE_EXISTING);
        keys.look();
        assertThat(served(keys)).as("it may still be written").isEqualTo("CN=one");
        keys.look();
        assertThat(served(keys)).isEqualTo("CN=two");

        Files.delete(certificate);
        keys.look();
        keys.look();
        assertThat(served(keys)).isEqualTo("CN=two");
        assertThat(Files.getPosixFilePermissions(store)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    /** The authorities whose clients Liberty would accept. */
    private static List<String> trusted(HttpsKeys keys) throws Exception {
        char[] password = keys.variables().get("dkron.https.password").toCharArray();
        KeyStore read = KeyStore.getInstance(
                Path.of(keys.variables().get("dkron.https.clients")).toFile(), password);
        List<String> names = new ArrayList<>();
        for (String alias : Collections.list(read.aliases())) {
            assertThat(read.isCertificateEntry(alias)).isTrue();
            names.add(((X509Certificate) read.getCertificate(alias))
                    .getSubjectX500Principal()
                    .getName());
        }
        return names;
    }

    @Test
    void renewedAuthoritiesOfClientsAreTakenOver() throws Exception {
        Files.writeString(folder.resolve("https-clients.xml"), "<server/>");
        Path file = Files.copy(new TestCa(folder, "first").certificate(), folder.resolve("clients.pem"));
        Map<String, String> clients =
                Map.of("DKRON_HTTP_CLIENT_CA_FILE", file.toString(), "DKRON_HTTP_CLIENT_GRANTS", "ops=admin");
        HttpsKeys keys = HttpsKeys.of(settings(clients), folder, output).orElseThrow();
        assertThat(trusted(keys)).as("not the server's own").containsExactly("CN=first");
        assertThat(output.resolve("https-clients.xml")).exists();

        Files.writeString(
                file, Files.readString(new TestCa(folder, "second").certificate()), StandardOpenOption.APPEND);
        keys.look();
        assertThat(trusted(keys)).as("it may still be written").hasSize(1);
        keys.look();
        assertThat(trusted(keys)).containsExactlyInAnyOrder("CN=first", "CN=second");

        Files.writeString(file, "nothing");
        keys.look();
        keys.look();
        assertThat(trusted(keys)).hasSize(2);
        assertThat(NamedFiles.mistakes(settings(clients)))
                .singleElement()
                .asString()
                .startsWith("http-client-ca-file: " + file + ": ");

        assertThat(HttpsKeys.of(settings(Map.of()), folder, output)
                        .orElseThrow()
                        .variables())
                .doesNotContainKey("dkron.https.clients");
        assertThat(output.resolve("https-clients.xml")).doesNotExist();
    }

    @Test
    void whatCannotBeServedIsNamedWithItsCause() throws Exception {
        Path other = authority.issue("other").key();
        assertThat(NamedFiles.mistakes(settings(Map.of("DKRON_HTTP_KEY_FILE", other.toString()))))
                .containsExactly(
                        "http-key-file: " + other + ": is not the key of the first certificate in " + certificate);
        assertThat(NamedFiles.mistakes(settings(Map.of("DKRON_HTTP_CERT_FILE", folder + "/gone.pem"))))
                .containsExactly("http-cert-file: " + folder + "/gone.pem: there is no such file");
        assertThat(NamedFiles.mistakes(settings(Map.of("DKRON_HTTP_CERT_FILE", key.toString()))))
                .singleElement()
                .asString()
                .startsWith("http-cert-file: " + key + ": ");
        Path old = Files.copy(Path.of("src/test/resources/tls/expired.pem"), folder.resolve("old.pem"));
        assertThat(NamedFiles.mistakes(settings(Map.of("DKRON_HTTP_CERT_FILE", old.toString()))))
                .containsExactly(
                        "http-cert-file: " + old + ": the certificate expired at 2020-01-03T00:00:00Z; renew it");
    }

    @Test
    void aCertificateOfTheNodeServesTheApiOnlyWhenAsked() throws Exception {
        Map<String, String> node = Map.of(
                "DKRON_SERVER", "true", "DKRON_CERT_FILE", certificate.toString(), "DKRON_KEY_FILE", key.toString());
        Map<String, String> asked = new HashMap<>(node);
        asked.put("DKRON_DISABLE_HTTP_TLS", "false");
        Settings settings =
                Settings.from(List.of(SettingSource.environment(asked))).orThrow();
        assertThat(served(HttpsKeys.of(settings, folder, output).orElseThrow())).isEqualTo("CN=one");

        settings = Settings.from(List.of(SettingSource.environment(node))).orThrow();
        assertThat(output.resolve("https.xml")).exists();
        assertThat(HttpsKeys.of(settings, folder, output)).isEmpty();
        assertThat(output.resolve("https.xml")).doesNotExist();
    }
}
