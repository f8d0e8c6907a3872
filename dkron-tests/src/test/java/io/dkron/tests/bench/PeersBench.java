package io.dkron.tests.bench;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.dkron.tests.bench.Contender.Lateness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Dkron beside other schedulers for Java, one after the other on this machine: {@code PeersBench [EXECUTIONS [NAME...]]}.
 * Each runs a burst cold, and again after a {@link WarmPhase}. Prints a table with a line for each, as soon as it is measured.
 */
public final class PeersBench {
    private static final List<String> ALL = List.of(
            "quartz",
            "db-scheduler",
            "jobrunr",
            "dkron",
            "dkron-postgres",
            "dkron-worker",
            "dkron-worker-postgres",
            "tasks",
            "tasks-postgres",
            "tasks-worker");
    private static final int TOGETHER = 1_000;
    private static final int TIMES = 3;
    /** Recurring no-ops a second, tried one after the other until a scheduler falls behind. */
    private static final int[] STEPS = {100, 250, 500, TOGETHER, 2_000, 4_000, 8_000};
    /** Steps below this part of what a scheduler can do at once are left out: they only take time. */
    private static final double EASY = 0.125;

    /** A first small burst loads the classes, and tells how large a burst Quartz gets, which would take minutes. */
    private static final int FIRST_BURST = 1_000;

    private static final int SECONDS_OF_A_BURST = 20;
    private static final int SETTLE_MILLIS = 2_950;
    private static final int STEP_SECONDS = 5;
    /** Of the no-ops that are due; the rest is what two readings of a counter may be off. */
    private static final double KEEPS_UP = 0.98;

    private final Path base;

    private PeersBench(Path base) {
        this.base = base;
    }

    /** See the class. */
    public static void main(String[] args) throws IOException {
        String count = args.length > 0 ? args[0] : "20000";
        List<String> names = args.length > 1 ? List.of(args).subList(1, args.length) : ALL;
        if (!count.matches("[1-9][0-9]{2,6}") || !ALL.containsAll(names)) {
            System.err.println("usage: peers [EXECUTIONS [NAME...]], with 100 or more executions and names of " + ALL);
            System.exit(2);
        }
        PeersBench bench = new PeersBench(Files.createTempDirectory("dkron-bench"));
        line(
                "| scheduler | burst | cold: executions/s | processor time each | warm: executions/s | processor time each"
                        + " | %,d due at once: late, p50, p99 | %,d `@every 1s`:"
                        + " late, p50, p99 | `@every 1s` that it keeps up with |",
                TOGETHER, TOGETHER);
        line("|---".repeat(9) + "|");
        names.forEach(name -> bench.measure(name, Integer.parseInt(count)));
        System.exit(0); // clients of the JDK keep threads
    }

    private static void line(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    private Contender open(String name) {
        return switch (name) {
            case "dkron" -> new DkronContender(base.resolve(name), Optional.empty(), false);
            case "dkron-worker" -> new DkronContender(base.resolve(name), Optional.empty(), true);
            case "dkron-worker-postgres" ->
                new DkronContender(base.resolve(name), Optional.of(new OwnPostgres()), true);
            case "dkron-postgres" -> new DkronContender(base.resolve(name), Optional.of(new OwnPostgres()), false);
            case "tasks" -> new TaskContender(base.resolve(name), Optional.empty(), false);
            case "tasks-worker" -> new TaskContender(base.resolve(name), Optional.empty(), true);
            case "tasks-postgres" -> new TaskContender(base.resolve(name), Optional.of(new OwnPostgres()), false);
            default -> new PeerContender(name, Path.of(System.getProperty("dkron.peers")));
        };
    }

    private record Burst(double perSecond, double millisEach) {
        static Burst of(Contender contender, int executions) {
            contender.store(executions);
            double before = ProcessorTime.of(contender.processes());
            double seconds = contender.run();
            double used = ProcessorTime.of(contender.processes()) - before;
            return new Burst(executions / seconds, used * 1e3 / executions);
        }

        String cells() {
            return String.format(Locale.ROOT, "%,.0f | %.2f ms", perSecond, millisEach);
        }
    }

    private void measure(String name, int most) {
        try (Contender contender = open(name)) {
            Burst first = Burst.of(contender, Math.min(most, FIRST_BURST));
            int fitting = (int) Math.ceil(first.perSecond() * SECONDS_OF_A_BURST / 1_000) * 1_000;
            int executions = name.equals("quartz") ? Math.min(most, fitting) : most;
            Burst cold = Burst.of(contender, executions);
            contender.warmUp(WarmPhase.length());
            Burst warm = Burst.of(contender, executions);
            Lateness together = contender.together(TOGETHER, TIMES);
            line(
                    "| %s | %,d | %s | %s | %s | %s |",
                    name,
                    executions,
                    cold.cells(),
                    warm.cells(),
                    text(together),
                    recurring(contender, warm.perSecond()));
        }
    }

    private static String text(Lateness late) {
        return String.format(Locale.ROOT, "%,.0f, %,.0f ms", late.median(), late.p99());
    }

    /** The last two columns. @param most executions a second that it can do */
    private static String recurring(Contender contender, double most) {
        String late = "behind";
        int kept = 0;
        for (int jobs : IntStream.of(STEPS)
                .filter(step -> step >= Math.min(TOGETHER, most * EASY))
                .toArray()) {
            if (!contender.every(jobs)) {
                return "not offered | not offered";
            }
            // Read shortly before a second begins, when all of the last one should have run.
            Instant from = Instant.now().truncatedTo(SECONDS).plusMillis(SETTLE_MILLIS);
            Clock.sleepUntil(from);
            long before = contender.ran();
            Clock.sleepUntil(from.plusSeconds(STEP_SECONDS));
            double ran = (contender.ran() - before) * 1.0 / STEP_SECONDS;
            if (ran < KEEPS_UP * jobs) {
                return String.format(Locale.ROOT, "%s | %,d (of %,d: %,.0f)", late, kept, jobs, ran);
            }
            if (jobs == TOGETHER) {
                late = text(contender.late(from));
            }
            kept = jobs;
        }
        return String.format(Locale.ROOT, "%s | %,d or more", late, kept);
    }
}
