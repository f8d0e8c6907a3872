package io.dkron.raft.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.raft.consensus.Message.Campaign;
import io.dkron.raft.consensus.Message.Campaign.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code SafeElectionTest} shows of members in their frame, decided in simulated time. */
class ElectionTest {
    private static final LeaderEligibility NOT_A = (id, unapplied) -> !id.equals("a");

    private Scenario group = new Scenario("a", "b", "c");

    @Test
    void p7TheLongestLogWinsWhoeverAsks() {
        group.had("a", 1, "x");
        group.had("b", 1, "x", "y");
        group.had("c", 1, "x");
        group.start("a", "b", "c");

        assertThat(group.round("a")).isTrue();

        for (SimulatedMember member : group.group.all()) {
            assertThat(member.leader()).contains("b");
        }
        assertThat(group.becomes(() -> group.get("a").applied.equals(List.of("x", "y"))))
                .isTrue();
        assertThat(group.get("b").isReady()).isTrue();
    }

    @Test
    void p7ALaterTermIsFurtherThanALongerLog() {
        group = new Scenario("a", "b");
        group.had("a", 1, "x", "y", "z");
        group.had("b", 2, "w");
        group.start("a", "b");
        assertThat(group.round("a")).isTrue();
        assertThat(group.get("a").leader()).contains("b");
    }

    @Test
    void p7NoVoteForALogThatIsBehindTheVoters() {
        group.had("b", 1, "x");
        group.had("c", 1, "x");
        group.start("a", "b", "c");
        assertThat(group.campaign("a", false)).isFalse();
        assertThat(group.get("a").leader()).isEmpty();
        assertThat(group.campaign("b", false))
                .as("the others are free to vote again")
                .isTrue();
    }

    @Test
    void p6OneVoteATermAlsoAfterARestart() {
        group.start("a", "b", "c");
        group.group.isolate("c");
        group.group.drops = (message, to) -> message instanceof Campaign said && said.kind() == Kind.VOTE;
        assertThat(group.campaign("a", false)).as("the vote is lost on its way").isFalse();
        SimulatedMember b = group.get("b");
        Optional<Node> vote = Optional.of(group.get("a").node);
        assertThat(b.disk.vote()).isEqualTo(vote);

        group.group.heal();
        b.start();
        group.view("b", "c");
        assertThat(b.term()).isEqualTo(1);
        assertThat(group.campaign("c", false)).as("term 1 again, from another").isFalse();
        assertThat(b.disk.vote()).isEqualTo(vote);
    }

    @Test
    void p10AServerThatIsNoMemberNeitherVotesNorLeads() {
        group.start("x", "a", "y");
        assertThat(group.round("x")).isFalse();
        assertThat(group.campaign("x", true)).isFalse();
        assertThat(group.round("a")).as("x and y are no majority of a, b, c").isFalse();
        assertThat(group.campaign("a", false)).isFalse();
    }

    @Test
    void p10ARemovedServerWithItsOldListInstallsNobody() {
        // c was removed while it was away: it has the old list, and coordinates the view.
        for (String id : List.of("a", "b")) {
            group.had(id, 1, "x");
            group.hadRemoved(id, 1, "c");
            group.had(id, 1, "more");
        }
        group.had("c", 1, "x");
        group.start("c", "a");

        assertThat(group.round("c"))
                .as("the longest log is a's, whose list has two")
                .isTrue();
        assertThat(group.get("a").leader()).isEmpty();
        assertThat(group.campaign("c", true)).isFalse();
        assertThat(group.get("c").leader()).isEmpty();
    }

    /** The leader, a, died for good after it had told b alone that b is removed. */
    @Test
    void p10AServerWhoseRemovalOnlyItselfHasLeadsUntilThatIsCommitted() {
        group = new Scenario("a", "b", "c", "d");
        group.hadRemoved("b", 1, "b");
        group.start("b", "c", "d");
        SimulatedMember c = group.get("c");
        SimulatedMember d = group.get("d");

        assertThat(group.becomes(() -> {
                    group.round("b");
                    group.round("c");
                    return c.leads() || d.leads();
                }))
                .as("b brings the entry to the others, then one of them leads")
                .isTrue();
        assertThat(c.members()).containsExactlyInAnyOrder("a", "c", "d");
        assertThat(group.get("b").leads()).isFalse();
    }

