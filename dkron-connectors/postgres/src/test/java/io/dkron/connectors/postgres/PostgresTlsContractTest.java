package io.dkron.connectors.postgres;

import io.dkron.core.store.GuardedServer;
import io.dkron.core.store.StoreRequest;
import io.dkron.core.store.StoreTlsContract;

class PostgresTlsContractTest extends StoreTlsContract {
    /** Accepts the client's request for TLS, which has eight bytes. */
    @Override
    protected Preamble preamble() {
        return client -> {
            client.getInputStream().skipNBytes(8);
            client.getOutputStream().write('S');
        };
    }

    @Override
    protected StoreRequest complete(StoreRequest request) {
        return new GuardedServer.Login("dkron", "").with(request);
    }
}
