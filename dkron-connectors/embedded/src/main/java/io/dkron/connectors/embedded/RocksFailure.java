package io.dkron.connectors.embedded;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** An error that RocksDB has reported. */
final class RocksFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isOfDisk;

    RocksFailure(RocksDBException cause) {
        super(cause.getMessage(), cause);
        Status status = cause.getStatus();
        isOfDisk = status != null
                && status.getCode() == Status.Code.IOError
                && !String.valueOf(status.getState()).contains("No such file");
    }

    /** Whether the disk failed or is full. Otherwise the data are damaged. */
    boolean isOfDisk() {
        return isOfDisk;
    }
}
