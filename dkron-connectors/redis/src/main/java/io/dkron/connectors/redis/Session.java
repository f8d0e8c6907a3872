package io.dkron.connectors.redis;

import io.dkron.core.store.CallFailedException;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.StoreException;
import io.lettuce.core.ScriptOutputType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * The connections to one master: one for commits and one for reads, so that neither waits for the other. They are
 * opened and closed together, so that reads never ask another server than commits do (protocol P15). Safe for many
 * threads.
 *
 * @param replicated whether another server may replace this one
 * @param followed whether a replica was connected to the master at the start
 * @param weaknesses problems of the server's settings, for the operator
 */
record Session(Link commits, Link reads, KeyNames keys, boolean replicated, boolean followed, List<String> weaknesses)
        implements AutoCloseable {
    /**
     * Connects, and checks that the server is a master and gives this user all necessary permissions. All requests are
     * sent at once, since the network may be slow.
     *
     * @throws StoreException if the server cannot be used; the message says why, and what to do
     */
    static Session open(Dialer dialer, Topology.Master master, KeyNames keys, int database, Deadline deadline) {
        boolean replicated = master.kind() != Topology.Kind.STANDALONE;
        List<Link> links = List.of();
        try {
            links = dialer.dial(2, master.address(), database, deadline);
            Link commits = links.get(0);
            Future<List<Object>> role = commits.send(redis -> redis.role());
            List<Future<String>> scripts = Scripts.ALL.stream()
                    .map(script -> commits.send(script::load))
                    .toList();
            Future<byte[]> rights =
                    commits.send(Scripts.PROBE.run(ScriptOutputType.VALUE, new byte[][] {keys.probe()}, new byte[0][]));
            List<Future<Map<String, String>>> settings = Durability.SETTINGS.stream()
                    .map(setting -> commits.send(redis -> redis.configGet(setting)))
                    .toList();
            Optional<Future<Long>> waiting =
                    replicated ? Optional.of(commits.send(redis -> redis.waitForReplication(0, 1))) : Optional.empty();
            boolean followed = checkedRole(commits.await(deadline, role));
            for (Future<String> script : scripts) {
                commits.await(deadline, script);
            }
            checkRights(commits, rights, deadline);
            if (waiting.isPresent()) {
                checkRights(commits, waiting.get(), deadline);
            }
            List<String> weaknesses = weaknesses(commits, settings, replicated, deadline);
            return new Session(commits, links.get(1), keys, replicated, followed, weaknesses);
        } catch (CallFailedException e) {
            links.forEach(Link::close);
            throw new StoreException(named(master, e.getMessage()), e);
        }
    }

    /**
     * @param role what a server answered to ROLE
     * @return whether the master has replicas
     * @throws CallFailedException if it is not a master
     */
    static boolean checkedRole(List<Object> role) throws CallFailedException {
        if (!Topology.text(role.get(0)).equals("master")) {
            String of = role.size() > 2 ? " of " + Topology.text(role.get(1)) + ":" + role.get(2) : "";
            throw CallFailedException.refused("is a replica" + of + "; name the master, or its Sentinels", null);
        }
        return Replicas.areNamed(role);
    }

    private static void checkRights(Link link, Future<?> rights, Deadline deadline) throws CallFailedException {
        try {
            link.await(deadline, rights);
        } catch (CallFailedException e) {
            if (!e.isAnswered()) {
                throw e;
            }
            if (mayNot(e.getMessage())) {
                throw CallFailedException.refused(
                        "this user lacks permissions (" + e.getMessage() + "); see docs/5-operations/stores/redis.md",
                        e);
            } // else the server accepts no writes at the moment; commits will say so, and reads work
        }
    }

    private static boolean mayNot(String error) {
        return error.contains("NOPERM")
                || error.contains("permission")
                || error.contains("The user executing the script");
    }

    private static List<String> weaknesses(
            Link link, List<Future<Map<String, String>>> answers, boolean replicated, Deadline deadline)
            throws CallFailedException {
        Map<String, String> settings = new HashMap<>();
        try {
            for (Future<Map<String, String>> answer : answers) {
                settings.putAll(link.await(deadline, answer));
            }
            return Durability.weaknesses(settings, replicated);
        } catch (CallFailedException e) {
            if (!e.isAnswered()) {
                throw e;
            }
            return Durability.unknown(e.getMessage());
        }
    }

    private static String named(Topology.Master master, String message) {
        String name = "redis " + master.address();
        return message.contains(name) ? message : name + ": " + message;
    }

    boolean isOpen() {
        return commits.isOpen() && reads.isOpen();
    }

    Address address() {
        return commits.address();
    }

    @Override
    public void close() {
        commits.close();
        reads.close();
    }
}
