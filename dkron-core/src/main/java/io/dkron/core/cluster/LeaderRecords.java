package io.dkron.core.cluster;

import io.dkron.core.feature.Feature;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.store.Codec;
import io.dkron.core.store.StoreException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The stored form of the leader record.
 *
 * <p>Early versions ignore the field {@code features}, but take over no record that they cannot read. So once the
 * cluster uses a feature that they lack, the number of the commit moves to {@code sequence}, and {@code seq} holds a
 * text, which these versions quote in their error (protocol P26).
 */
public final class LeaderRecords {
    private static final String UPGRADE_NOTICE = "this server is too old for the features in use; upgrade it";
    private static final FeatureSet EARLY_FEATURES = FeatureSet.of(
            Arrays.stream(Feature.values()).filter(Feature::predatesRecord).toList());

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
            return Json.render(json -> {
                json.startObject()
                        .text("cluster", record.clusterId())
                        .number("term", record.term())
                        .text("node", record.node())
                        .text("nonce", record.nonce());
                if (EARLY_FEATURES.containsAll(record.features())) {
                    json.number("seq", record.sequence());
                } else {
                    json.text("seq", UPGRADE_NOTICE).number("sequence", record.sequence());
                }
                json.text("beat", record.beat().toString());
                if (!record.features().isEmpty()) {
                    json.text("features", record.features().text());
                }
                json.endObject();
            });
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
                        fields.containsKey("features") ? FeatureSet.parse(text(fields, "features")) : FeatureSet.NONE);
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
