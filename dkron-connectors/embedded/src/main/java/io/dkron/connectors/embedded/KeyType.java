package io.dkron.connectors.embedded;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.h2.mvstore.DataUtils;

/**
 * Keys: text in UTF-8, ordered by its bytes, which is the order of code points. A checksum follows each page's keys.
 */
final class KeyType extends ReadOnlyType<byte[]> {
    static final KeyType INSTANCE = new KeyType();

    static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] key) {
        return new String(key, StandardCharsets.UTF_8);
    }

    static int compareKeys(String a, String b) {
        return INSTANCE.compare(bytes(a), bytes(b));
    }

    @Override
    public int compare(byte[] a, byte[] b) {
        return Arrays.compareUnsigned(a, b);
    }

    @Override
    public int getMemory(byte[] key) {
        return 56 + key.length;
    }

    @Override
    public byte[] read(ByteBuffer buff) {
        byte[] bytes = new byte[LengthChecks.checkedLength(DataUtils.readVarInt(buff), buff)];
        buff.get(bytes);
        return bytes;
    }

    @Override
    public void read(ByteBuffer buff, Object storage, int len) {
        int start = buff.position();
        LengthChecks.guarded(() -> super.read(buff, storage, len));
        LengthChecks.guarded(() -> PageChecksum.check(buff, start));
    }

    @Override
    public byte[][] createStorage(int size) {
        return new byte[LengthChecks.entries(size)][];
    }
}
