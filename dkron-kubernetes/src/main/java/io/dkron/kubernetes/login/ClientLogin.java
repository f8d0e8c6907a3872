package io.dkron.kubernetes.login;

import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * All that a client needs. It holds the content of files, so two are equal only if nothing was renewed.
 *
 * @param headers for each request
 * @param certificate the client's chain, in PEM form like the key; may be empty
 */
public record ClientLogin(ApiEndpoint endpoint, Map<String, List<String>> headers, String certificate, String key) {
    public ClientLogin {
        headers = Map.copyOf(headers);
    }

    /** @throws LoginException if a certificate or the key cannot be used */
    public SSLContext tls() throws LoginException {
        return TlsFactory.create(this);
    }

    @Override
    public String toString() {
        return "ClientLogin[" + endpoint + "]";
    }
}
