package io.dkron.agent.journal;

import io.dkron.core.cluster.Fence;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/** The journal's records as bytes: a kind, then its values. The numbers of kinds are on disks and never change. */
final class JournalRecords {
    private static final byte OPENED = 1;
    private static final byte FENCE = 2;
    private static final byte ACCEPTED = 3;
    private static final byte RESULT = 4;
    private static final byte OVER = 5;
    private static final byte NUMBER = 6;
    /** As ACCEPTED and RESULT, of runs whose output is kept: the limits follow the order. */
    private static final byte ACCEPTED_KEEPING = 7;

    private static final byte RESULT_KEEPING = 8;

    /** Takes what a record says. */
    interface Visitor {
        /** The journal was opened and got this id. */
        void opened(String id);

        void fence(Fence fence);

        /** The last number that was given to a run. */
        void number(long last);

        void accepted(AcceptedRun run);

        /** A run ended; {@link #report} reads its result from the same record. */
        void ended(AcceptedRun run);

        /** @param key of a run whose result was acknowledged with this record; empty for one that was gone before */
        void over(Tombstones.Print print, Instant at, Optional<RunKey> key);

        /** A later version wrote it. */
        void unknown(byte kind);
    }

    /** Writes a record's values. */
    private interface Body {
        void write(DataOutputStream out) throws IOException;
    }

    private JournalRecords() {}

    static byte[] opened(String id) {
        return record(OPENED, out -> ValueCodec.text(out, id));
    }

    static byte[] fence(Fence fence) {
        return record(FENCE, out -> ValueCodec.write(out, fence));
    }

    static byte[] number(long last) {
        return record(NUMBER, out -> out.writeLong(last));
    }

    /** The deadline is repeated before the variables and before the payload, and a reader takes the last one. */
    static byte[] accepted(AcceptedRun run) {
        RunOrder order = run.order();
        return record(keeps(run) ? ACCEPTED_KEEPING : ACCEPTED, out -> {
            write(out, run);
            if (!order.variables().equals(RunVariables.NONE)) {
                ValueCodec.write(out, order.deadline());
                ValueCodec.write(out, order.variables());
            }
            if (order.variables().isTask()) {
                ValueCodec.write(out, order.deadline());
                ValueCodec.text(out, order.variables().payload());
            }
        });
    }

    private static AcceptedRun withVariables(AcceptedRun run, DataInputStream in) throws IOException {
        RunOrder order = run.order();
        if (in.available() > 0) {
            order = order.until(ValueCodec.instant(in)).with(ValueCodec.variables(in));
        }
        if (in.available() > 0) {
            order = order.until(ValueCodec.instant(in)).with(order.variables().withPayload(ValueCodec.text(in)));
        }
        return with(run, order);
    }

    private static AcceptedRun with(AcceptedRun run, RunOrder order) {
        return new AcceptedRun(run.number(), order, run.at());
    }

    static byte[] ended(AcceptedRun run, RunReport report) {
        return record(keeps(run) ? RESULT_KEEPING : RESULT, out -> {
            write(out, run);
            ValueCodec.write(out, report);
        });
    }

    static byte[] over(Tombstones.Print print, long atMillis, Optional<RunKey> key) {
        return record(OVER, out -> {
            out.writeLong(print.high());
            out.writeLong(print.low());
            out.writeLong(atMillis);
            out.writeBoolean(key.isPresent());
            if (key.isPresent()) {
                ValueCodec.write(out, key.get());
            }
        });
    }

    private static boolean keeps(AcceptedRun run) {
        return run.order().keep().isPresent();
    }

    private static void write(DataOutputStream out, AcceptedRun run) throws IOException {
        ValueCodec.write(out, run);
        if (keeps(run)) {
            ValueCodec.write(out, run.order().keep().orElseThrow());
        }
    }

    private static byte[] record(byte kind, Body body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(kind == OVER ? 192 : 768);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(kind);
            body.write(out);
        } catch (IOException e) {
            throw new IllegalStateException(e); // an array takes any byte
        }
        return bytes.toByteArray();
    }

    /** @throws IOException when the values do not fit the record's kind */
    static void read(ByteBuffer record, Visitor visitor) throws IOException {
        byte kind = record.get(0);
        DataInputStream in = values(record);
        switch (kind) {
            case OPENED -> visitor.opened(ValueCodec.text(in));
            case FENCE -> visitor.fence(ValueCodec.fence(in));
            case NUMBER -> visitor.number(in.readLong());
            case ACCEPTED, ACCEPTED_KEEPING -> visitor.accepted(withVariables(run(kind, in), in));
            case RESULT, RESULT_KEEPING -> visitor.ended(run(kind, in));
            case OVER -> {
                Tombstones.Print print = new Tombstones.Print(in.readLong(), in.readLong());
                Instant at = Instant.ofEpochMilli(in.readLong());
                visitor.over(print, at, in.readBoolean() ? Optional.of(ValueCodec.key(in)) : Optional.empty());
            }
            default -> visitor.unknown(kind);
        }
    }

    /** The result in a record of a run that ended. */
    static RunReport report(ByteBuffer record) throws IOException {
        DataInputStream in = values(record);
        run(record.get(0), in);
        return ValueCodec.report(in);
    }

    private static DataInputStream values(ByteBuffer record) {
        return new DataInputStream(new ByteArrayInputStream(record.array(), 1, record.limit() - 1));
    }

    private static AcceptedRun run(byte kind, DataInputStream in) throws IOException {
        AcceptedRun run = ValueCodec.accepted(in);
        return kind == ACCEPTED_KEEPING || kind == RESULT_KEEPING ? ValueCodec.keeping(run, in) : run;
    }
}
