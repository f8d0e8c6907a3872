package io.dkron.server.access;

import io.dkron.agent.process.ProcessBridge;
import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.GroupGrant;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.lang.System.Logger.Level;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Knows callers by the certificate that they have shown when the connection began. The connection has checked it already:
 * that one of the authorities in the settings signed it, and that the client has its key. Immutable, for many threads.
 */
public final class ClientCertificates {
    private static final String PREFIX = "cert:"; // no account has a colon in its name
    private static final String UNNAMED = "the client certificate has no common name, and no DNS, URI or e-mail name";

    /** RFC 5280: e-mail address, host name and URI among the kinds of alternative names. */
    private static final Set<Integer> KINDS = Set.of(1, 2, 6);

    private static final int MOST_SHOWN = 5;
    private static final int LONGEST_SHOWN = 100;

    private final List<GroupGrant> grants;
    private final InstantSource clock;

    ClientCertificates(List<GroupGrant> grants, InstantSource clock) {
        this.grants = List.copyOf(grants);
        this.clock = Objects.requireNonNull(clock, "clock");
    }

    /**
     * Empty where the settings name no authorities. Also on a stock Open Liberty: there its own configuration decides which
     * authorities are trusted, and the settings cannot limit that.
     */
    public static Optional<ClientCertificates> of(Settings settings) {
        if (settings.string(Setting.HTTP_CLIENT_CA_FILE).isEmpty()) {
            return Optional.empty();
        } else if (!ProcessBridge.isLaunched()) {
            System.getLogger(ClientCertificates.class.getName())
                    .log(Level.WARNING, "http-client-ca-file has no effect on a stock Open Liberty");
            return Optional.empty();
        }
        List<GroupGrant> grants = settings.list(Setting.HTTP_CLIENT_GRANTS).stream()
                .flatMap(text -> GroupGrant.parse(text).stream())
                .toList();
        return Optional.of(new ClientCertificates(grants, InstantSource.system()));
    }

    /** Whether a caller of this name has shown a certificate. */
    static boolean isName(String caller) {
        return caller.startsWith(PREFIX);
    }

    /**
     * Who has this certificate. It has several names; the first that has a grant is the caller's, and only its grants count, so
     * that a name in the history of changes always means the same.
     */
    public Identification identify(X509Certificate certificate) {
        Instant end = certificate.getNotAfter().toInstant();
        if (!clock.instant().isBefore(end)) { // since the connection began
            return new Identification.Unknown("the client certificate expired at " + end + "; connect with a new one");
        }
        List<String> names;
        try {
            names = names(certificate);
        } catch (CertificateParsingException | NamingException e) {
            return new Identification.Refused(
                    "the names in the client certificate cannot be read: " + shown(e.toString()));
        }
        for (String name : names) {
            List<Grant> own = GroupGrant.of(grants, Set.of(name));
            if (!own.isEmpty()) {
                Caller caller = new Caller(PREFIX + name, own);
                return new Identification.Known(caller, new Account.Owner(Account.Kind.USER, caller.name()), end);
            }
        }
        return new Identification.Refused(
                names.isEmpty()
                        ? UNNAMED
                        : "the client certificate is valid, but http-client-grants has no entry for "
                                + names.stream()
                                        .limit(MOST_SHOWN)
                                        .map(ClientCertificates::shown)
                                        .collect(Collectors.joining(" or ")));
    }

    /** The common name, then the alternative names in the order of the certificate. */
    private static List<String> names(X509Certificate certificate) throws CertificateParsingException, NamingException {
        List<String> names = new ArrayList<>();
        commonName(certificate).ifPresent(names::add);
        Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
                .flatMap(Collection::stream)
                .filter(name -> KINDS.contains((Integer) name.get(0)))
                .map(name -> String.valueOf(name.get(1)))
                .forEach(names::add);
        return names;
    }

    /** That of the person or program itself: a directory's folders may have common names too, as in CN=anna,CN=users. */
    private static Optional<String> commonName(X509Certificate certificate) throws NamingException {
        List<Rdn> parts = subject(certificate).getRdns();
        for (int i = parts.size() - 1; i >= 0; i--) {
            Attribute name = parts.get(i).toAttributes().get("CN");
            if (name != null) {
                return Optional.of(name.get()).filter(String.class::isInstance).map(String.class::cast);
            }
        }
        return Optional.empty();
    }

    private static LdapName subject(X509Certificate certificate) throws InvalidNameException {
        return new LdapName(certificate.getSubjectX500Principal().getName());
    }

    /** An authority may sign any text. */
    private static String shown(String name) {
        String clean = name.replaceAll("[\\p{Cc}\\p{Cf}]", " ").strip();
        return clean.length() <= LONGEST_SHOWN ? clean : clean.substring(0, LONGEST_SHOWN) + "…";
    }
}
