package io.dkron.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.pem.Pem;
import io.dkron.core.access.GroupGrant;
import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class ClientCertificatesTest {
    @TempDir
    static Path folder;

    private static TestCa authority;

    @BeforeAll
    static void found() {
        authority = new TestCa(folder, "company");
    }

    private static X509Certificate issued(String subject, String names) {
        try {
            return Pem.certificates(authority.issue("client", subject, names, 2).certificate())
                    .get(0);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static Identification identify(X509Certificate certificate, Instant now, String... grants) {
        return new ClientCertificates(
                        Stream.of(grants)
                                .map(text -> GroupGrant.parse(text).orElseThrow())
                                .toList(),
                        () -> now)
                .identify(certificate);
    }

    private static String caller(String subject, String names, String... grants) {
        Identification found = identify(issued(subject, names), Instant.now(), grants);
        return found instanceof Identification.Known known
                ? known.caller().name() + " " + known.caller().grants()
                : ((Identification.Refused) found).reason();
    }

    @Test
    void theFirstNameWithAGrantIsTheCallers() {
        assertThat(caller("/O=corp/CN=deploy", "DNS:a", "deploy=edit:team=billing", "deploy=run", "a=admin"))
                .isEqualTo("cert:deploy [edit:team=billing, run]");
        assertThat(caller("/CN=deploy", "DNS:a,email:x@corp.example,URI:spiffe://corp/b", "spiffe://corp/b=run"))
                .isEqualTo("cert:spiffe://corp/b [run]");
        assertThat(caller("/", "critical,URI:spiffe://corp/b", "spiffe://corp/b=read"))
                .isEqualTo("cert:spiffe://corp/b [read]");
        assertThat(caller("/CN=Anna", "email:anna@corp.example", "anna@corp.example=admin"))
                .isEqualTo("cert:anna@corp.example [admin]");
        assertThat(caller("/CN=Smith, Anna", "DNS:a", "Smith, Anna=run")).isEqualTo("cert:Smith, Anna [run]");
    }

    @Test
    void aCertificateWithoutAGrantIsNamed() {
        assertThat(caller("/CN=deploy", "DNS:a,IP:127.0.0.1", "Deploy=run", "127.0.0.1=run", "ploy=run"))
                .endsWith("http-client-grants has no entry for deploy or a");
        assertThat(caller("/DC=corp/CN=users/CN=anna", "DNS:a", "users=admin", "corp=admin"))
                .as("a folder of the directory")
                .endsWith("http-client-grants has no entry for anna or a");
        assertThat(caller("/O=ops", "IP:127.0.0.1", "ops=admin")).contains("has no common name");
        assertThat(caller("/CN=a\nb\u202e" + "c".repeat(50), "DNS:a", "ops=admin"))
                .doesNotContain("\n", "\u202e");
    }

    @Test
    void theCallerIsKnownAsLongAsTheCertificateLasts() {
        X509Certificate certificate = issued("/CN=deploy", "DNS:a");
        Instant end = certificate.getNotAfter().toInstant();
        Identification.Known known =
                (Identification.Known) identify(certificate, end.minus(Duration.ofSeconds(1)), "deploy=run");
        assertThat(known.until()).contains(end);
        assertThat(known.login()).isEqualTo("certificate");
        assertThat(identify(certificate, end, "deploy=run"))
                .as("on a connection that was made before")
                .isInstanceOfSatisfying(
                        Identification.Unknown.class,
                        unknown -> assertThat(unknown.reason()).contains("expired at " + end));
    }
}
