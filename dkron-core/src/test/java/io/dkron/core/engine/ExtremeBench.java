package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.queue.Pool;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.upkeep.StoreCheck;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** An engine with two nodes and all that the examples of {@link JobFields} refer to. It notes what was accepted. */
final class ExtremeBench {
    private static final Duration SLOW = Duration.ofMillis(200);

    final Bench bench = Bench.led();
    final Random random;
    final Set<Class<?>> acceptedCommands = new HashSet<>();
    final Set<String> acceptedFields = new HashSet<>();
    private final List<JobName> extremeJobs = new ArrayList<>();
    private int names;
    private int notified;

    ExtremeBench(long seed) {
        random = new Random(seed);
        bench.settings = bench.settings.telling(NoticeRules.NONE.on(EnumSet.allOf(Notification.Channel.class)));
        bench.members(bench.member("node1", Map.of("role", "db")), bench.member("node2", Map.of("role", "db")));
        bench.restart(MissedFirings.Reason.DOWN);
        put(StoredKinds.POOLS, "db", new Pool("db", 1_000_000, List.of()));
        put(StoredKinds.SECRETS, "deploy-hook", new Secret("deploy-hook", "c2VhbGVk", "k1", List.of(), now(), ""));
        put(StoredKinds.CALENDARS, "holidays", WorkCalendar.of("holidays", json("{'days':['03-02','12-31']}")));
        put(StoredKinds.CALENDARS, "trading-days", WorkCalendar.of("trading-days", json("{'weekdays':['SUN']}")));
        Stream.of("export", "extract", "rates").forEach(parent -> bench.save(Bench.every(parent, 5)));
        acceptedCommands.clear();
    }

    Instant now() {
        return bench.now;
    }

    Request request() {
        return bench.request();
    }

    String newName() {
        return "job" + ++names;
    }

    /** Saves an ordinary job, for a command that needs one with these fields. */
    JobName newJob(String fields) {
        Map<String, Object> job = json("{'name':'" + newName() + "','schedule':'@daily','executor':'shell'}");
        job.putAll(json(fields));
        JobDefinition definition = ExtremeJobs.read(job);
        assertThat(bench.save(definition.with())).isInstanceOf(Outcome.Saved.class);
        return definition.name();
    }

    /** One of the jobs with extreme values, if there is any; it may have been deleted. */
    JobName anyJob() {
        return extremeJobs.isEmpty() ? newJob("{}") : extremeJobs.get(random.nextInt(extremeJobs.size()));
    }

    void save(String field, Object value) {
        String name = random.nextInt(5) == 0 ? anyJob().value() : newName();
        Map<String, Object> mixed = ExtremeJobs.with(ExtremeValues.with(Map.of("name", name), field, value), random);
        // The engine may refuse one of the other fields, such as a calendar that does not exist.
        if (save(mixed) || save(ExtremeJobs.only(ExtremeValues.with(Map.of("name", newName()), field, value)))) {
            acceptedFields.add(field);
        }
    }

    private boolean save(Map<String, Object> fields) {
        JobDefinition job = ExtremeJobs.read(fields);
        send(new Event.Save(now(), request(), job, List.of(), Condition.NONE, false, true));
        boolean run = random.nextBoolean();
        boolean saved = send(new Event.Save(now(), request(), job, List.of(), Condition.NONE, run, false));
        if (saved) {
            extremeJobs.add(job.name());
        }
        return saved;
    }

    <T> void put(StoredKind<T> kind, String name, T value) {
        send(new Event.CheckRecord(now(), request(), RecordChange.of(kind, name, Optional.of(value))));
        send(new Event.ChangeRecord(now(), request(), RecordChange.of(kind, name, Optional.of(value))));
    }

    /** Returns whether the command was accepted. */
    boolean send(Event.Command command) {
        timed(command.getClass().getSimpleName(), () -> bench.step(command));
        if (command instanceof Event.AcceptRollback) {
            bench.elect(MissedFirings.Reason.ROLLBACK); // the next leadership answers it
        }
        boolean accepted = bench.answers(command.request()).stream().anyMatch(Outcome::done);
        if (accepted) {
            acceptedCommands.add(command.getClass());
        }
        return accepted;
    }

    /** Runs the job, and fails it on all nodes. */
    void fail(JobName job) {
        bench.run(job.value());
        List<RunOrder> orders =
                bench.orders.stream().filter(order -> order.job().equals(job)).toList();
        bench.orders.removeAll(orders);
        orders.forEach(order -> bench.finish(order, ExecutionState.FAILED));
    }

    /** Moves the clock. Then most runs end, in success or failure, and notifications are delivered. */
    void pass(Duration time) {
        timed("a tick after " + time, () -> bench.pass(time));
        List<RunOrder> orders = List.copyOf(bench.orders);
        bench.orders.clear();
        for (RunOrder order : orders) {
            if (random.nextInt(5) == 0) {
                bench.orders.add(order);
            } else {
                ExecutionState end = random.nextBoolean() ? ExecutionState.SUCCESS : ExecutionState.FAILED;
                timed("a result", () -> bench.finish(order, end));
            }
        }
        List<Effect.Notify> notices = bench.all(Effect.Notify.class);
        while (notified < notices.size()) {
            bench.step(new Event.Notified(now(), notices.get(notified++).key(), Optional.empty()));
        }
    }

    void restart() {
        check();
        timed("a restart", () -> bench.restart(MissedFirings.Reason.DOWN));
    }

    void check() {
        assertThat(bench.all(Effect.Reload.class)).as("lost commits").allMatch(Effect.Reload::accepted);
        List<StoreCheck.Finding> findings = new ArrayList<>();
        StoreCheck.run(bench.store, bench.layout, findings::add);
        assertThat(findings).isEmpty();
        assertThat(new Entries(bench.store, bench.layout.keys().root() + "_dkron/quarantine/", "", 10))
                .toIterable()
                .extracting(Entry::key)
                .isEmpty();
    }

    /** Only prints, since speed depends on the machine. The time includes the commits that follow from the step. */
    private static void timed(String what, Runnable step) {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        step.run();
        Duration took = Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before);
        if (took.compareTo(SLOW) > 0) {
            System.out.println("slow step: " + what + " took " + took.toMillis() + " ms of CPU");
        }
    }
}
