package io.dkron.core.job;

import java.util.Map;

/**
 * Estimates how much of a server's heap a job needs, rather too high than too low. A test compares the estimate with
 * real jobs. Pure.
 *
 * <p>An ordinary job needs about a thousand bytes on the leader: its objects, and its entries in the engine, the
 * catalog and the queue of due jobs. It shares many of its short texts with other jobs. Longer texts count twice, since
 * a second copy exists while a job is written after a run, and while a new leader reads the store.
 */
public final class Footprint {
    /** Jobs may use one part in {@value} of a server's heap. */
    public static final int HEAP_SHARE = 2;

    private static final int HEAP_STEP = 256; // MB
    private static final int JOB = 1_000;
    private static final int USUAL_TEXTS = 800; // included in JOB
    private static final int TEXT = 56; // a string and its array, without the characters
    static final int ENTRY = 40; // an entry of a map, without key and value
    static final int MAP = 80;
    private static final char LATIN_1 = 0xFF; // with any character above it, a string needs two bytes per character

    private Footprint() {}

    /** The estimate for a job with this definition, in bytes. */
    public static long of(JobDefinition job) {
        int known = job.footprint;
        if (known == 0) {
            known = (int) Math.min(Integer.MAX_VALUE, estimate(job));
            job.footprint = known;
        }
        return known;
    }

    private static long estimate(JobDefinition job) {
        long texts = 0;
        for (JobField<?> field : JobFields.all()) {
            texts += field.footprint(job);
        }
        return JOB + 2 * Math.max(0, texts - USUAL_TEXTS);
    }

    /** Tells the user how to make room for jobs that need so many bytes. */
    public static String remedy(long bytes) {
        long steps = (long)
                Math.ceil(bytes / (double) (1 << 20) * HEAP_SHARE * 1.1 / HEAP_STEP); // the JVM reserves some of it
        return "give every server more memory, for example DKRON_JAVA_OPTS=-Xmx" + Math.max(2, steps) * HEAP_STEP + "m";
    }

    static long map(Map<String, String> map) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : map.entrySet()) {
            bytes += ENTRY + text(entry.getKey()) + text(entry.getValue());
        }
        return bytes;
    }

    static long text(String text) {
        if (text.isEmpty()) {
            return 0;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LATIN_1) {
                return TEXT + 2L * text.length();
            }
        }
        return TEXT + text.length();
    }
}
