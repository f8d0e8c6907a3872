package io.dkron.brokers.nats;

import io.nats.client.Connection;
import io.nats.client.impl.SocketDataPortWithWriteTimeout;
import java.io.IOException;

/** The socket of one attempt to connect. Tells the {@link Handshake} if the server requires TLS. The client creates it by its name. */
public final class WatchedSocket extends SocketDataPortWithWriteTimeout {
    @Override
    public void close() throws IOException {
        Connection client = connection; // the field's own class is not public
        if (client != null
                && !client.getOptions().isTLSRequired()
                && client.getServerInfo().isTLSRequired()
                && client.getOptions().getErrorListener() instanceof Handshake handshake) {
            handshake.tlsRequired();
        }
        super.close();
    }
}
