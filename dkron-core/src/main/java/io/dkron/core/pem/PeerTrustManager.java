package io.dkron.core.pem;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The JDK's checks of servers and of clients, each with its own authorities. The JDK refuses every host name with an
 * underscore, which Compose allows, so for such a name it checks only the chain, and this class checks the name.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
    private static final Integer DNS_NAME = 2;

    private final X509ExtendedTrustManager servers;
    private final X509ExtendedTrustManager clients;

    PeerTrustManager(X509ExtendedTrustManager servers, X509ExtendedTrustManager clients) {
        this.servers = servers;
        this.clients = clients;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        if (socket instanceof SSLSocket tls
                && jdkRefuses(tls.getHandshakeSession().getPeerHost(), tls.getSSLParameters())) {
            checkChainAndName(chain, type, tls.getHandshakeSession().getPeerHost());
        } else {
            servers.checkServerTrusted(chain, type, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        if (jdkRefuses(engine.getPeerHost(), engine.getSSLParameters())) {
            checkChainAndName(chain, type, engine.getPeerHost());
        } else {
            servers.checkServerTrusted(chain, type, engine);
        }
    }

    private static boolean jdkRefuses(String host, SSLParameters parameters) {
        return host != null && host.contains("_") && parameters.getEndpointIdentificationAlgorithm() != null;
    }

    private void checkChainAndName(X509Certificate[] chain, String type, String host) throws CertificateException {
        servers.checkServerTrusted(chain, type);
        String name = host.replaceFirst("\\.$", "");
        // A wildcard stands for the first label, and needs two more after it.
        String wildcard = name.replaceFirst("^[^.]+(?=\\.[^.]+\\.[^.])", "*");
        Collection<List<?>> names = Objects.requireNonNullElse(chain[0].getSubjectAlternativeNames(), List.of());
        if (names.stream()
                .filter(each -> DNS_NAME.equals(each.get(0)))
                .map(each -> (String) each.get(1))
                .noneMatch(each -> each.equalsIgnoreCase(name) || each.equalsIgnoreCase(wildcard))) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        servers.checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        clients.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        clients.checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        clients.checkClientTrusted(chain, type);
    }

    /** A server names these when it asks for a client's certificate. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return clients.getAcceptedIssuers();
    }
}
