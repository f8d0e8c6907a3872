package io.dkron.core.cluster;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.store.Codec;
import io.dkron.core.store.StoreException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** The stored form of the leader record. Releases before 1.0.0 that ignore the format cannot read it, since it has no {@code seq}. */
public final class LeaderRecords {
    /** Several listeners read the record of each commit, so the last one is kept. */
    private record Decoded(byte[] bytes, LeaderRecord record) {}

    /** Pure, safe for use by many threads. Ignores unknown fields, so that later versions can add some. */
    public static final Codec<LeaderRecord> JSON = new Codec<>() {
        private volatile Optional<Decoded> last = Optional.empty();

        @Override
        public LeaderRecord read(byte[] bytes) {
            Optional<Decoded> known = last;
            if (known.isPresent() && Arrays.equals(known.get().bytes(), bytes)) {
                return known.get().record();
            }
            LeaderRecord record = decode(bytes);
            last = Optional.of(new Decoded(bytes.clone(), record));
            return record;
        }

        @Override
        public byte[] write(LeaderRecord record) {
            return Json.render(json -> json.startObject()
                    .text("cluster", record.clusterId())
                    .number("term", record.term())
                    .text("node", record.node())
                    .text("nonce", record.nonce())
                    .number("sequence", record.sequence())
                    .text("beat", record.beat().toString())
                    .text("features", record.format().text())
                    .endObject());
        }

        private LeaderRecord decode(byte[] bytes) {
            try {
                Map<String, Object> fields = Json.readObject(bytes);
                return new LeaderRecord(
                        text(fields, "cluster"),
                        Long.parseLong(text(fields, "term")),
                        text(fields, "node"),
                        text(fields, "nonce"),
                        Long.parseLong(text(fields, fields.containsKey("sequence") ? "sequence" : "seq")),
                        Instant.parse(text(fields, "beat")),
                        StoreFormat.parse(fields.containsKey("features") ? text(fields, "features") : ""));
            } catch (InvalidInputException | IllegalArgumentException | DateTimeException e) {
                throw new StoreException("not a leader record: " + e.getMessage(), e);
            }
        }
    };

    private LeaderRecords() {}

    private static String text(Map<String, Object> fields, String name) {
        Object value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("field " + name + " is missing");
        }
        return value.toString();
    }
}
