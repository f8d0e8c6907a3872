package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.type.BasicDataType;

/** A data type of MVStore whose values begin with their length. Checks the length before memory is allocated. */
final class CheckedType<T> extends ReadOnlyType<T> {
    private final BasicDataType<T> type;

    CheckedType(BasicDataType<T> type) {
        this.type = type;
    }

    @Override
    public int compare(T a, T b) {
        return type.compare(a, b);
    }

    @Override
    public int getMemory(T value) {
        return type.getMemory(value);
    }

    @Override
    public T read(ByteBuffer buff) {
        LengthChecks.checkedLength(DataUtils.readVarInt(buff.duplicate()), buff);
        return type.read(buff);
    }

    @Override
    public T[] createStorage(int size) {
        return type.createStorage(LengthChecks.entries(size));
    }
}
