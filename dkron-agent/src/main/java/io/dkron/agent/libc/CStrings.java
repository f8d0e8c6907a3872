package io.dkron.agent.libc;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/** Strings of bytes, each ended by NUL, such as the arguments or the environment of a process. Immutable. */
public final class CStrings {
    private final byte[] bytes;

    private CStrings(byte[] bytes) {
        this.bytes = bytes;
    }

    /** In UTF-8. The texts must not contain NUL. */
    public static CStrings of(List<String> texts) {
        return ofBytes(texts.stream().map(text -> text.getBytes(UTF_8)).toList());
    }

    /** The strings must not contain NUL. */
    public static CStrings ofBytes(Collection<byte[]> strings) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] string : strings) {
            all.writeBytes(string);
            all.write(0);
        }
        return new CStrings(all.toByteArray());
    }

    public static CStrings read(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return new CStrings(bytes);
    }

    public void write(DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public List<String> texts() {
        List<String> texts = new ArrayList<>();
        int start = 0;
        for (int end : ends()) {
            texts.add(new String(bytes, start, end - start, UTF_8));
            start = end + 1;
        }
        return texts;
    }

    /** Returns the address of an array of pointers to them, which ends with a null pointer. */
    long toNative(Arena arena) {
        long first = arena.allocateFrom(JAVA_BYTE, bytes).address();
        int[] ends = ends();
        long[] pointers = new long[ends.length + 1];
        for (int i = 0; i < ends.length; i++) {
            pointers[i] = i == 0 ? first : first + ends[i - 1] + 1;
        }
        return arena.allocateFrom(JAVA_LONG, pointers).address();
    }

    private int[] ends() {
        int[] ends = new int[64];
        int count = 0;
        for (int at = 0; at < bytes.length; at++) {
            if (bytes[at] == 0) {
                ends = count < ends.length ? ends : Arrays.copyOf(ends, 2 * count);
                ends[count++] = at;
            }
        }
        return Arrays.copyOf(ends, count);
    }
}
