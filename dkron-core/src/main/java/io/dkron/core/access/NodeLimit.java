package io.dkron.core.access;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Limits a grant to nodes: a job that is saved with it must have these tags, so it only runs on nodes that have them.
 * The one entry that is no tag of a job is {@code dkron_server=any}, which allows servers. A version that does not know
 * this keeps the entry, and requires a tag that no node has.
 *
 * @param tags empty for all nodes
 */
public record NodeLimit(SortedMap<String, String> tags) {
    private static final int MAX_TAGS = 16;
    private static final Pattern WORD = Pattern.compile("[^\\p{Cc}\\p{Z}:=@*,]{1,128}");

    private static final String ANY = "any";

    public static final NodeLimit NONE = new NodeLimit(new TreeMap<>());

    public NodeLimit {
        check(tags).orThrow();
        tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    }

    /** The limit to these tags, or the problems of the field {@code nodes}. */
    public static Validated<NodeLimit> of(Map<String, String> tags) {
        return check(tags).orValue(() -> new NodeLimit(new TreeMap<>(tags)));
    }

    /** Reads tags in the form {@code key=value}; empty if one is invalid or a key occurs twice. */
    static Optional<NodeLimit> parse(List<String> pairs) {
        SortedMap<String, String> tags = new TreeMap<>();
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2 || tags.put(parts[0], parts[1]) != null) {
                return Optional.empty();
            }
        }
        return check(tags).isEmpty() ? Optional.of(new NodeLimit(tags)) : Optional.empty();
    }

    private static Problems check(Map<String, String> tags) {
        Problems problems = new Problems();
        if (tags.size() > MAX_TAGS) {
            problems.add("nodes", "must have at most " + MAX_TAGS + " tags");
            return problems;
        }
        tags.forEach((key, value) -> problems.unless(
                WORD.matcher(key).matches() && WORD.matcher(value).matches(),
                "nodes",
                "must be tags such as team=billing, without a count: key and value have 1 to 128 characters, but no"
                        + " space and none of : = @ * ,"));
        return problems;
    }

    /** The limit that all these grants have in common; {@link #NONE} if they differ. */
    public static NodeLimit sharedBy(List<Grant> grants) {
        List<NodeLimit> limits = grants.stream().map(Grant::nodes).distinct().toList();
        return limits.size() == 1 ? limits.get(0) : NONE;
    }

    public boolean isNone() {
        return tags.isEmpty();
    }

    /** Whether the job has all the tags. It may add counts, as in {@code billing:1}, and further tags. */
    public boolean allows(JobDefinition job) {
        return required().tags.entrySet().stream()
                .allMatch(tag ->
                        tag.getValue().equals(TargetSelector.value(job.tags().getOrDefault(tag.getKey(), ""))));
    }

    /** Only the tags that a job must have. */
    public NodeLimit required() {
        SortedMap<String, String> required = new TreeMap<>(tags);
        return required.remove(Member.SERVER_TAG, ANY) ? new NodeLimit(required) : this;
    }

    /** Whether it names servers: beside agents, or as the only nodes. */
    public boolean allowsServers() {
        String value = tags.get(Member.SERVER_TAG);
        return ANY.equals(value) || "true".equals(value);
    }

    /** The same limit, with servers allowed. */
    public NodeLimit withServers() {
        SortedMap<String, String> wider = new TreeMap<>(tags);
        wider.put(Member.SERVER_TAG, ANY);
        return wider.size() > MAX_TAGS ? this : new NodeLimit(wider);
    }

    /** The tags as {@code key=value}, with this text between them. */
    public String text(String separator) {
        return tags.entrySet().stream()
                .map(tag -> tag.getKey() + "=" + tag.getValue())
                .collect(Collectors.joining(separator));
    }
}
