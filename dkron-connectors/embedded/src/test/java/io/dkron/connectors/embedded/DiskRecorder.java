package io.dkron.connectors.embedded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Notes what an {@link MvStoreWriter} does to its file, and tells what a disk may hold of that after a kill or a loss of power. */
final class DiskRecorder {
    private static final int PAGE = 4096;

    private final List<Event> events = new ArrayList<>();

    private sealed interface Event {}

    private record Written(long at, byte[] bytes) implements Event {}

    private record Cut(long size) implements Event {}

    private record Forced() implements Event {}

    private record Acknowledged(long index) implements Event {}

    /** What lies on the disk, and what its owner had been told to be there. */
    record Disk(byte[] content, long acknowledged) {}

    void wrote(long at, byte[] bytes) {
        events.add(new Written(at, bytes));
    }

    void cut(long size) {
        events.add(new Cut(size));
    }

    void forced() {
        events.add(new Forced());
    }

    void acknowledged(long index) {
        events.add(new Acknowledged(index));
    }

    int moments() {
        return events.size();
    }

    /** After a kill: everything that was written. */
    Disk killedAt(int moment) {
        return rest(moment, moment, new Random(0));
    }

    /** After a loss of power: what was forced, and of the rest any pages, each as it was at any time since. */
    Disk powerLostAt(int moment, Random random) {
        int forced = moment;
        while (forced > 0 && !(events.get(forced - 1) instanceof Forced)) {
            forced--;
        }
        return rest(forced, moment, random);
    }

    private Disk rest(int sure, int moment, Random random) {
        byte[] content = new byte[0]; // zeros from the length on
        int length = 0;
        long acknowledged = 0;
        for (int i = 0; i < moment; i++) {
            Event event = events.get(i);
            if (event instanceof Written written) {
                content = written(content, written, i < sure ? null : random);
                length = Math.max(length, (int) written.at + written.bytes.length);
            } else if (event instanceof Cut cut && (i < sure || random.nextBoolean())) {
                length = (int) cut.size;
                content = Arrays.copyOf(content, length);
            } else if (event instanceof Acknowledged a) {
                acknowledged = a.index;
            }
        }
        return new Disk(Arrays.copyOf(content, length), acknowledged);
    }

    private static byte[] written(byte[] before, Written written, Random loses) {
        int end = (int) written.at + written.bytes.length;
        byte[] content = end > before.length ? Arrays.copyOf(before, 2 * end) : before; // room for the next ones
        for (int from = (int) written.at; from < end; from = (from / PAGE + 1) * PAGE) {
            int to = Math.min(end, (from / PAGE + 1) * PAGE);
            if (loses == null || loses.nextInt(4) > 0) {
                System.arraycopy(written.bytes, from - (int) written.at, content, from, to - from);
            }
        }
        return content;
    }
}
