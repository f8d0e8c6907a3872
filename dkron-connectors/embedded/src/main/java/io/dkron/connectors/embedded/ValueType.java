package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import org.h2.mvstore.DataUtils;

/** Values: version, length, bytes. A checksum follows each page's values. */
final class ValueType extends ReadOnlyType<StoredValue> {
    static final ValueType INSTANCE = new ValueType();

    @Override
    public int getMemory(StoredValue value) {
        return 64 + value.bytes().length;
    }

    @Override
    public StoredValue read(ByteBuffer buff) {
        long version = DataUtils.readVarLong(buff);
        byte[] bytes = new byte[LengthChecks.checkedLength(DataUtils.readVarInt(buff), buff)];
        buff.get(bytes);
        return new StoredValue(version, bytes);
    }

    @Override
    public void read(ByteBuffer buff, Object storage, int len) {
        int start = buff.position();
        LengthChecks.guarded(() -> super.read(buff, storage, len));
        LengthChecks.guarded(() -> PageChecksum.check(buff, start));
        // The values end their page. After a power failure, those of an older page can stand behind a new head, with
        // their own right checksum. In a commit without a checksum of its own, only their length gives them away.
        if (buff.hasRemaining()) {
            throw PageChecksum.corrupt(null);
        }
    }

    @Override
    public StoredValue[] createStorage(int size) {
        return new StoredValue[LengthChecks.entries(size)];
    }
}
