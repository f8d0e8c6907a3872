package io.dkron.core.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Tally;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TallyPagesTest {
    @Test
    void aPageOfFormat4KeepsItsMeaning() {
        Map<Long, Tally> read = new HashMap<>();

        TallyPages.read(
                HexFormat.of()
                        .parseHex("0000000000000007" + "0011" + "00ac02" + "0102" + "0203" + "0504" + "0605" + "1006"
                                + "4801" + "a801"),
                read);

        Tally.Sums sums = read.get(7L).sums();
        assertThat(Stream.of(
                                Tally.Count.FIRED,
                                Tally.Count.SUCCEEDED,
                                Tally.Count.FAILED,
                                Tally.Count.BROKEN,
                                Tally.Count.SUCCESS_MILLIS)
                        .map(sums::get))
                .containsExactly(300L, 2L, 3L, 4L, 5L);
        assertThat(sums.get(MissedFirings.Reason.DOWN)).isEqualTo(6);
        assertThat(sums.quantile(Tally.Times.DURATION, 0.5)).hasValue(1_024);
        assertThat(sums.quantile(Tally.Times.LATENESS, 0.5)).hasValue(16);
    }
}
