package io.dkron.agent.gossip;

import io.dkron.agent.disk.DurableText;
import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.cluster.MemberStatus;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The members that a node knew before it was started again: after an outage of all nodes nobody else can say who is
 * still to come. They are shown as failed, or as left, until something is heard of them, and are neither greeted nor told to others,
 * so a copy of the data directory that is started elsewhere reaches out to nobody. One thread but for the file, which
 * another writes.
 *
 * <p>The file holds a gossip message with the members, in Base64. One that cannot be read is no reason not to start.
 */
final class MemberMemory implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());
    private static final long LAST_WRITE_SECONDS = 2;

    private final Optional<Path> file;
    private final Map<String, MemberRecord> missed = new LinkedHashMap<>(); // by id: nothing was heard of them yet
    private final AtomicReference<byte[]> unwritten = new AtomicReference<>();
    private final ExecutorService writer;
    private Set<Peer> kept = Set.of();

    private MemberMemory(Optional<Path> file, ExecutorService writer) {
        this.file = file;
        this.writer = writer;
    }

    /** @param file read now, and written at each change; empty for a node that remembers no members */
    static MemberMemory open(Optional<Path> file, String self, long now) {
        MemberMemory memory =
                new MemberMemory(file, Executors.newSingleThreadExecutor(DaemonThreads.named("dkron-gossip-memory")));
        file.filter(Files::exists).ifPresent(path -> {
            try {
                byte[] bytes = Base64.getDecoder().decode(Files.readString(path).strip());
                for (MemberRecord record :
                        Wire.read(bytes, 0, bytes.length, now).records()) {
                    if (!record.id().equals(self)) {
                        memory.missed.put(record.id(), record.in(statusAfterRestart(record), now));
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                LOG.log(
                        Level.WARNING,
                        "members from before the restart cannot be read file=" + path + " reason=\"" + e + "\"");
            }
        });
        return memory;
    }

    /** Something was heard of a member. @return whether it is the first news of it since this node started */
    boolean heard(MemberRecord news) {
        if (!news.forgotten()) {
            missed.values().removeIf(e -> e.name().equals(news.name()) && !e.id().equals(news.id()));
        }
        return missed.remove(news.id()) != null;
    }

    /** The members of this cluster that were not heard of since this node started. */
    List<MemberRecord> missed(Peer self, Optional<String> cluster) {
        return missed.values().stream()
                .filter(e -> ClusterMatch.compatible(
                        self, cluster, e.peer(), e.peer().clusterId()))
                .toList();
    }

    /** How they are shown. */
    static Peer shown(MemberRecord missed) {
        if (!missed.peer().expectedBack()) {
            return missed.peer();
        }
        Map<String, String> attributes = new TreeMap<>(missed.peer().attributes());
        attributes.put(Peer.UNHEARD, "yes");
        return missed.peer().with(attributes);
    }

    private static MemberStatus statusAfterRestart(MemberRecord member) {
        return member.peer().expectedBack() ? MemberStatus.FAILED : MemberStatus.LEFT;
    }

    /** Saves who may come back, if that changed. Also replaceable agents that left, whose retries may be yet to move. */
    void keep(MemberRecord self, Optional<String> cluster, Collection<MemberRecord> members, long now) {
        if (file.isEmpty()) {
            return;
        }
        List<MemberRecord> all = new ArrayList<>(missed.values());
        members.stream()
                .filter(e -> !e.id().equals(self.id()))
                .filter(e -> e.peer().expectedBack() || e.peer().member().isReplaceable())
                .forEach(all::add);
        Set<Peer> peers = new HashSet<>();
        all.forEach(e -> peers.add(MemberRecord.withStatus(e.peer(), statusAfterRestart(e))));
        if (!peers.equals(kept)) {
            kept = peers;
            if (unwritten.getAndSet(Wire.write(new Packet(Kind.NEWS, self, cluster, all, 0, ""), now)) == null) {
                try {
                    writer.execute(this::write);
                } catch (RejectedExecutionException e) {
                    LOG.log(Level.DEBUG, "gossip is closed");
                }
            }
        }
    }

    private void write() {
        byte[] newest = unwritten.getAndSet(null);
        try {
            DurableText.replace(
                    file.orElseThrow(), new String(Base64.getEncoder().encode(newest), StandardCharsets.US_ASCII));
        } catch (IOException e) { // only a start after an outage of all nodes misses it
            LOG.log(Level.WARNING, "members not saved file=" + file.orElseThrow() + " reason=\"" + e + "\"");
        }
    }

    /** Saves what is waiting first. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(LAST_WRITE_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(Level.WARNING, "members not saved in time file=" + file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
