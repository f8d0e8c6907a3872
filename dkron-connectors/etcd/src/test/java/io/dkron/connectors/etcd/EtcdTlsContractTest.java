package io.dkron.connectors.etcd;

import io.dkron.core.store.StoreTlsContract;

class EtcdTlsContractTest extends StoreTlsContract {}
