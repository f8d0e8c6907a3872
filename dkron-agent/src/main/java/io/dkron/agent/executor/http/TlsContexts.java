package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.pem.OutboundTls;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** Caches the last {@link #MAX_SIZE} TLS contexts, so that a run need not parse its PEM files. Safe for many threads. */
final class TlsContexts {
    static final int MAX_SIZE = 8;

    private final Map<CallTls, SSLContext> contexts = new LinkedHashMap<>(16, 0.75f, true);
    private final OutboundTls defaultTls;

    /** @param defaultTls for calls without TLS keys of their own */
    TlsContexts(OutboundTls defaultTls) {
        this.defaultTls = defaultTls;
    }

    /** @throws BadConfigException if a file that it names cannot be used */
    synchronized SSLContext of(CallTls tls) throws BadConfigException {
        SSLContext context = contexts.get(tls);
        if (context == null) {
            context = tls.isDefault() ? defaultContext() : tls.context();
            contexts.put(tls, context);
            if (contexts.size() > MAX_SIZE) {
                contexts.remove(contexts.keySet().iterator().next());
            }
        }
        return context;
    }

    private SSLContext defaultContext() throws BadConfigException {
        try {
            return defaultTls.context();
        } catch (IOException e) {
            throw new BadConfigException("TLS: " + e.getMessage());
        }
    }

    synchronized int size() {
        return contexts.size();
    }
}
