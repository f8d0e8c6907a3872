package io.dkron.core.job;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The packed form of a job's last groups. Each group is five zigzag varints: its number less that of the
 * one before; the second and the nanosecond of its start, less those of its number; its status; and the nanoseconds it took.
 * Differences may wrap around, which reading undoes.
 */
final class RecentGroupsPacker {
    private static final long NANOS = 1_000_000_000;
    private static final int USUAL_BYTES = 20;

    /** Their order is stored. */
    private static final List<JobStatus> STATUSES = List.of(
            JobStatus.NONE,
            JobStatus.RUNNING,
            JobStatus.SUCCESS,
            JobStatus.FAILED,
            JobStatus.PARTIALLY_FAILED,
            JobStatus.CANCELLED);

    private RecentGroupsPacker() {}

    static byte[] pack(List<RecentGroup> groups) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(USUAL_BYTES * groups.size());
        long before = 0;
        for (RecentGroup each : groups) {
            write(out, each.group() - before);
            write(out, each.at().getEpochSecond() - Math.floorDiv(each.group(), NANOS));
            write(out, each.at().getNano() - Math.floorMod(each.group(), NANOS));
            write(out, STATUSES.indexOf(each.status()));
            write(out, each.took().toNanos());
            before = each.group();
        }
        return out.toByteArray();
    }

    private static void write(ByteArrayOutputStream out, long number) {
        long rest = (number << 1) ^ (number >> (Long.SIZE - 1));
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.write((int) (rest & 0x7F) | 0x80);
        }
        out.write((int) rest);
    }

    /** @throws IllegalArgumentException if the bytes are damaged */
    static List<RecentGroup> unpack(byte[] packed) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        List<RecentGroup> groups = new ArrayList<>();
        long group = 0;
        try {
            while (in.hasRemaining()) {
                group += read(in);
                long second = Math.floorDiv(group, NANOS) + read(in);
                Instant at = Instant.ofEpochSecond(second, Math.floorMod(group, NANOS) + read(in));
                JobStatus status = status(read(in));
                groups.add(new RecentGroup(group, at, status, Duration.ofNanos(read(in))));
            }
        } catch (BufferUnderflowException | DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("damaged groups", e);
        }
        return groups;
    }

    /** One of a later version counts as failed, as in JSON. */
    private static JobStatus status(long code) {
        return code >= 0 && code < STATUSES.size() ? STATUSES.get((int) code) : JobStatus.FAILED;
    }

    private static long read(ByteBuffer in) {
        long zigzag = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            zigzag |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
        throw new IllegalArgumentException("a number is too long");
    }
}
