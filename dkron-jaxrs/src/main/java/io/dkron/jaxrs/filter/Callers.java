package io.dkron.jaxrs.filter;

import io.dkron.core.access.OriginPolicy;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Authentication;
import io.dkron.server.access.ClientCertificates;
import io.dkron.server.access.Credentials;
import io.dkron.server.access.Identification;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds out who sends a request. {@code Authorization} counts first, then the session of the dashboard, then the client's
 * certificate: a program or browser with a certificate shows it with every request, and the others on purpose.
 *
 * @param certificates empty where they are not switched on
 */
record Callers(Authentication accounts, Optional<ClientCertificates> certificates, CopyRefresher copy) {
    Callers {
        Objects.requireNonNull(accounts, "accounts");
        Objects.requireNonNull(certificates, "certificates");
        Objects.requireNonNull(copy, "copy");
    }

    /** @param from what the browser says about the page that sends the request */
    Identification of(HttpServletRequest request, OriginPolicy.Request from, String address) {
        Credentials shown = CredentialHeaders.read(request);
        Identification found = identify(shown, address);
        if (certificates.isEmpty() || !(found instanceof Identification.Unknown) || isExplicit(shown)) {
            return found;
        }
        // Browsers add a certificate to the requests of any page, but the session's cookie only to those of ours.
        return OriginPolicy.isOwn(from)
                ? PeerCertificate.of(request).map(certificates.get()::identify).orElse(found)
                : found;
    }

    private Identification identify(Credentials shown, String address) {
        Identification found = accounts.identify(shown, address);
        boolean again = found instanceof Identification.Unknown && isStoredToken(shown) && copy.refresh();
        return again ? accounts.identify(shown, address) : found;
    }

    /** A password is not checked twice, since each check counts as a guess. */
    private static boolean isStoredToken(Credentials shown) {
        return shown instanceof Credentials.Token token
                ? token.session() || AccessService.looksLikeToken(token.text())
                : shown instanceof Credentials.Password password && AccessService.looksLikeToken(password.password());
    }

    /** A session that is over gives way to the certificate; a wrong token or password does not. */
    private static boolean isExplicit(Credentials shown) {
        return !(shown instanceof Credentials.None || shown instanceof Credentials.Token token && token.session());
    }
}
