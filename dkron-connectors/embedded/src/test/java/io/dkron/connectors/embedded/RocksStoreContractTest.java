package io.dkron.connectors.embedded;

class RocksStoreContractTest extends EmbeddedStoreContractTest {
    @Override
    EngineType engine() {
        return EngineType.ROCKSDB;
    }
}
