package io.dkron.server.service.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadRoomTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @Test
    void whoFindsNoRoomWaitsUntilThereIs() throws Exception {
        ReadRoom room = new ReadRoom(4 << 10, LONG);
        ReadRoom.Part first = room.take(3 << 10);
        CompletableFuture<ReadRoom.Part> second = CompletableFuture.supplyAsync(() -> room.take(2 << 10));
        assertThat(second).isNotDone();
        first.close();
        first.close(); // gives nothing twice
        second.get(20, TimeUnit.SECONDS).close();
        assertThat(room.free()).isEqualTo(4 << 10);
    }

    @Test
    void whoFindsNoneInTimeIsToldWhatToDo() {
        ReadRoom room = new ReadRoom(4 << 10, Duration.ofMillis(10));
        ReadRoom.Part all = room.take(1 << 30); // more than there is: all of it
        assertThatThrownBy(() -> room.take(1))
                .isInstanceOf(BusyException.class)
                .hasMessageContaining("output_size_limit")
                .hasMessageContaining("-Xmx");
        all.close();
        room.take(1).close();
    }

    @Test
    void onlySomeWaitAtATime() {
        ReadRoom room = new ReadRoom(1 << 10, LONG);
        ReadRoom.Part all = room.take(1 << 10);
        for (int i = 0; i < 8; i++) {
            Thread waiting = new Thread(() -> room.take(1 << 10).close());
            waiting.setDaemon(true);
            waiting.start();
        }
        await("a ninth to be refused at once").atMost(LONG).until(() -> room.waiting() == 8);
        assertThatThrownBy(() -> room.take(1)).isInstanceOf(BusyException.class);
        all.close();
        await("the others to have had their turn").atMost(LONG).until(() -> room.free() == 1 << 10);
    }
}
