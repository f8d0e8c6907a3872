package io.dkron.core.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Engine time (protocol P17). It starts with the wall clock at the election and advances with the monotonic clock. It
 * approaches the wall clock by at most a tenth of the time that passes. A jump of the wall clock by more than 5 s
 * counts only if most reachable servers show the same time or, if no other server is reachable, after 60 s. So a wrong
 * clock neither starts jobs too early nor loses firings. Not thread-safe; only the engine's thread uses it.
 */
public final class TimeKeeper {
    /** A difference beyond this is a step, not drift. */
    public static final Duration STEP = Duration.ofSeconds(5);

    /** How long a step must hold before a server without others adopts it. */
    public static final Duration HOLD = Duration.ofSeconds(60);

    /** Maximum difference between clocks that agree. */
    public static final Duration AGREEMENT = Duration.ofSeconds(2);

    /**
     * Maximum age of the measured offsets of other servers. A step must last this long before it is compared with them,
     * so that all of them were measured after it.
     */
    public static final Duration FRESH = Duration.ofSeconds(10);

    private static final Duration STEP_BACK = STEP.negated();
    private static final long SLEW = 10; // one part in ten

    private Instant engine;
    private long lastNanos;
    private Duration step = Duration.ZERO;
    private long stepSinceNanos;
    private boolean stepping;

    /**
     * @param wall the wall clock now
     * @param nanos the monotonic clock now, as {@link System#nanoTime}
     */
    public TimeKeeper(Instant wall, long nanos) {
        engine = wall;
        lastNanos = nanos;
    }

    /**
     * The current engine time. It goes back only when a backward step of the wall clock is adopted.
     *
     * @param others how far the wall clock of each other reachable server is ahead of this one's, measured within the
     *     last {@link #FRESH}; empty if no server is reachable
     */
    public Instant now(Instant wall, long nanos, Map<String, Duration> others) {
        long passed = Math.max(0, nanos - lastNanos);
        lastNanos = Math.max(lastNanos, nanos);
        engine = engine.plusNanos(passed);
        Duration off = Duration.between(engine, wall);
        if (!isStep(off)) {
            stepping = false;
            engine = engine.plusNanos(slewed(off.toNanos(), passed));
        } else if (!stepping || isStep(off.minus(step))) {
            stepping = true;
            step = off;
            stepSinceNanos = nanos;
        } else if (adopts(Duration.ofNanos(nanos - stepSinceNanos), others.values())) {
            stepping = false;
            engine = wall;
        }
        return engine;
    }

    /** Whether the difference is beyond {@link #STEP}. Asked for each event, and {@link Duration#abs} takes a BigDecimal. */
    public static boolean isStep(Duration difference) {
        return difference.compareTo(STEP) > 0 || difference.compareTo(STEP_BACK) < 0;
    }

    private static boolean adopts(Duration held, Collection<Duration> others) {
        if (others.isEmpty()) {
            return held.compareTo(HOLD) >= 0;
        }
        long agreeing = 1 + others.stream().filter(TimeKeeper::agrees).count();
        return held.compareTo(FRESH) >= 0 && 2 * agreeing > 1 + others.size();
    }

    private static boolean agrees(Duration ahead) {
        return ahead.abs().compareTo(AGREEMENT) <= 0;
    }

    private static long slewed(long off, long passed) {
        long most = passed / SLEW;
        return Math.max(-most, Math.min(most, off));
    }

    /** Resets engine time to the wall clock, at an election, when no decision depends on the old time yet. */
    public void restart(Instant wall, long nanos) {
        engine = wall;
        lastNanos = nanos;
        stepping = false;
    }

    /**
     * Whether a server with this wall clock may lead. Not if a majority of the reachable servers agrees on another
     * time, with a tolerance of {@link #AGREEMENT}. Without such a majority, for instance with two servers, it is
     * unclear which clock is wrong, and all may lead. Pure, safe from any thread.
     *
     * @param others as of {@link #now}
     */
    public static boolean eligible(Map<String, Duration> others) {
        int majority = (1 + others.size()) / 2 + 1;
        List<Duration> ahead = others.values().stream().sorted().toList();
        for (int i = 0; i + majority <= ahead.size(); i++) {
            Duration first = ahead.get(i);
            Duration last = ahead.get(i + majority - 1);
            boolean together = last.minus(first).compareTo(AGREEMENT) <= 0;
            if (together && (first.compareTo(AGREEMENT) > 0 || last.negated().compareTo(AGREEMENT) > 0)) {
                return false;
            }
        }
        return true;
    }
}
