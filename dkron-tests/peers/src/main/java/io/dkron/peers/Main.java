package io.dkron.peers;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one scheduler as commands on standard input say, until that ends. Each is answered by one line:
 *
 * <ul>
 *   <li>{@code store N}: no-ops that are all due, of a scheduler that pauses
 *   <li>{@code run}: goes on until all are recorded as ended; seconds since the first started
 *   <li>{@code warm SECONDS}: stores and runs no-ops for so long
 *   <li>{@code together N TIMES}: N no-ops due at one second, some times; how late, as below
 *   <li>{@code every N}: so many no-ops in each second from now on; {@code false} if that cannot be had
 *   <li>{@code ran}: no-ops that ran so far
 *   <li>{@code late SINCE}: how late those due since that millisecond started, median and p99, in milliseconds
 * </ul>
 */
public final class Main {
    /** No multiple of the 5 s in which JobRunr polls, so that it meets each of them at another moment. */
    private static final int SECONDS_APART = 7;

    private static final int SECONDS_TO_STORE = 10;
    private static final int WARM_BACKLOG = 500;
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(60);

    private final Peer peer;
    /** How many one-off no-ops were stored. */
    private long once;

    private int recurring;

    private Main(Peer peer) {
        this.peer = peer;
    }

    /** @param args {@code quartz}, {@code db-scheduler} or {@code jobrunr}, and the JDBC URL of an empty database */
    public static void main(String[] args) throws Exception {
        Logger.getLogger("").setLevel(Level.WARNING);
        try (Peer peer = open(args[0], args[1]);
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            Main main = new Main(peer);
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                System.out.println(main.answer(line.split(" ")));
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1); // the schedulers' threads would go on
        }
        System.exit(0); // some leave threads behind
    }

    private static Peer open(String name, String url) throws Exception {
        return switch (name) {
            case "quartz" -> new QuartzPeer(url);
            case "db-scheduler" -> new DbSchedulerPeer(url);
            case "jobrunr" -> new JobRunrPeer(url);
            default ->
                throw new IllegalArgumentException(
                        "no scheduler " + name + "; there are quartz, db-scheduler and jobrunr");
        };
    }

    private String answer(String... words) throws Exception {
        return switch (words[0]) {
            case "store" -> store(Integer.parseInt(words[1]));
            case "run" -> run();
            case "warm" -> warmUp(Duration.ofSeconds(Long.parseLong(words[1])));
            case "together" -> together(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "every" -> every(Integer.parseInt(words[1]));
            case "ran" -> Long.toString(Runs.count());
            case "late" -> Runs.lateness(Instant.ofEpochMilli(Long.parseLong(words[1])));
            default -> throw new IllegalArgumentException("no command " + words[0]);
        };
    }

    private String store(int count) throws Exception {
        peer.pause();
        peer.once(count, Instant.now());
        once += count;
        Runs.forget();
        return "stored";
    }

    private String run() throws Exception {
        peer.resume();
        awaitAll();
        return Double.toString(Runs.seconds());
    }

    /** Keeps about two seconds of work stored ahead, so that a scheduler that polls rarely is busy too. */
    private String warmUp(Duration length) throws Exception {
        long start = System.nanoTime();
        long ranBefore = Runs.count();
        for (long nanos = 1; nanos < length.toNanos(); nanos = System.nanoTime() - start) {
            double perSecond = (Runs.count() - ranBefore) * 1e9 / nanos;
            if (once - Runs.count() < WARM_BACKLOG + 2 * perSecond) {
                peer.once(WARM_BACKLOG, Instant.now());
                once += WARM_BACKLOG;
                Runs.forget();
            } else {
                Thread.sleep(5);
            }
        }
        awaitAll();
        return "warm";
    }

    private String together(int count, int times) throws Exception {
        Instant second = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(SECONDS_TO_STORE);
        for (int i = 0; i < times; i++) {
            peer.once(count, second.plusSeconds((long) i * SECONDS_APART));
            once += count;
        }
        Runs.forget();
        awaitAll();
        return Runs.lateness(second);
    }

    /** Asks the database only when all have run, for that costs it time. */
    private void awaitAll() throws Exception {
        long ran = Runs.count();
        long silent = System.nanoTime();
        while (Runs.count() < once || peer.open() > 0) {
            Thread.sleep(5);
            if (Runs.count() > ran) {
                ran = Runs.count();
                silent = System.nanoTime();
            } else if (System.nanoTime() - silent > LONGEST_SILENCE.toNanos()) {
                throw new IllegalStateException(
                        "nothing ran for " + LONGEST_SILENCE + ", after " + ran + " of " + once + " no-ops");
            }
        }
    }

    private String every(int count) throws Exception {
        Runs.forget();
        boolean offered = peer.everySecond(recurring, count);
        recurring = count;
        return Boolean.toString(offered);
    }
}
