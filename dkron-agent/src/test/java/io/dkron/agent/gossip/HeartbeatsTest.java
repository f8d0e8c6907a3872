package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a silent member counts as failed, with time moved by hand: a round each second, and a timeout of three. */
class HeartbeatsTest implements Heartbeats.Links {
    private final MemberRecord member =
            new MemberRecord(new FakePeers("n2", false).self(), 1, 1, 1, Optional.empty(), false, 0);
    private final List<String> verdicts = new ArrayList<>();
    private long now;
    private final Heartbeats heartbeats = new Heartbeats(
            GossipTiming.of("lan", 1),
            this,
            new GossipRuntime(
                    () -> now,
                    InstantSource.system(),
                    new Random(1),
                    GossipRuntime.system().threads()));

    @AfterEach
    void close() {
        heartbeats.close();
    }

    @Test
    void aDoubtedMemberThatWasNotWatchedHasTheWholeTimeoutToAnswer() {
        heardLongAgo();
        heartbeats.suspect(member);
        rounds(3);
        assertThat(verdicts).isEmpty();
        rounds(1);
        assertThat(verdicts).hasSize(1);
    }

    @Test
    void aDoubtEndsIfTheMemberAnswers() {
        heardLongAgo();
        heartbeats.suspect(member);
        for (int i = 0; i < 5; i++) {
            rounds(2);
            heartbeats.heard(member);
        }
        rounds(60);
        assertThat(verdicts).isEmpty();
    }

    @Test
    void aDoubtIsNoSignOfLife() {
        heartbeats.watch(List.of(), List.of(member));
        heartbeats.doubt(member);
        assertThat(heartbeats.heardLately(member)).isFalse();
    }

    @Test
    void furtherDoubtsGiveNoMoreTime() {
        heardLongAgo();
        for (int i = 0; i < 4; i++) {
            heartbeats.doubt(member);
            rounds(1);
        }
        assertThat(verdicts).hasSize(1);
    }

    @Test
    void aDoubtGivesAWatchedMemberNoMoreTime() {
        heartbeats.watch(List.of(member), List.of(member));
        rounds(3);
        heartbeats.doubt(member);
        assertThat(verdicts).isEmpty();
        rounds(1);
        assertThat(verdicts).hasSize(1);
    }

    @Test
    void aPauseOfThisNodeNeitherCountsAgainstADoubtedMemberNorEndsTheDoubt() {
        heardLongAgo();
        heartbeats.doubt(member);
        now += TimeUnit.SECONDS.toNanos(30);
        rounds(3);
        assertThat(verdicts).isEmpty();
        rounds(1);
        assertThat(verdicts).hasSize(1);
    }

    /** Members that do not watch each other have nothing to say for long times. */
    private void heardLongAgo() {
        heartbeats.watch(List.of(), List.of(member));
        heartbeats.heard(member);
        rounds(60);
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            heartbeats.round();
        }
    }

    @Override
    public void ping(MemberRecord target) {}

    @Override
    public void ask(MemberRecord helper, MemberRecord target) {}

    @Override
    public void answered(IpAddress asker, MemberRecord target) {}

    @Override
    public void failed(MemberRecord failed, String cause) {
        verdicts.add(cause);
    }
}
