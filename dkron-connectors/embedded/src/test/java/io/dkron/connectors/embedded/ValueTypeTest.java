package io.dkron.connectors.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.WriteBuffer;
import org.junit.jupiter.api.Test;

/** The values of a page whose place in the file held an older page of the same keys. */
class ValueTypeTest {
    private static final StoredValue UNCHANGED = new StoredValue(7, new byte[100]);

    private static ByteBuffer written(StoredValue... values) {
        WriteBuffer buffer = new WriteBuffer(1000);
        MvStoreWriter.VALUES.write(buffer, values, values.length);
        ByteBuffer bytes = buffer.getBuffer().flip();
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    private static StoredValue[] read(ByteBuffer page) {
        StoredValue[] values = new StoredValue[2];
        ValueType.INSTANCE.read(page, values, values.length);
        return values;
    }

    @Test
    void P9theShorterValuesOfAnOlderPageAreRefusedThoughTheirChecksumIsRight() {
        ByteBuffer older = written(UNCHANGED, new StoredValue(8, new byte[30]));
        ByteBuffer page = written(UNCHANGED, new StoredValue(9, new byte[31]));
        assertThat(read(page.duplicate())).extracting(StoredValue::version).containsExactly(7L, 9L);

        int lostFrom = 50; // within the value that both have
        page.put(lostFrom, older, lostFrom, older.limit() - lostFrom);

        assertThatThrownBy(() -> read(page)).isInstanceOf(MVStoreException.class);
    }
}
