package io.dkron.core.pem;

import java.security.SecureRandom;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Makes each engine with the context that is current at that time. Replacing only the key manager of one context would
 * not do: new connections would resume its sessions, and so keep the old certificate.
 */
final class DelegatingSslContext extends SSLContext {
    DelegatingSslContext(Supplier<SSLContext> current, BiFunction<String, Integer, String> peerName) {
        super(new Spi(current, peerName), current.get().getProvider(), "TLS");
    }

    private static final class Spi extends SSLContextSpi {
        private final Supplier<SSLContext> current;
        private final BiFunction<String, Integer, String> peerName;

        Spi(Supplier<SSLContext> current, BiFunction<String, Integer, String> peerName) {
            this.current = current;
            this.peerName = peerName;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException("this context is initialized from files");
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return current.get().createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return current.get().createSSLEngine(peerName.apply(host, port), port);
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return current.get().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return current.get().getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return current.get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return current.get().getClientSessionContext();
        }
    }
}
