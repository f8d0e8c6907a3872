package io.dkron.core.chain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.JobName;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The ids of chain runs, and the names of their records. An id begins with a hash of its root's uid and goes on with the
 * complement of the root's group number, so that the store lists the chain runs of a root together and newest first.
 */
public final class ChainRunIds {
    private static final int ROOT_LENGTH = 12;
    private static final String TASKS = "/tasks";
    private static final Pattern FORM = Pattern.compile("[0-9a-f]{12}-[0-9a-f]{16}(-1)?");

    private ChainRunIds() {}

    /** The id of the chain run that begins with the start of this group. */
    public static String of(String rootUid, long group) {
        return prefixOf(rootUid) + HexFormat.of().toHexDigits(Long.MAX_VALUE - group);
    }

    /** The id of a chain run that begins with the end of this group, which may have had another chain run before. */
    public static String late(String rootUid, long group) {
        return of(rootUid, group) + "-1";
    }

    /** The id of the chain run of a pipeline's task. It has a prefix of its own, so that readers of days never pass those of tasks. */
    public static String ofTask(String headUid, long group) {
        return of(headUid + TASKS, group);
    }

    /** The {@link #prefixOf} this root, and the prefix of the chain runs of its tasks. */
    public static Stream<String> allPrefixesOf(String rootUid) {
        return Stream.of(prefixOf(rootUid), prefixOf(rootUid + TASKS));
    }

    /** What the ids of this root's chain runs begin with, except those of tasks. */
    public static String prefixOf(String rootUid) {
        return hash(rootUid).substring(0, ROOT_LENGTH) + "-";
    }

    /** The {@link #prefixOf} the root of this chain run. */
    public static String prefixIn(String id) {
        return id.substring(0, ROOT_LENGTH + 1);
    }

    public static boolean isValid(String id) {
        return FORM.matcher(id).matches();
    }

    /** What the names of all steps of the chain run begin with. */
    public static String steps(String id) {
        return id + "/";
    }

    public static String step(String id, JobName job) {
        return steps(id) + job(job);
    }

    /** The id of the workspace of this head's steps. It belongs to the head's run, also in a chain run that a repair has made. */
    public static String workspace(ChainStep head) {
        String id = of(head.uid(), head.run().orElseThrow().group());
        return id + "-" + hash(id).substring(0, ROOT_LENGTH);
    }

    /** Whether {@link #workspace} can return this name. It cannot return those of ordinary folders, such as {@code db} or {@code 2024}. */
    public static boolean isWorkspace(String name) {
        return name.matches(FORM.pattern() + "-[0-9a-f]{12}");
    }

    /** What the names of the job's {@link PeriodJoin}s begin with. */
    public static String periods(String jobUid) {
        return hash(jobUid) + "/";
    }

    /** Stands for the job in the name of a record. Its own name may be too long for a store's key. */
    public static String job(JobName job) {
        return hash(job.value());
    }

    private static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().replace("-", "");
    }
}
