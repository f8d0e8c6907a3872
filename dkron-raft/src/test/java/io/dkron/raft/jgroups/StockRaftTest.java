package io.dkron.raft.jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.View;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.StateMachine;
import org.jgroups.raft.testfwk.RaftNode;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What jgroups-raft 1.1.6.Final does, and why ours does it differently: each test shows a hole in the stock classes. When one
 * of them fails after an update, the hole was closed, and the rule of ours beside it can be looked at again.
 */
class StockRaftTest {
    private static final short RAFT_ID = 521;

    private final Wires wires = new Wires();
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final List<Message> answers = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        nodes.values().forEach(node -> node.node.stop());
        nodes.values().forEach(node -> InMemoryLog.logs.remove(node.name));
    }

    @Test
    void p6TheLogAnswersOkThoughTheDiskFailed() throws Exception {
        FileBasedLog log = new FileBasedLog();
        log.init(folder.resolve("b").toString(), Map.of());
        Node b = node("b", log, "a", "b");
        Address a = Wires.address("a");
        watchAnswers();
        b.raft.currentTerm(1);
        // An interrupted thread's write fails with an IOException, as on a full disk.
        Thread.currentThread().interrupt();
        b.raft.handleUpRequest(request(a, entries(1, "x")), header(a, 1, 0, 0, 1, 0));
        assertThat(Thread.interrupted()).isTrue();

        assertThat(answers).hasSize(1);
        assertThat(answer(0)).contains("true", "index=1");
        assertThat(log.lastAppended())
                .as("what the answer promised exists nowhere")
                .isZero();
    }

    @Test
    void p6TheStoredTermFallsToThatOfAnEntry() throws Exception {
        FileBasedLog log = new FileBasedLog();
        log.init(folder.resolve("b").toString(), Map.of());
        log.currentTerm(9);
        log.append(1, entries(3, "x"));
        assertThat(log.currentTerm())
                .as("a vote of term 4 to 9 can be given again after a restart")
                .isEqualTo(3);
        log.close();
    }

    @Test
    void p6EntriesAreNotForcedUnlessToldSo() throws Exception {
        FileBasedLog log = new FileBasedLog();
        log.init(folder.resolve("b").toString(), Map.of());
        assertThat(log.useFsync()).isTrue();
        node("b", log, "a", "b");
        assertThat(log.useFsync()).isFalse();
    }

    @Test
    void p7ANewLeaderCommitsEntriesOfAnEarlierTermByCounting() throws Exception {
        Node a = three("a").had(1, "first").had(2, "old");
        Node b = three("b").had(1, "first").had(2, "old");
        three("c").had(1, "first").had(3, "other");
        for (Node node : nodes.values()) {
            node.begin();
        }
        wires.isolate(nodes.get("c").address);
        elect("a", 4, "b");
        a.raft.flushCommitTable();

        assertThat(a.applied)
                .as("nothing of term 4 exists, and c could still win with term 3")
                .contains("first", "old");
        assertThat(b.raft.lastAppended()).isEqualTo(2);
    }

    @Test
    void p7AnEmptyRequestAppliesATailThatWasNeverCompared() throws Exception {
        Node a = three("a").had(1, "lost");
        a.begin();
        Address b = Wires.address("b");
        a.raft.handleUpRequest(new ObjectMessage(a.address, null).setSrc(b), header(b, 2, 0, 0, 2, 1));
        assertThat(a.applied).containsExactly("lost");
    }

    @Test
    void p7AFollowerAnswersForEntriesThatItWasNeverSent() throws Exception {
        Node b = three("b").had(1, "one").had(2, "zwei", "drei");
        b.begin();
        watchAnswers();
        Address a = Wires.address("a");
        b.raft.handleUpRequest(request(a, entries(1, "one")), header(a, 3, 0, 0, 1, 0));
        assertThat(answer(0)).as("asked for entry 1").contains("true", "index=3");
    }

    @Test
    void p7OnlyTheFirstEntryOfARequestIsCompared() throws Exception {
        Node b = three("b").had(1, "one").had(2, "zwei", "drei");
        b.begin();
        watchAnswers();
        Address a = Wires.address("a");
        b.raft.handleUpRequest(request(a, entries(1, "one", "two", "three")), header(a, 3, 0, 0, 1, 3));
        assertThat(answer(0)).contains("true", "index=3");
        assertThat(b.applied).containsExactly("one", "zwei", "drei");
    }

    @Test
    void p7AReadIsAnsweredByWhatWasSaidBeforeIt() throws Exception {
        for (String id : List.of("a", "b", "c")) {
            three(id).begin();
        }
        Node a = nodes.get("a");
        elect("a", 1, "b", "c");
        watchAnswers();
        a.raft.setAsync("x".getBytes(UTF_8), 0, 1, null).get(5, SECONDS);
        Message old = answers.get(0);
        // From here on a is alone: whoever leads the others now may have written what a cannot know.
        wires.isolate(a.address);
        CompletableFuture<byte[]> read = a.raft.getAsync(new byte[] {'r'}, 0, 1, null);
        assertThat(read).isNotDone();
        a.raft.handleUpRequest(old, old.getHeader(RAFT_ID));
        a.raft.handleUpRequest(old, old.getHeader(RAFT_ID));
        assertThat(read).isDone();
    }

    @Test
    void p8AnEntryThatCouldNotBeAppliedIsSkipped() throws Exception {
        Node a = node("a", memory("a"), "a");
        elect("a", 1);
        a.raft.setAsync("bad".getBytes(UTF_8), 0, 3, null);
        a.raft.setAsync("next".getBytes(UTF_8), 0, 4, null).get(5, SECONDS);
        assertThat(a.applied).containsExactly("next");
        assertThat(a.raft.commitIndex()).isEqualTo(2);
    }

    @Test
    void p10ACoordinatorWithAnOldListInstallsALeader() throws Exception {
        // d and e were added: the votes of a and c are no majority of five, and d has an entry that both lack.
        List<String> five = List.of("a", "b", "c", "d", "e");
        ELECTION election = new ELECTION();
        Node c = new Node("c", memory("c"), List.of("a", "b", "c"), election);
        Node a = new Node("a", memory("a"), five, new ELECTION());
        Node d = new Node("d", memory("d"), five, new ELECTION());
        a.had(1, "x", "add d", "add e");
        d.had(1, "x", "add d", "add e", "committed by b, d and e");
        c.had(1, "x");
        nodes.put("c", c);
        nodes.put("a", a);
        nodes.put("d", d);
        c.begin();
        a.begin();
        d.begin();
        wires.handleView(View.create(c.address, 1, c.address, a.address, d.address));

        await().atMost(10, SECONDS)
                .untilAsserted(() -> assertThat(a.raft.isLeader()).isTrue());
        election.stopVotingThread();
    }

    @Test
    void p25AFollowerDoesNotLearnOfACommitUntilTheNextMessage() throws Exception {
        for (String id : List.of("a", "b", "c")) {
            three(id).begin();
        }
        elect("a", 1, "b", "c");
        nodes.get("a").raft.setAsync("x".getBytes(UTF_8), 0, 1, null).get(5, SECONDS);
        assertThat(nodes.get("b").raft.commitIndex()).isZero();
        assertThat(nodes.get("a").raft.resendInterval()).isEqualTo(1_000);
    }

    private void watchAnswers() {
        wires.drop((message, to) -> {
            if (message.getHeader(RAFT_ID) instanceof AppendEntriesResponse) {
                answers.add(message);
            }
            return false;
        });
    }

    private String answer(int which) {
        return answers.get(which).getHeader(RAFT_ID).toString();
    }

    private void elect(String leader, long term, String... voters) {
        List<Address> view = new ArrayList<>();
        view.add(nodes.get(leader).address);
        Arrays.stream(voters).forEach(voter -> view.add(nodes.get(voter).address));
        wires.handleView(View.create(view.get(0), 1, view));
        for (String voter : voters) {
            nodes.get(voter).raft.setLeaderAndTerm(view.get(0), term);
        }
        nodes.get(leader).raft.setLeaderAndTerm(view.get(0), term);
    }

    private Node three(String id) throws Exception {
        Node node = new Node(id, memory(id), List.of("a", "b", "c"));
        nodes.put(id, node);
        return node;
    }

    private Node node(String id, Log log, String... members) throws Exception {
        Node node = new Node(id, log, List.of(members));
        nodes.put(id, node);
        node.begin();
        return node;
    }

    private Log memory(String id) throws Exception {
        InMemoryLog log = new InMemoryLog();
        log.init(folder + id, Map.of());
        return log;
    }

    private static Message request(Address from, LogEntries entries) {
        return new ObjectMessage(null, entries).setSrc(from);
    }

    private static AppendEntriesRequest header(
            Address leader, long term, long prev, long prevTerm, long entryTerm, long commit) {
        return new AppendEntriesRequest(leader, term, prev, prevTerm, entryTerm, commit);
    }

    private static LogEntries entries(long term, String... texts) {
        LogEntries entries = new LogEntries();
        for (String text : texts) {
            entries.add(new LogEntry(term, text.getBytes(UTF_8)));
        }
        return entries;
    }

    /** A member made of the stock classes. */
    private final class Node implements StateMachine {
        final RAFT raft = new RAFT();
        final Address address;
        final String name;
        final List<String> applied = new ArrayList<>();
        final RaftNode node;

        Node(String id, Log log, List<String> members, Protocol... below) {
            address = Wires.address(id);
            name = folder + id;
            raft.raftId(id)
                    .members(members)
                    .stateMachine(this)
                    .log(log)
                    .synchronous(true)
                    .maxLogCacheSize(0);
            Protocol[] stack = Arrays.copyOf(below, below.length + 1);
            stack[below.length] = raft;
            for (Protocol protocol : stack) {
                protocol.setAddress(address);
            }
            node = new RaftNode(wires, stack);
        }

        Node had(long term, String... texts) {
            raft.log().append(raft.log().lastAppended() + 1, entries(term, texts));
            return this;
        }

        Node begin() throws Exception {
            node.init();
            node.start();
            wires.add(address, node);
            return this;
        }

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serialize) {
            String text = new String(data, offset, length, UTF_8);
            if (text.equals("bad")) {
                throw new IllegalStateException("the store is full");
            }
            applied.add(text);
            return data;
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {}

        @Override
        public void writeContentTo(DataOutput out) throws IOException {}
    }
}
