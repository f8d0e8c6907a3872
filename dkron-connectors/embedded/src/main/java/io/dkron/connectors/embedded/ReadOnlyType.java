package io.dkron.connectors.embedded;

import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;

/** A data type of an MVStore file, which is never written. */
abstract class ReadOnlyType<T> extends BasicDataType<T> {
    @Override
    public final void write(WriteBuffer buff, T value) {
        throw new UnsupportedOperationException("an MVStore file is only read");
    }

    @Override
    public final boolean isMemoryEstimationAllowed() {
        return false;
    }
}
