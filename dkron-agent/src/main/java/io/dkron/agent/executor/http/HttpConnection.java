package io.dkron.agent.executor.http;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.util.Timeout;

/**
 * A blocking HTTP/1.1 connection, for one thread at a time. It has no timeouts: its socket is a channel, which an
 * interrupt closes in any phase, so whoever has the deadline interrupts the thread.
 */
final class HttpConnection extends DefaultBHttpClientConnection {
    private static final Logger LOG = System.getLogger(HttpConnection.class.getName());
    private static final Http1Config LIMITS = Http1Config.custom()
            .setMaxLineLength(32 << 10)
            .setMaxHeaderCount(256)
            .build();
    /** A body of this size fits into the socket's buffer, so writing it does not wait for the server. */
    private static final int SMALL_BODY = 8 << 10;

    private final Socket socket;
    private final long createdAt = System.nanoTime();
    private volatile boolean sending;

    private HttpConnection(Socket socket) throws IOException {
        super(LIMITS);
        this.socket = socket;
        bind(socket);
    }

    /** Connects to the first address that accepts. */
    static HttpConnection open(InetAddress[] addresses, int port) throws IOException {
        for (int i = 0; ; i++) {
            try {
                return open(new InetSocketAddress(addresses[i], port));
            } catch (IOException e) {
                if (i == addresses.length - 1 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private static HttpConnection open(InetSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open(address);
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            // A run without a timeout must end too if the server's machine disappears.
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
                channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 5)
                        .setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 5)
                        .setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 3);
            }
            return new HttpConnection(channel.socket());
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Asks the proxy at the other end for a tunnel. */
    void tunnel(HttpHost target, Optional<String> proxyAuthorization) throws IOException, HttpException {
        ClassicHttpRequest connect = new BasicClassicHttpRequest("CONNECT", null, null, target.toHostString());
        connect.addHeader("Host", target.toHostString());
        connect.addHeader("User-Agent", "dkron");
        proxyAuthorization.ifPresent(value -> connect.addHeader(HttpTransport.PROXY_AUTHORIZATION, value));
        // With a buffer of its own, so that surplus bytes from the proxy cannot pass for the server's response.
        int status = new HttpConnection(socket).send(connect).getCode();
        if (status != 200) {
            throw new IOException("the proxy refused the tunnel with status " + status);
        }
    }

    void startTls(SSLContext context, HttpHost target, boolean verify) throws IOException {
        // The JDK checks the host's name, except one with an underscore: it would refuse every certificate for that.
        HostnameVerificationPolicy policy = verify && target.getHostName().contains("_")
                ? HostnameVerificationPolicy.CLIENT
                : HostnameVerificationPolicy.BUILTIN;
        var tls = new DefaultClientTlsStrategy(context, policy, new DefaultHostnameVerifier()) {
            @Override
            protected void initializeSocket(SSLSocket secure) {
                SSLParameters parameters = secure.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"http/1.1"});
                secure.setSSLParameters(parameters);
            }
        };
        bind(tls.upgrade(socket, target.getHostName(), target.getPort(), null, null), socket);
    }

    /** Returns the final response, whose body has not been read yet. */
    ClassicHttpResponse send(ClassicHttpRequest request) throws IOException, HttpException {
        sendRequestHeader(request);
        if (request.getEntity() == null || request.getEntity().getContentLength() <= SMALL_BODY) {
            sendRequestEntity(request);
            flush();
        } else {
            flush();
            sendInBackground(request.getEntity(), ensureOpen().getOutputStream());
        }
        ClassicHttpResponse response = receiveResponseHeader();
        while (response.getCode() < 200) {
            response = receiveResponseHeader();
        }
        if (MessageSupport.canResponseHaveBody(request.getMethod(), response)) {
            receiveResponseEntity(response);
        }
        return response;
    }

    /** The server may respond, as with 413, and never read the body. Closing the connection ends the thread. */
    private void sendInBackground(HttpEntity body, OutputStream out) {
        sending = true;
        Thread.ofVirtual().name("dkron-http-body").start(() -> {
            try {
                body.writeTo(out);
                sending = false;
            } catch (IOException e) { // the reader gets the response, or fails too
                LOG.log(Level.DEBUG, "request body not sent completely", e);
            }
        });
    }

    /** False while a part of the request's body is unsent. */
    @Override
    public boolean isConsistent() {
        return !sending;
    }

    /** Whether the server has closed this idle connection, or has sent something unasked. Takes a millisecond. */
    @Override
    public boolean isStale() {
        try {
            awaitInput(Timeout.ONE_MILLISECOND);
            return true;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - createdAt);
    }
}
