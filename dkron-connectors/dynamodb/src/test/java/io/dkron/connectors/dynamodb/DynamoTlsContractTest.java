package io.dkron.connectors.dynamodb;

import io.dkron.core.store.GuardedServer;
import io.dkron.core.store.StoreRequest;
import io.dkron.core.store.StoreServer;
import io.dkron.core.store.StoreTlsContract;

class DynamoTlsContractTest extends StoreTlsContract {
    /** It checks signatures, which cover the host name. */
    @Override
    protected StoreServer createServer() {
        return MotoServer.guarded(new Signature("test-id", "test-secret"));
    }

    @Override
    protected StoreRequest complete(StoreRequest request) {
        return new GuardedServer.Login("test-id", "test-secret").with(request);
    }
}
