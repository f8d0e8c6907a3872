package io.dkron.core.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderRecordsTest {
    private static final LeaderRecord RECORD = new LeaderRecord("c", 3, "n", "x", 7, Instant.EPOCH);
    private static final String COMMON =
            "{'cluster':'c','term':3,'node':'n','nonce':'x',%s,'beat':'1970-01-01T00:00:00Z'%s}";

    private static byte[] stored(String sequence, String features) {
        return COMMON.formatted(sequence, features).replace('\'', '"').getBytes(UTF_8);
    }

    /** Release 1.0.0 stops at the unknown feature, and the first previews at the missing field {@code seq}. */
    @Test
    void p26TheRecordKeepsEarlierReleasesFromLeading() {
        assertThat(LeaderRecords.JSON.write(RECORD)).isEqualTo(stored("'sequence':7", ",'features':'format-6'"));
    }

    @Test
    void p26TheRecordsOfEarlierReleasesAreFormat5() {
        assertThat(LeaderRecords.JSON.read(stored("'seq':7", ""))).isEqualTo(RECORD.with(new StoreFormat(5, 5, "")));
        assertThat(LeaderRecords.JSON.read(stored("'seq':'upgrade it','sequence':7", ",'features':'queues,tasks'")))
                .isEqualTo(RECORD.with(new StoreFormat(5, 5, "queues,tasks")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"format-6;6;6", "format-6,from-5;6;5", "format-12,from-6;12;6", "tasks;5;5"})
    void p26TheFormatOutlivesCommitsTakeoversAndRecoveries(String text, int version, int data) {
        LeaderRecord later = RECORD.with(StoreFormat.parse(text))
                .next(Instant.EPOCH)
                .succeeded("m", "y", Instant.EPOCH)
                .in("d");

        assertThat(LeaderRecords.JSON.read(LeaderRecords.JSON.write(later)).format())
                .isEqualTo(new StoreFormat(version, data, text));
    }

    @Test
    void p26AServerAnnouncesAllThatRelease1Knows() {
        assertThat(StoreFormat.FEATURES_OF_1_0).hasSize(31).doesNotHaveDuplicates();
        assertThat(StoreFormat.parse(StoreFormat.ANNOUNCEMENT).version()).isEqualTo(StoreFormat.VERSION);
    }
}