    /** From a, b, c the group grew to five; the last entry is committed by a, d and e. b has both changes, but knows of no commit. */
    private void grown() {
        for (String id : List.of("a", "b", "d", "e")) {
            group.hadAdded(id, 1, "d");
            group.hadAdded(id, 1, "e");
            if (!id.equals("b")) {
                group.had(id, 1, "x");
            }
        }
        group.start("a", "b", "c", "d", "e");
    }

    @Test
    void p10p22TwoOfAnOldListOfThreeAreNoMajorityOfTheFive() {
        grown();
        group.view("c", "b");
        SimulatedMember b = group.get("b");

        group.round("c");
        assertThat(b.leads())
                .as("b and c are two of five by b's log, whatever is committed for them")
                .isFalse();
        assertThat(group.round("b")).isFalse();
        assertThat(group.campaign("b", false)).isFalse();

        group.view("c", "b", "d");
        SimulatedMember d = group.get("d");
        assertThat(group.becomes(() -> group.round("d") && d.leads()))
                .as("d, when it has heard of b's term")
                .isTrue();
        assertThat(group.becomes(() -> d.isReady() && b.applied.equals(List.of("x"))))
                .isTrue();
        assertThat(b.members()).containsExactlyInAnyOrder("a", "b", "c", "d", "e");
    }

    @Test
    void p10p22CopiesAreCountedByTheNewestListInTheLog() {
        for (String id : List.of("b", "c", "d")) {
            group.hadAdded(id, 1, "d");
            group.hadAdded(id, 1, "e");
        }
        group.start("b", "c", "d");
        SimulatedMember b = group.get("b");
        group.group.drops = (message, to) -> message instanceof Message.Append && to.equals("d");
        assertThat(group.campaign("b", false)).isTrue();
        assertThat(group.becomes(() -> group.get("c").disk.last() == 3)).isTrue();
        group.group.pass(Duration.ofSeconds(1));
        assertThat(b.state()).as("b and c are no majority of five").isZero();
        group.group.heal();
        assertThat(group.becomes(b::isReady)).isTrue();
    }

    @Test
    void aLeaderThatNoMajorityAnswersStepsDownWhateverTheViewSays() {
        group.start("a", "b", "c");
        group.round("a");
        SimulatedMember a = group.get("a");
        assertThat(group.becomes(a::isReady)).isTrue();
        group.group.isolate("a");
        assertThat(group.becomes(() -> !a.leads())).isTrue();
        assertThat(a.machine.orElseThrow().gaveUp()).isTrue();
        assertThat(group.round("a")).isFalse();
        assertThat(group.becomes(() -> group.round("b"))).isTrue();
        assertThat(a.leader()).isEmpty();

        group.group.heal();
        assertThat(group.becomes(() -> a.leader().equals(Optional.of("b")))).isTrue();
        assertThat(a.machine.orElseThrow().gaveUp()).isFalse();
    }

    @Test
    void aMemberThatWasAwayDisturbsNobody() {
        group.start("a", "b", "c");
        group.round("a");
        SimulatedMember a = group.get("a");
        long term = a.term();
        group.group.drops = (message, to) -> message instanceof Message.Append && to.equals("c");
        group.forgetLeader("c");
        assertThat(group.round("c")).as("the others see a leader").isFalse();
        assertThat(group.campaign("c", false)).isFalse();
        assertThat(a.isReady()).isTrue();
        assertThat(a.term()).isEqualTo(term);
    }

    @Test
    void aLeaderWithoutAMajorityInItsViewStepsDown() {
        group.start("a", "b", "c");
        group.round("a");
        assertThat(group.get("a").leads()).isTrue();
        group.view("a");
        assertThat(group.get("a").leads()).isFalse();
    }

    @Test
    void p22TheLeadIsHandedOverToAFollowerThatHasEverything() {
        group.start("a", "b", "c");
        group.round("a");
        SimulatedMember a = group.get("a");
        SimulatedMember c = group.get("c");
        a.put("x");
        group.pass();

        a.handle(new Event.Transfer(a.now(), c.node));
        group.pass();

        assertThat(c.isReady()).isTrue();
        assertThat(a.leads()).isFalse();
        assertThat(group.get("b").leader()).contains("c");
        c.put("y");
        group.pass();
        assertThat(a.applied).containsExactly("x", "y");
    }

