package io.dkron.server.audit;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.processor.NetworkSyslog;
import io.dkron.core.history.Change;
import java.io.IOException;
import java.net.URI;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** A syslog in the network that gets each change as a message of RFC 5424, at the time of the change. */
final class SyslogSink implements ChangeSink {
    private static final int PRIORITY = 10 * 8 + 5; // authpriv, notice
    private static final int LONGEST = 16_000; // characters; a datagram holds them in any language

    private final NetworkSyslog syslog;
    private final String node;

    /** @param node name of this one */
    SyslogSink(URI address, OutboundTls tls, String node) {
        this.syslog = new NetworkSyslog(address, () -> tls.context().getSocketFactory());
        this.node = NetworkSyslog.name(node, 255);
    }

    @Override
    public void append(List<Change> changes) throws IOException {
        Iterator<Change> left = changes.iterator();
        syslog.send(() -> left.hasNext() ? Optional.of(message(left.next())) : Optional.empty());
    }

    private String message(Change change) {
        String text = ChangeLine.of(change);
        return "<" + PRIORITY + ">1 " + change.at().truncatedTo(ChronoUnit.MICROS) + " " + node + " dkron - audit - "
                + text.substring(0, Math.min(LONGEST, text.length()));
    }

    @Override
    public List<Long> last() {
        return List.of();
    }
}
