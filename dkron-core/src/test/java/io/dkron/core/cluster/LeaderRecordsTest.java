package io.dkron.core.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.feature.Feature;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.json.Json;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeaderRecordsTest {
    private static final LeaderRecord PLAIN = new LeaderRecord("c", 3, "n", "x", 7, Instant.EPOCH);
    private static final FeatureSet EARLY =
            FeatureSet.parse("secret-callers,holidays-and-windows,grace-periods,node-limits,weekday-before-last-day");

    /** What versions without the field {@code features} do with a record. */
    private static long sequenceForEarlyVersions(LeaderRecord record) {
        return Long.parseLong(
                Json.readObject(LeaderRecords.JSON.write(record)).get("seq").toString());
    }

    @Test
    void p26WithoutFeaturesTheRecordIsThatOfEarlyVersions() {
        assertThat(new String(LeaderRecords.JSON.write(PLAIN), UTF_8))
                .isEqualTo("{\"cluster\":\"c\",\"term\":3,\"node\":\"n\",\"nonce\":\"x\",\"seq\":7,"
                        + "\"beat\":\"1970-01-01T00:00:00Z\"}");
    }

    @Test
    void p26FeaturesThatEarlyVersionsHaveLeaveTheRecordReadable() {
        assertThat(sequenceForEarlyVersions(PLAIN.using(EARLY))).isEqualTo(7);
        assertThat(FeatureSet.of(Stream.of(Feature.values())
                        .filter(Feature::predatesRecord)
                        .toList()))
                .isEqualTo(EARLY);
    }

    @Test
    void p26AnyOtherFeatureMakesItUnreadableForThem() {
        assertThatThrownBy(() -> sequenceForEarlyVersions(PLAIN.using(FeatureSet.parse("time-travel"))))
                .isInstanceOf(NumberFormatException.class)
                .hasMessageContaining("upgrade");
    }

    @Test
    void p26BothFormsAreReadBack() {
        for (LeaderRecord record :
                new LeaderRecord[] {PLAIN, PLAIN.using(EARLY), PLAIN.using(FeatureSet.parse("time-travel"))}) {
            assertThat(LeaderRecords.JSON.read(LeaderRecords.JSON.write(record)))
                    .isEqualTo(record);
        }
    }

    @Test
    void p26FeaturesOutliveCommitsTakeoversAndRecoveries() {
        assertThat(PLAIN.using(EARLY)
                        .next(Instant.EPOCH)
                        .succeeded("m", "y", Instant.EPOCH)
                        .in("d")
                        .features())
                .isEqualTo(EARLY);
    }
}