    @Test
    void p22WhoHandedOverDoesNotTakeTheLeadBackBeforeTheNewsComes() {
        group.start("a", "b", "c");
        group.round("a");
        SimulatedMember a = group.get("a");
        SimulatedMember c = group.get("c");
        a.put("x");
        group.pass();
        group.group
                .all()
                .forEach(member ->
                        member.machine.orElseThrow().settings(member.settings.withPatience(Duration.ofHours(1))));
        group.group.drops = (message, to) ->
                message instanceof Message.Append || (message instanceof Campaign said && said.kind() == Kind.LEADER);

        a.handle(new Event.Transfer(a.now(), c.node));
        group.pass();

        assertThat(group.campaign("a", false)).as("a gave its vote to c").isFalse();
        assertThat(group.campaign("b", false)).as("so did b").isFalse();
        assertThat(c.leads()).isTrue();
    }

    @Test
    void p26AnOldServerGetsNeitherAYesInItsPollNorAVote() {
        group.obey(NOT_A, "b", "c");
        group.start("a", "b", "c");

        assertThat(group.round("a")).as("somebody stood").isFalse();
        assertThat(group.campaign("a", false)).isFalse();
        assertThat(group.campaign("a", true)).as("as after a transfer").isFalse();
        assertThat(group.get("b").term()).as("its requests raise no term").isZero();
    }

    @Test
    void p26AnUpgradedMajorityElectsAlthoughTheOldCoordinatorHasTheLongestLog() {
        group.had("a", 1, "x", "y", "never committed");
        group.had("b", 1, "x");
        group.had("c", 1, "x", "y");
        group.obey(NOT_A, "b", "c");
        group.start("a", "b", "c");
        group.group.all().forEach(member -> member.handle(new Event.LeaderNamed(member.now(), Optional.empty(), 1)));

        assertThat(group.round("b")).isTrue();

        assertThat(group.get("c").isReady()).isTrue();
        assertThat(group.becomes(() -> group.get("a").applied.equals(List.of("x", "y"))))
                .isTrue();
    }

    @Test
    void p26TheVoteOfAnOldServerCounts() {
        group.obey(NOT_A, "b");
        group.start("a", "b");
        assertThat(group.round("b")).isTrue();
        assertThat(group.get("b").isReady()).isTrue();
    }

    @Test
    void p26AFirstUseCountsBeforeItIsKnownToBeCommitted() {
        for (String id : List.of("a", "b", "c")) {
            group.had(id, 1, "x", "first use", "y");
        }
        group.obey(
                (id, unapplied) -> !id.equals("a")
                        || unapplied.noneMatch(command -> new String(command.bytes(), UTF_8).equals("first use")),
                "b",
                "c");
        group.start("a", "b", "c");

        assertThat(group.get("b").applied).isEmpty();
        assertThat(group.campaign("a", false)).isFalse();
    }

    @Test
    void p26AServerThatKnowsItIsTooOldDoesNotStand() {
        group.obey(NOT_A, "a");
        group.start("a", "b", "c");

        assertThat(group.round("a")).isFalse();
        assertThat(group.campaign("a", true)).isFalse();
        assertThat(group.get("a").term()).isZero();
    }

    @Test
    void p26LeadershipIsNotTransferredToAnOldServer() {
        group.obey(NOT_A, "b", "c");
        group.start("a", "b", "c");
        assertThat(group.campaign("b", false)).isTrue();
        SimulatedMember b = group.get("b");

        b.handle(new Event.Transfer(b.now(), group.get("a").node));
        group.pass();

        assertThat(b.isReady()).isTrue();
        assertThat(group.get("a").term()).isEqualTo(b.term());
    }

    @Test
    void p26AnOldServerThatWonBeforeTheOthersKnewIsReplaced() {
        group.start("a", "b", "c");
        assertThat(group.campaign("a", false)).isTrue();
        assertThat(group.round("b")).isFalse();

        group.obey(NOT_A, "b", "c");

        assertThat(group.round("b")).isTrue();
        assertThat(group.becomes(() -> group.get("a").leader().equals(Optional.of("b"))))
                .isTrue();
    }
}
