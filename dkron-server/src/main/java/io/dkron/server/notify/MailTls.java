package io.dkron.server.notify;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.pem.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * How the connection to the mail server is encrypted. The certificate and its name are always checked.
 *
 * @param authorities trusted instead of those of {@link OutboundTls}
 */
record MailTls(Mode mode, Optional<Path> authorities) {
    private static final int SUBMISSIONS_PORT = 465; // RFC 8314

    enum Mode {
        /** STARTTLS if the server offers it. */
        AUTO,
        STARTTLS,
        /** TLS from the first byte. */
        IMPLICIT,
        NONE
    }

    /** @param setting the value of {@code mail-tls} */
    static MailTls of(String setting, int port, Optional<Path> authorities) {
        Mode mode = Mode.valueOf(setting.toUpperCase(Locale.ROOT));
        return new MailTls(mode == Mode.AUTO && port == SUBMISSIONS_PORT ? Mode.IMPLICIT : mode, authorities);
    }

    /** Reads the file each time, so a renewed certificate needs no restart. */
    SSLSocketFactory sockets(OutboundTls outbound) throws NotDeliveredException {
        try {
            if (authorities.isEmpty()) {
                return outbound.context().getSocketFactory();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {Pem.trust(authorities.get())}, null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new NotDeliveredException(
                    (authorities.isEmpty() ? "TLS is not available: " : "mail-ca-file cannot be read: ")
                            + e.getMessage(),
                    e);
        }
    }
}
