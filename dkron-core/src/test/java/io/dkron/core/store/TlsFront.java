package io.dkron.core.store;

import io.dkron.core.pem.PemParser;
import io.dkron.core.pem.TlsManagers;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Ends TLS in front of a store's plain server, and demands a client certificate. Safe for many threads. */
final class TlsFront implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TlsFront.class.getName());

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<String> clients = ConcurrentHashMap.newKeySet();
    private final int target;
    private final StoreTlsContract.Preamble preamble;
    private volatile SSLContext context;

    TlsFront(int target, StoreTlsContract.Preamble preamble) throws IOException {
        this.target = target;
        this.preamble = preamble;
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The subjects of the clients that have connected since the last {@link #cut}. */
    Set<String> clients() {
        return Set.copyOf(clients);
    }

    /** Applies to new connections. */
    void present(TestCa.Issued own, TestCa ofClients) throws IOException, GeneralSecurityException {
        KeyManager identity = TlsManagers.identity(
                PemParser.privateKey(Files.readAllBytes(own.key())),
                PemParser.certificates(Files.readAllBytes(own.certificate())));
        TrustManager trust = TlsManagers.trust(PemParser.certificates(Files.readAllBytes(ofClients.certificate())));
        SSLContext fresh = SSLContext.getInstance("TLS");
        fresh.init(new KeyManager[] {identity}, new TrustManager[] {trust}, null);
        context = fresh;
    }

    /** Ends all connections. Their TLS sessions can still be resumed. */
    void cut() throws IOException {
        for (Socket socket : List.copyOf(open)) {
            open.remove(socket);
            socket.close();
        }
        clients.clear();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                open.add(client);
                threads.execute(() -> serve(client));
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "listener closed", e);
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket server = new Socket("127.0.0.1", target)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            preamble.answer(client);
            SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(client, null, true);
            tls.setNeedClientAuth(true);
            tls.setHandshakeApplicationProtocolSelector((socket, offered) -> offered.contains("h2") ? "h2" : "");
            tls.startHandshake();
            clients.add(tls.getSession().getPeerPrincipal().getName());
            threads.execute(() -> copy(server, tls));
            copy(tls, server);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "connection refused", e);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "connection ended", e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
        threads.shutdown();
    }
}
