package io.dkron.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.core.access.Caller;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Receipt;
import io.dkron.core.engine.Request;
import io.dkron.server.service.route.Deadlines;
import io.dkron.server.service.route.StallWatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A request's time on its way to the leader. */
class TimeLeftTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final ForwardRequest PAUSE =
            RequestMessages.of(new Event.Pause(NOW, Request.system("r", true), true));

    private final AtomicLong nanos = new AtomicLong();
    private final StallWatch stalls = new StallWatch(nanos::get);
    private final Deadlines leader = new Deadlines(stalls, () -> NOW, () -> 0);

    @Test
    void theTimeThatIsLeftCountsFromTheArrival() {
        ForwardRequest sent = new TimeLeft(Duration.ofMillis(700), Optional.empty()).with(PAUSE);
        assertThat(TimeLeft.read(sent, leader)).isEqualTo(Request.system("r", true, NOW.plusMillis(700)));
    }

    @Test
    void aDateSeesHowLongItWasOnItsWay() {
        TimeLeft left = new TimeLeft(Duration.ofMillis(700), Optional.of(NOW.minusSeconds(3)));
        assertThat(TimeLeft.read(left.with(PAUSE), leader)).isEqualTo(Request.system("r", true, NOW.minusSeconds(3)));
        TimeLeft ahead = new TimeLeft(Duration.ofMillis(700), Optional.of(NOW.plusSeconds(3)));
        assertThat(TimeLeft.read(ahead.with(PAUSE), leader)).isEqualTo(Request.system("r", true, NOW.plusMillis(700)));
    }

    @Test
    void aLeaderThatStoodStillKnowsTheAgeOnlyByADate() {
        nanos.addAndGet(Duration.ofSeconds(5).toNanos());
        ForwardRequest undated = new TimeLeft(Duration.ofSeconds(1), Optional.empty()).with(PAUSE);
        assertThat(TimeLeft.read(undated, leader).isLate(NOW)).isTrue();
        assertThat(TimeLeft.read(PAUSE, leader).isLate(NOW)).isTrue();
        ForwardRequest dated = new TimeLeft(Duration.ofSeconds(1), Optional.of(NOW.plusSeconds(1))).with(PAUSE);
        assertThat(TimeLeft.read(dated, leader)).isEqualTo(Request.system("r", true, NOW.plusSeconds(1)));
    }

    @Test
    void aServerThatSendsNoTimeGetsTheUsual() {
        assertThat(TimeLeft.read(PAUSE, leader))
                .isEqualTo(Request.system("r", true, NOW.plus(Deadlines.DECIDED_WITHIN)));
    }

    @Test
    void whatIsTooLateIsOfAKindThatServersOfBeforeDoNotKnow() {
        ForwardRequest sent = new TimeLeft(Duration.ZERO, Optional.empty()).with(PAUSE);
        assertThat(sent.getKindCase()).isEqualTo(ForwardRequest.KindCase.PAST);
        Request request = TimeLeft.read(sent, leader);
        assertThat(request.until()).isBefore(NOW);
        assertThat(RequestMessages.event(sent, request).apply(NOW)).isEqualTo(new Event.Pause(NOW, request, true));
    }

    @Test
    void p16ALateRequestKeepsItsReceiptWhileItsSenderWaits() {
        Receipt receipt = new Receipt(NOW.minusSeconds(6), 42);
        TimeLeft late = new TimeLeft(Duration.ofSeconds(-4), Optional.of(NOW.minusSeconds(4)));
        ForwardRequest sent = late.with(PAUSE, receipt, Duration.ofSeconds(4));
        assertThat(sent.getKindCase()).as("what earlier versions refuse").isEqualTo(ForwardRequest.KindCase.PAST);
        Request request = TimeLeft.read(sent, leader);
        assertThat(request.isLate(NOW)).isTrue();
        assertThat(request.receipt()).contains(new Receipt(NOW, 42));

        Deadlines afterwards = new Deadlines(stalls, () -> NOW.plusSeconds(5), () -> 0);
        assertThat(TimeLeft.read(sent, afterwards).receipt()).isEmpty();
    }

    @Test
    void p16ADateFromBeforeAClockStepDoesNotHideAStall() {
        nanos.addAndGet(Duration.ofSeconds(5).toNanos());
        TimeLeft left = new TimeLeft(Duration.ofSeconds(1), Optional.of(NOW.plusSeconds(7200)));
        assertThat(TimeLeft.read(left.with(PAUSE), leader).isLate(NOW)).isTrue();
    }

    @Test
    void aShortKeyStaysShortForALimitedCallerAndWhenItIsLate() {
        Request brief = Request.system("r", true).withShortKey(true).by(Caller.NOBODY);
        ForwardRequest sent = RequestMessages.of(new Event.Pause(NOW, brief, true));
        assertThat(List.of(Duration.ZERO, Duration.ofSeconds(1)))
                .allMatch(left -> TimeLeft.read(new TimeLeft(left, Optional.empty()).with(sent), leader)
                        .shortKey());
    }
}
