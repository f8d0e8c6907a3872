package io.dkron.raft.jgroups;

import io.dkron.raft.consensus.Entry;
import io.dkron.raft.consensus.Message.Append;
import io.dkron.raft.consensus.Message.AppendResponse;
import io.dkron.raft.consensus.Message.Campaign;
import io.dkron.raft.consensus.Message.SnapshotOffer;
import io.dkron.raft.consensus.Node;
import io.dkron.raft.consensus.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.InternalCommand;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.Utils;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.Util;

/**
 * Converts between the values of the consensus code and what JGroups sends and stores. The bytes are those of
 * jgroups-raft's entries and of our headers. Servers of other versions must be able to read them.
 */
final class Translation {
    private static final byte[] NOTHING = new byte[0];

    private Translation() {}

    static Node node(Address address) {
        return new Node(Utils.extractRaftId(address), address);
    }

    static List<Node> nodes(Collection<Address> addresses) {
        return addresses.stream().map(Translation::node).toList();
    }

    static Address address(Node node) {
        return (Address) node.address();
    }

    static Entry entry(LogEntry entry) {
        return new Entry(entry.term(), entry.internal() ? change(entry) : new Payload.Command(bytes(entry)));
    }

    static LogEntry entry(Entry entry) {
        byte[] bytes = bytes(entry.payload());
        boolean internal = !(entry.payload() instanceof Payload.Command);
        return new LogEntry(entry.term(), bytes, 0, bytes.length, internal);
    }

    static LogEntries entries(List<Entry> entries) {
        return new LogEntries().add(entries.stream().map(Translation::entry).toArray(LogEntry[]::new));
    }

    /** The bytes of an entry as they are in the log. */
    static byte[] bytes(LogEntry entry) {
        byte[] command = entry.command();
        if (command == null) {
            return NOTHING;
        }
        return entry.offset() == 0 && entry.length() == command.length
                ? command
                : Arrays.copyOfRange(command, entry.offset(), entry.offset() + entry.length());
    }

    /** Decodes a message. */
    static io.dkron.raft.consensus.Message message(Message message, RaftHeader header) {
        return switch (header) {
            case AppendHeader request ->
                new Append(
                        request.currTerm(),
                        request.prevIndex(),
                        request.prevTerm(),
                        request.commit(),
                        request.hash(),
                        entries(message));
            case AppendResponseHeader answer ->
                new AppendResponse(
                        answer.currTerm(), answer.agreed(), answer.index(), answer.prevIndex(), answer.commit());
            case SnapshotOfferHeader offer -> new SnapshotOffer(offer.currTerm(), offer.first());
            case ElectionHeader said ->
                new Campaign(said.kind(), said.currTerm(), said.round(), said.lastTerm(), said.lastIndex(), said.yes());
            case null, default -> throw new IllegalArgumentException("a Raft message has an unknown header: " + header);
        };
    }

    private static List<Entry> entries(Message message) {
        List<Entry> entries = new ArrayList<>();
        if (message instanceof ObjectMessage) {
            LogEntries sent = message.getObject();
            sent.forEach(entry -> entries.add(entry(entry)));
        }
        return entries;
    }

    /** A message without its header. */
    static Message message(Address to, LogEntries entries) {
        return entries.size() == 0 ? new EmptyMessage(to) : new ObjectMessage(to, entries);
    }

    /** A message with its header. */
    static Message message(Address to, io.dkron.raft.consensus.Message said) {
        return switch (said) {
            case Append append -> message(to, entries(append.entries())).putHeader(WireIds.RAFT, header(append));
            case AppendResponse answer -> new EmptyMessage(to).putHeader(WireIds.RAFT, header(answer));
            case SnapshotOffer offer ->
                new EmptyMessage(to).putHeader(WireIds.RAFT, new SnapshotOfferHeader(offer.term(), offer.first()));
            // Election messages need not wait for entries that were sent before.
            case Campaign campaign ->
                new EmptyMessage(to)
                        .putHeader(WireIds.ELECTION, header(campaign))
                        .setFlag(Message.Flag.OOB);
        };
    }

    private static RaftHeader header(Append append) {
        return new AppendHeader(append.term(), append.prevIndex(), append.prevTerm(), append.commit(), append.digest());
    }

    private static RaftHeader header(AppendResponse answer) {
        return new AppendResponseHeader(
                answer.term(), answer.agreed(), answer.index(), answer.prevIndex(), answer.commit());
    }

    private static RaftHeader header(Campaign said) {
        return new ElectionHeader(
                said.kind(), said.term(), said.round(), said.lastTerm(), said.lastIndex(), said.yes());
    }

    /** Decodes an internal command of jgroups-raft. */
    static Payload payload(byte[] internal, int offset, int length) {
        Command command = new Command();
        try {
            command.readFrom(new ByteArrayDataInputStream(internal, offset, length));
        } catch (IOException e) {
            throw new IllegalStateException("an internal entry of Raft cannot be read", e);
        }
        return switch (command.type()) {
            case addServer -> new Payload.MemberChange(true, command.id());
            case removeServer -> new Payload.MemberChange(false, command.id());
            case noop -> new Payload.NoOp();
        };
    }

    private static Payload change(LogEntry entry) {
        return payload(entry.command(), entry.offset(), entry.length());
    }

    private static byte[] bytes(Payload payload) {
        return switch (payload) {
            case Payload.Command command -> command.bytes();
            case Payload.MemberChange change -> {
                InternalCommand.Type type =
                        change.adds() ? InternalCommand.Type.addServer : InternalCommand.Type.removeServer;
                yield bytes(new InternalCommand(type, change.member()));
            }
            case Payload.NoOp _ -> bytes(new InternalCommand(InternalCommand.Type.noop, null));
        };
    }

    private static byte[] bytes(InternalCommand command) {
        try {
            return Util.streamableToByteBuffer(command);
        } catch (Exception e) {
            throw new IllegalStateException("a command could not be written to memory", e);
        }
    }

    /** Shows which member is added or removed, for which the library has no method. */
    private static final class Command extends InternalCommand {
        String id() {
            return name;
        }
    }
}
