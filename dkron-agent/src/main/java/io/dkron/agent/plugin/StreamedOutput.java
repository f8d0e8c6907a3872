package io.dkron.agent.plugin;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;

/** Prints what a plug-in streams, and of its final answer only what is new. Safe for many threads. */
final class StreamedOutput {
    private static final int COMPARED = 1_024;

    private final Consumer<byte[]> print;
    private ByteString end = ByteString.EMPTY;
    private long size;

    StreamedOutput(Consumer<byte[]> print) {
        this.print = print;
    }

    synchronized void part(ByteString part) {
        print.accept(part.toByteArray());
        size += part.size();
        ByteString both = end.concat(part);
        end = ByteString.copyFrom(
                both.substring(Math.max(0, both.size() - COMPARED)).toByteArray());
    }

    /** @param whole usually all parts and some more, or the end of many parts */
    synchronized void answer(ByteString whole) {
        if (whole.size() >= size && whole.substring(0, (int) size).endsWith(end)) {
            print.accept(whole.substring((int) size).toByteArray());
        } else if (whole.size() >= size || !whole.endsWith(end)) {
            print.accept(whole.toByteArray());
        }
    }
}
