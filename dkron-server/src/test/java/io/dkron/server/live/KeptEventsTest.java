package io.dkron.server.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptEventsTest {
    private static final String[] CHARACTERS = {"x", "é", "€", "\uD83D"};
    private static final int[] LENGTHS = {0, 1, 100, KeptEvents.ROOM, KeptEvents.ROOM + 1, 5_000};

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void noEventShowsAnythingOfTheOneWhosePlaceItTook(long seed) {
        Random random = new Random(seed);
        KeptEvents kept = new KeptEvents();
        Deque<LiveEvent> expected = new ArrayDeque<>();
        for (int step = 0; step < 2_000; step++) {
            int choice = random.nextInt(100);
            if (choice == 0) {
                kept.clear();
                expected.clear();
            } else if (choice < 50 && !expected.isEmpty()) {
                assertThat(kept.removeOldest())
                        .isEqualTo(expected.removeFirst().id().n());
            } else {
                LiveEvent event = event(random, step);
                kept.add(event);
                expected.add(event);
            }
            assertThat(kept.from(0).toList()).isEqualTo(expected.stream().toList());
            assertThat(kept.size()).isEqualTo(expected.size());
            assertThat(kept.characters())
                    .isEqualTo(
                            expected.stream().mapToLong(e -> e.data().length()).sum());
        }
    }

    private static LiveEvent event(Random random, int n) {
        LiveEvent.Type[] types = LiveEvent.Type.values();
        return new LiveEvent(
                new EventId(random.nextInt(3), n),
                types[random.nextInt(types.length)],
                random.nextBoolean() ? Optional.of(new JobName("j" + n)) : Optional.empty(),
                CHARACTERS[random.nextInt(CHARACTERS.length)].repeat(LENGTHS[random.nextInt(LENGTHS.length)]));
    }
}
