package io.dkron.raft;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.dkron.core.cluster.ClusterIds;
import io.dkron.raft.log.SegmentLog;
import io.dkron.raft.log.SnapshotReference;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jgroups.protocols.raft.LogEntry;

/**
 * Creates a new cluster from the servers named in {@code DATA/raft/peers.json}, after a majority of the old one was
 * lost for good. All entries in the log count as committed. The new cluster id names the old cluster, whose other
 * servers can join only with an empty data directory (protocol P20).
 */
final class Recovery {
    private static final Logger LOG = System.getLogger(Recovery.class.getName());

    private static final String NAME = "peers.json";

    private Recovery() {}

    /** Whether the file exists, so that the start creates a new cluster. */
    static boolean isAsked(RaftSettings settings) {
        return Files.exists(settings.folder().resolve(NAME));
    }

    /**
     * Recovers the cluster and deletes the file. Does nothing without a file.
     *
     * @throws IOException if that is not possible, with the reason; the file stays
     */
    static void run(RaftSettings settings, RaftMembershipFile file, StoreStateMachine machine) throws IOException {
        Path peers = settings.folder().resolve(NAME);
        if (!isAsked(settings)) {
            return;
        }
        try {
            recover(settings, file, machine, read(peers));
        } catch (IOException e) {
            throw new IOException(peers + ": " + e.getMessage(), e);
        }
        Files.delete(peers);
    }

    private static void recover(
            RaftSettings settings, RaftMembershipFile file, StoreStateMachine machine, Map<String, String> named)
            throws IOException {
        RaftMembership old = file.membership();
        if (old.cluster().isEmpty()) {
            throw new IOException("this server belongs to no cluster that could be recovered");
        }
        SortedMap<String, String> members = new TreeMap<>();
        for (Map.Entry<String, String> entry : named.entrySet()) {
            String address = address(entry.getValue(), settings.port());
            String id = member(old, entry.getKey(), address, settings.nodeName());
            if (members.put(id, address) != null) {
                throw new IOException("server " + id + " is listed twice, under two names");
            }
        }
        if (!members.containsKey(old.raftId())) {
            throw new IOException("this server, " + Maintenance.node(old.raftId()) + ", is missing");
        }
        // Servers with equal files get the same cluster id.
        String seed = old.cluster().get() + members.keySet();
        String cluster = ClusterIds.successor(
                old.cluster().get(),
                UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).toString());
        try (SegmentLog log = SegmentLog.open(settings.folder().resolve("log"))) {
            long last = log.lastAppended();
            long applied = machine.position().index();
            for (long i = applied + 1; i <= last; i++) {
                apply(machine, i, log.get(i));
            }
            log.currentTerm(log.currentTerm() + 1);
            log.commitIndex(last);
            if (last > 0) {
                machine.store().sync();
                long term = Math.max(0, log.termOf(last));
                String hash = Long.toHexString(machine.position().hash());
                log.reference(new SnapshotReference(last, term, List.copyOf(members.keySet()), hash));
                // A server that replayed the old entries would add the lost members again, so it must get a snapshot.
                log.reinitializeTo(last, new LogEntry(term, null));
            }
            file.change(membership -> membership.recovered(cluster, last, members));
        }
        LOG.log(
                Level.WARNING,
                "cluster recovered id={0} predecessor={1} servers={2}",
                cluster,
                old.cluster().get(),
                members.keySet());
    }

    /**
     * Finds the Raft id of a server, which may have been renamed since it became a member: by its name at that time or
     * its whole id, else by this server's current name, or by its last known address.
     */
    private static String member(RaftMembership old, String name, String address, String ownName) throws IOException {
        Optional<String> known = old.members().keySet().stream()
                .filter(id -> Maintenance.node(id).equals(name) || id.equals(name))
                .findFirst();
        if (known.isPresent()) {
            return known.get();
        }
        if (name.equals(ownName)) {
            return old.raftId();
        }
        return old.members().entrySet().stream()
                .filter(member -> !address.isEmpty() && member.getValue().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new IOException("no member of the cluster is called " + name
                        + "; give each server the name that it had as a member: "
                        + old.members().entrySet().stream()
                                .map(member -> Maintenance.node(member.getKey())
                                        + (member.getValue().isEmpty() ? "" : " (last at " + member.getValue() + ")"))
                                .collect(Collectors.joining(", "))));
    }

    private static void apply(StoreStateMachine machine, long index, LogEntry entry) throws IOException {
        if (entry == null || entry.internal()) {
            machine.apply(index, new byte[0]);
            return;
        }
        byte[] data = new byte[entry.length()];
        if (data.length > 0) {
            System.arraycopy(entry.command(), entry.offset(), data, 0, data.length);
        }
        machine.apply(index, data);
    }

    /** Adds this server's Raft port if the text has none, or 6868 as in files for the original Dkron. */
    private static String address(String text, int port) {
        int colon = text.lastIndexOf(':');
        boolean none = colon < 0 || text.endsWith("]");
        String host = none ? text : text.substring(0, colon);
        String given = none ? "" : text.substring(colon + 1);
        return host + ":" + (given.isEmpty() || given.equals("6868") ? Integer.toString(port) : given);
    }

    /** Reads the names of the servers, with their addresses. */
    private static Map<String, String> read(Path file) throws IOException {
        Map<String, String> named = new TreeMap<>();
        try (JsonParser json = new JsonFactory().createParser(Files.readAllBytes(file))) {
            if (json.nextToken() != JsonToken.START_ARRAY) {
                throw new IOException("must be a list of servers");
            }
            while (json.nextToken() == JsonToken.START_OBJECT) {
                server(json, named);
            }
        }
        return named;
    }

    private static void server(JsonParser json, Map<String, String> named) throws IOException {
        Optional<String> id = Optional.empty();
        String address = "";
        boolean voter = true;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "id" -> id = Optional.ofNullable(json.getValueAsString());
                case "address" -> address = json.getValueAsString("");
                case "non_voter" -> voter = !json.getValueAsBoolean();
                default -> json.skipChildren();
            }
        }
        String name = id.filter(text -> !text.isEmpty()).orElseThrow(() -> new IOException("a server has no id"));
        if (voter && named.putIfAbsent(name, address) != null) {
            throw new IOException("id " + name + " is listed twice");
        }
    }
}
