package io.dkron.connectors.consul;

import io.dkron.core.store.StoreTlsContract;

class ConsulTlsContractTest extends StoreTlsContract {}
