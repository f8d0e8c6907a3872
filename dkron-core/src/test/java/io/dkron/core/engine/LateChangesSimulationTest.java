package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Account;
import io.dkron.core.access.Grant;
import io.dkron.core.engine.LateChangeChecker.Sent;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.secret.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Clients change the same few things without waiting for each other, while servers stall, die and are cut off, and clocks
 * are stepped (protocol P16).
 */
class LateChangesSimulationTest {
    /** A tenth of what the main simulation is asked for; the usual run asks for none. */
    private static final int SEEDS = Math.max(6, Integer.getInteger("dkron.simulation.seeds", 0) / 10);

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Which commit a server puts into the receipt of a change. */
    private enum Receipts {
        /** The newest from before the change arrived. */
        RIGHT,
        /** The newest when the change is forwarded, as if the server had not noticed a stall. */
        TOO_NEW,
        NONE
    }

    @Test
    void p16LateChangesAreDoneUnlessTheyWouldUndoANewerOne() {
        List<Clients> runs = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> run(seed, Receipts.RIGHT))
                .toList();
        for (int i = 0; i < runs.size(); i++) {
            assertThat(runs.get(i).cluster.history.violations)
                    .as("seed %d", i + 1)
                    .isEmpty();
        }
        assertThat(runs.stream().mapToInt(run -> run.doneLate).sum()).isPositive();
        assertThat(runs.stream().mapToInt(run -> run.refused).sum()).isPositive();
    }

    @Test
    void p16TheCheckerNoticesAnUndoneChangeAndANeedlessRefusal() {
        assertThat(run(3, Receipts.TOO_NEW).cluster.history.violations).anyMatch(v -> v.startsWith("P16 undoes"));
        assertThat(run(3, Receipts.NONE).cluster.history.violations).anyMatch(v -> v.startsWith("P16 refused"));
    }

    private static Clients run(long seed, Receipts receipts) {
        SimulatedCluster cluster = new SimulatedCluster(seed, seed % 3 == 1 ? 1 : 3, 2, SimulatedCluster.Sabotage.NONE);
        Clients clients = new Clients(cluster, receipts);
        cluster.simulation.runFor(Duration.ofSeconds(3));
        cluster.network.faulty = true;
        Mischief mischief = new Mischief(cluster);
        clients.next();
        cluster.simulation.runFor(Duration.ofMinutes(5));
        mischief.stop();
        return clients;
    }

    private record Change(String target, BiFunction<Instant, Request, Event.Command> event) {}

    /** The clients, and what their servers do on the way to the leader. */
    private static final class Clients {
        final SimulatedCluster cluster;
        int doneLate;
        int refused;
        private final Simulation simulation;
        private final LateChangeChecker checker;
        private final Receipts receipts;
        private int ids;

        Clients(SimulatedCluster cluster, Receipts receipts) {
            this.cluster = cluster;
            this.simulation = cluster.simulation;
            this.receipts = receipts;
            checker = new LateChangeChecker(cluster.layout.keys(), cluster.history::violation);
            cluster.history.watchers.add(checker::applied);
        }

        void next() {
            String id = "r" + ++ids;
            Change change = any(id);
            Sent sent = new Sent(id, change.target(), simulation.nanos(), checker.position());
            checker.received(sent);
            Duration stall = simulation.oneIn(3) ? simulation.millis(0, 9_000) : Duration.ZERO;
            simulation.after(stall, () -> forward(sent, change));
            simulation.after(simulation.millis(1, 1_000), this::next);
        }

        private Duration age(Sent sent) {
            return Duration.ofNanos(simulation.nanos() - sent.receivedNanos());
        }

        private void forward(Sent sent, Change change) {
            cluster.ask(now -> change.event().apply(now, request(sent, now)), outcome -> {
                if (outcome instanceof Outcome.TooLate) {
                    refused++;
                    checker.refused(sent);
                } else if (outcome.done() && age(sent).compareTo(LateChangeChecker.CONCURRENT) > 0) {
                    doneLate++;
                }
                // Now and then the answer counts as lost, so that changes which were done come again.
                boolean again = outcome instanceof Outcome.NoLeader
                        || outcome instanceof Outcome.Unavailable
                        || simulation.oneIn(5);
                if (again && age(sent).compareTo(PATIENCE) < 0) {
                    simulation.after(simulation.millis(50, 2_000), () -> forward(sent, change));
                }
            });
        }

        private Request request(Sent sent, Instant now) {
            Request request = Request.system(
                    sent.id(), false, now.plus(LateChangeChecker.CONCURRENT).minus(age(sent)));
            return switch (receipts) {
                case RIGHT -> request.with(new Receipt(now, sent.position()));
                case TOO_NEW -> request.with(new Receipt(now, checker.position()));
                case NONE -> request;
            };
        }

        private Change any(String id) {
            String name = simulation.oneIn(2) ? "a" : "b";
            JobName job = new JobName(name);
            boolean yes = simulation.oneIn(3);
            JobDefinition definition = Bench.manual(name).owner(id).build();
            Optional<Secret> secret = Optional.of(new Secret(name, "c2VhbGVk", "k1", List.of(), Bench.START, id))
                    .filter(s -> !yes);
            Optional<WorkCalendar> calendar = Optional.of(
                            WorkCalendar.of(name, Map.of("days", List.of("01-1" + ids % 10))))
                    .filter(c -> !yes);
            Account user = new Account(
                    Account.Kind.USER,
                    name,
                    List.of(Grant.parse("admin").orElseThrow()),
                    id,
                    Bench.START,
                    "",
                    Optional.empty(),
                    Optional.empty());
            AccountChange account =
                    yes ? new AccountChange.Remove(user.id()) : new AccountChange.Put(user, Optional.empty());
            return switch (simulation.random.nextInt(8)) {
                case 0, 1 ->
                    new Change(
                            "job " + name,
                            (now, r) -> new Event.Save(now, r, definition, List.of(), Condition.NONE, false, false));
                case 2 -> new Change("job " + name, (now, r) -> new Event.Delete(now, r, job, Condition.NONE, yes));
                case 3 ->
                    new Change(
                            "job " + name, (now, r) -> new Event.Toggle(now, r, job, Condition.NONE, Optional.empty()));
                case 4 -> new Change("pause", (now, r) -> new Event.Pause(now, r, yes));
                case 5 ->
                    new Change(
                            "secret " + name,
                            (now, r) -> EngineSamples.changeSecret(now, r, name, secret, Optional.empty()));
                case 6 ->
                    new Change(
                            "calendar " + name,
                            (now, r) -> EngineSamples.changeCalendar(now, r, name, calendar, Condition.NONE));
                default -> new Change("user " + name, (now, r) -> new Event.ChangeAccess(now, r, List.of(account)));
            };
        }
    }
}
