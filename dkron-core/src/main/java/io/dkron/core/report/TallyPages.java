package io.dkron.core.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.Job;
import io.dkron.core.job.Tally;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The stored form of one day: pages of about 16 KiB, among which jobs are spread by a hash of their uid. Each job takes
 * eight bytes for that, two for a length, and its tally. Stateless.
 */
public final class TallyPages {
    private static final int PAGE = 16 << 10;
    private static final int HEAD = Long.BYTES + Short.BYTES;

    private TallyPages() {}

    /** FNV-1a. */
    static long id(Job job) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : job.state().uid().getBytes(UTF_8)) {
            hash = (hash ^ (each & 0xFF)) * 0x100000001b3L;
        }
        return hash;
    }

    static int page(long id, int pages) {
        return Math.floorMod(Long.hashCode(id), pages);
    }

    public static List<byte[]> write(Collection<Job> jobs) {
        return write(jobs, job -> job.state().tally());
    }

    /** @param part what to store of a job's tally */
    static List<byte[]> write(Collection<Job> jobs, Function<Job, Tally> part) {
        List<byte[]> tallies = jobs.stream().map(job -> part.apply(job).bytes()).toList();
        long size = tallies.stream().mapToLong(tally -> HEAD + tally.length).sum();
        List<ByteArrayOutputStream> pages = Stream.generate(ByteArrayOutputStream::new)
                .limit(size / PAGE + 1)
                .toList();
        Iterator<byte[]> next = tallies.iterator();
        for (Job job : jobs) {
            long id = id(job);
            byte[] tally = next.next();
            pages.get(page(id, pages.size()))
                    .writeBytes(ByteBuffer.allocate(HEAD + tally.length)
                            .putLong(id)
                            .putShort((short) tally.length)
                            .put(tally)
                            .array());
        }
        return pages.stream().map(ByteArrayOutputStream::toByteArray).toList();
    }

    /**
     * Returns the page if it can be read.
     *
     * @throws IllegalArgumentException if it is truncated
     */
    public static byte[] checked(byte[] page) {
        try {
            forEach(page, (id, tally) -> {});
            return page;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the page is truncated", e);
        }
    }

    /** @throws BufferUnderflowException if the page is cut */
    static void read(byte[] page, Map<Long, Tally> into) {
        forEach(page, into::put);
    }

    /** @throws BufferUnderflowException if the page is cut */
    static void forEach(byte[] page, BiConsumer<Long, Tally> action) {
        for (ByteBuffer in = ByteBuffer.wrap(page); in.hasRemaining(); ) {
            long id = in.getLong();
            byte[] tally = new byte[in.getChar()];
            in.get(tally);
            action.accept(id, Tally.of(tally));
        }
    }
}
