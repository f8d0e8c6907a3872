package io.dkron.raft.jgroups;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.stack.Protocol;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
    private final Address self = UUID.randomUUID();
    private final Address other = UUID.randomUUID();
    private final Recorder recorder = new Recorder();

    /** Stands in for the transport and the listener. */
    private static final class Recorder extends Protocol implements Heartbeat.Listener {
        final List<Address> receivers = new CopyOnWriteArrayList<>();
        volatile Thread sender;

        @Override
        public Object down(Event event) {
            return null;
        }

        @Override
        public Object down(Message message) {
            sender = Thread.currentThread();
            receivers.add(message.getDest());
            return null;
        }

        @Override
        public void heard(Address from, ServerStatus status) {}

        @Override
        public void turn() {}
    }

    @Test
    void theThreadWaitsWithoutATimerUntilTheViewHasAnotherMember() throws Exception {
        Heartbeat heartbeat = new Heartbeat(Duration.ofHours(1), () -> ServerStatus.NONE, recorder);
        heartbeat.setAddress(self);
        heartbeat.setDownProtocol(recorder);
        heartbeat.start();
        try {
            heartbeat.down(new Event(Event.VIEW_CHANGE, View.create(self, 1, self, other)));
            await("a heartbeat").atMost(30, SECONDS).until(() -> recorder.sender != null);

            heartbeat.down(new Event(Event.VIEW_CHANGE, View.create(self, 2, self)));
            await("no timer").atMost(30, SECONDS).until(() -> recorder.sender.getState() == Thread.State.WAITING);
            recorder.receivers.clear();

            heartbeat.down(new Event(Event.VIEW_CHANGE, View.create(self, 3, self, other)));
            await("heartbeats again").atMost(30, SECONDS).until(() -> !recorder.receivers.isEmpty());
            assertThat(recorder.receivers).containsOnly(other);
        } finally {
            heartbeat.stop();
        }
    }
}
