package io.dkron.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncMarkerTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path folder;

    private Instant now = Instant.parse("2027-03-01T00:00:00Z");
    private long nanos;

    private SyncMarker start() {
        return new SyncMarker(folder, () -> now, () -> nanos);
    }

    private void pass(Duration time) {
        now = now.plus(time);
        nanos += time.toNanos();
    }

    @Test
    void theAgeCountsFromTheLastSyncAlsoAcrossRestarts() {
        SyncMarker marker = start();
        marker.inSync();
        pass(HOUR);
        marker.inSync();
        pass(HOUR);
        marker.outOfSync();
        assertThat(marker.age()).isEqualTo(HOUR);

        pass(HOUR);
        start().outOfSync();

        assertThat(start().age()).isEqualTo(HOUR.multipliedBy(2));
    }

    @Test
    void dataOfAnEarlierVersionAgeFromTheirFirstStart() {
        start().outOfSync();
        pass(HOUR);

        assertThat(start().age()).isEqualTo(HOUR);
    }

    @Test
    void theCopyOfTheOnlyServerDoesNotAgeWhileItIsDown() {
        start().inSync();
        start().soleMember();
        pass(HOUR);

        assertThat(start().age()).isZero();
    }

    @Test
    void settingTheClockDoesNotChangeTheAgeOfARunningServer() {
        SyncMarker marker = start();
        marker.inSync();

        now = now.plus(HOUR);
        assertThat(marker.age()).isZero();
        now = now.minus(HOUR.multipliedBy(2));
        assertThat(start().age()).as("never negative").isZero();
    }
}
