package io.dkron.connectors.redis;

import io.dkron.core.store.StoreTlsContract;

class RedisTlsContractTest extends StoreTlsContract {}
