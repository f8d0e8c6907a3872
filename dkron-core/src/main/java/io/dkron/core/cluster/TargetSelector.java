package io.dkron.core.cluster;

import io.dkron.core.job.TagCounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Selects the members on which a job runs: live members with all of the job's tags. If tags have counts, the smallest
 * one limits the number of members. Pure, except for the random source.
 */
public final class TargetSelector {
    private static final Comparator<Member> BY_NAME = Comparator.comparing(Member::name);

    private TargetSelector() {}

    /** So many of the members at random, ordered by name. */
    public static List<Member> pick(List<Member> matching, int count, RandomGenerator random) {
        List<Member> pool = new ArrayList<>(matching);
        for (int i = 0; i < count; i++) { // the first steps of a Fisher-Yates shuffle
            int j = i + random.nextInt(pool.size() - i);
            Member chosen = pool.get(j);
            pool.set(j, pool.get(i));
            pool.set(i, chosen);
        }
        List<Member> chosen = new ArrayList<>(pool.subList(0, count));
        chosen.sort(BY_NAME);
        return List.copyOf(chosen);
    }

    /** Whether the tags limit the number of members. */
    public static boolean counted(SortedMap<String, String> tags) {
        return count(tags) < Integer.MAX_VALUE;
    }

    /** The live members with all tags, ordered by name; ignores counts. */
    public static List<Member> matching(SortedMap<String, String> tags, Collection<Member> members, String region) {
        return matching(tags, members, region, Member::alive);
    }

    /** The members with all tags that are {@link Member#away}, ordered by name; empty if a count is invalid. */
    public static List<Member> away(SortedMap<String, String> tags, Collection<Member> members, String region) {
        return count(tags) < 1 ? List.of() : matching(tags, members, region, Member::away);
    }

    /** Whether a job with these tags can run on more than {@code members} members. */
    public static boolean wantsMoreThan(int members, SortedMap<String, String> tags) {
        return members < count(tags);
    }

    private static List<Member> matching(
            SortedMap<String, String> tags, Collection<Member> members, String region, Predicate<Member> wanted) {
        List<Member> found = new ArrayList<>(members.size());
        for (Member member : members) {
            if (wanted.test(member) && inRegion(member, region) && accepts(member, tags)) {
                found.add(member);
            }
        }
        found.sort(BY_NAME);
        return Collections.unmodifiableList(found);
    }

    /** @param region empty for all regions */
    public static boolean inRegion(Member member, String region) {
        return region.isEmpty() || region.equals(member.tags().getOrDefault("region", region));
    }

    /** Whether the member runs jobs and has all these tags; ignores counts, its status and its region. */
    public static boolean accepts(Member member, Map<String, String> tags) {
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            if (!value(tag.getValue()).equals(member.tags().get(tag.getKey()))) {
                return false;
            }
        }
        return member.runsJobs();
    }

    /** The value of a job's tag without its count. */
    public static String value(String tag) {
        int colon = tag.indexOf(':');
        return colon < 0 ? tag : tag.substring(0, colon);
    }

    /** The smallest count of the tags; {@code Integer.MAX_VALUE} if there is none, 0 if one is invalid. */
    public static int count(Map<String, String> tags) {
        return TagCounts.smallest(tags);
    }
}
