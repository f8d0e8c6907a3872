package io.dkron.connectors.zookeeper;

import io.dkron.core.store.StoreTlsContract;

class ZooKeeperTlsContractTest extends StoreTlsContract {}
