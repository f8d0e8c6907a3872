package io.dkron.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.StoreFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** P3: when the lead that a store names is over. */
class WatchTest {
    private static final long SECOND = 1_000_000_000L;
    private static final LeaderRecord LEAD =
            new LeaderRecord("cluster", 3, "other", "nonce", 7, Instant.parse("2026-01-01T00:00:00Z"));

    private final Set<String> gone = new HashSet<>();
    private final Set<String> yielded = new HashSet<>();
    private Optional<String> progress = Optional.empty();
    private boolean inLargerPart;
    private final Watch watch = new Watch(Duration.ofSeconds(10), "own"::equals, new Watch.Others() {
        @Override
        public boolean gone(String node) {
            return gone.contains(node);
        }

        @Override
        public boolean yielded(String node, long term) {
            return yielded.contains(node + term);
        }

        @Override
        public Optional<String> progress(String node) {
            return node.equals("other") ? progress : Optional.empty();
        }

        @Override
        public boolean inLargerPart() {
            return inLargerPart;
        }
    });

    @Tag("F44")
    @Test
    void P3aFenceThatStandsStillForTenSecondsIsOver() {
        long start = Long.MAX_VALUE - SECOND; // a monotonic clock may overflow
        watch.saw(Optional.of(LEAD), start);
        assertThat(watch.over(start + 10 * SECOND - 1)).isEmpty();
        assertThat(watch.over(start + 10 * SECOND))
                .hasValueSatisfying(why -> assertThat(why).contains("other", "10 s"));
    }

    @Test
    void P3eachChangeOfTheFenceBeginsTheTimeAnewAndItsOwnInstantSaysNothing() {
        watch.saw(Optional.of(LEAD), 0);
        watch.saw(Optional.of(LEAD.next(LEAD.beat())), 9 * SECOND);
        assertThat(watch.over(18 * SECOND)).isEmpty();
        watch.saw(Optional.of(LEAD.next(LEAD.beat())), 18 * SECOND);
        assertThat(watch.over(19 * SECOND)).isPresent();
    }

    @Test
    void whoCouldNotLookDoesNotCountThatTimeAsSilence() {
        watch.saw(Optional.of(LEAD), 0);
        watch.blind(9 * SECOND);
        watch.saw(Optional.of(LEAD), 12 * SECOND);
        assertThat(watch.over(18 * SECOND)).isEmpty();
        assertThat(watch.over(19 * SECOND)).isPresent();
    }

    @Test
    void P3aLeaderThatIsGoneOrGaveUpIsOverAtOnce() {
        watch.saw(Optional.of(LEAD), 0);
        yielded.add("other2");
        assertThat(watch.over(1)).as("an older lead was given up").isEmpty();
        yielded.add("other3");
        assertThat(watch.over(1)).isPresent();
        yielded.clear();
        gone.add("other");
        assertThat(watch.over(1)).isPresent();
    }

    @Test
    void P3aTakeoverLastsWhileItAdvancesAndNoLonger() {
        Optional<LeaderRecord> raised = Optional.of(LEAD.succeeded("other", "new", LEAD.beat()));
        watch.saw(raised, 0);
        for (long second = 9; second <= 90; second += 9) {
            progress = Optional.of("read " + second);
            watch.saw(raised, second * SECOND);
            assertThat(watch.over((second + 9) * SECOND)).isEmpty();
        }
        watch.saw(raised, 100 * SECOND);
        assertThat(watch.over(100 * SECOND)).contains("no heartbeat from other for 10 s");
    }

    @Test
    void P3theSmallerPartOfASplitClusterLeavesTheLeadToTheOther() {
        watch.saw(Optional.of(LEAD), 0);
        gone.add("other");
        assertThat(watch.over(1)).as("it may be dead").isPresent();
        LeaderRecord back = takenBack(LEAD, 2).next(LEAD.beat());
        watch.saw(Optional.of(back), 2);
        assertThat(watch.over(3)).isEmpty();
        assertThat(watch.over(2 + 10 * SECOND)).as("its silence still counts").isPresent();

        gone.clear();
        watch.saw(Optional.of(back.next(LEAD.beat())), 11 * SECOND);
        gone.add("other");
        assertThat(watch.over(11 * SECOND)).as("a later failure").isPresent();
    }

    @Test
    void P3theLargerPartTakesTheLeadBackButNotForEver() {
        inLargerPart = true;
        gone.add("other");
        watch.saw(Optional.of(LEAD), 0);
        LeaderRecord lead = takenBack(LEAD, 1);
        assertThat(watch.over(1)).contains("other is cut off from most members");
        lead = takenBack(lead, 2);
        assertThat(watch.over(2)).isPresent();
        takenBack(lead, 3);
        assertThat(watch.over(3)).isEmpty();
    }

    @Test
    void P3eachTakeoverOfAServerThatIsCutOffGetsMoreTime() {
        gone.add("other");
        watch.saw(Optional.of(LEAD), 0);
        LeaderRecord lead = takenBack(takenBack(LEAD, 0), 0);
        assertThat(watch.over(19 * SECOND)).isEmpty();
        assertThat(watch.over(20 * SECOND)).contains("no heartbeat from other for 20 s");
        watch.saw(Optional.of(lead.next(LEAD.beat())), 20 * SECOND);
        assertThat(watch.over(30 * SECOND)).as("once it leads").isPresent();
    }

    /** This server takes the lead, and the other takes it back. */
    private LeaderRecord takenBack(LeaderRecord from, long nanos) {
        LeaderRecord own = from.succeeded("node", "own", from.beat());
        watch.saw(Optional.of(own), nanos);
        LeaderRecord back = own.succeeded("other", "nonce" + own.term(), from.beat());
        watch.saw(Optional.of(back), nanos);
        return back;
    }

    @Test
    void nobodysLeadAndItsOwnAreOverAtOnceButNotBeforeTheStoreWasSeen() {
        assertThat(watch.over(99 * SECOND)).isEmpty();
        watch.saw(Optional.empty(), 0);
        assertThat(watch.over(1)).isPresent();
        watch.saw(Optional.of(LEAD.succeeded("node", "own", LEAD.beat())), 2);
        assertThat(watch.own()).isTrue();
        assertThat(watch.over(3)).isPresent();
    }

    @Test
    void aLeadThatNobodyHoldsIsOverAtOnce() {
        watch.saw(Optional.of(LEAD.succeeded("other", LeaderRecord.NOBODY, LEAD.beat())), 0);
        assertThat(watch.over(1)).isPresent();
    }

    @Test
    void P26aServerWithAnOlderFormatNeverTakesOver() {
        gone.add("other");
        watch.saw(Optional.of(LEAD.with(StoreFormat.parse("format-99"))), 0);
        assertThat(watch.over(60 * SECOND)).isEmpty();

        watch.saw(Optional.of(LEAD.with(StoreFormat.CURRENT)), 0);
        assertThat(watch.over(0)).isPresent();
    }
}
