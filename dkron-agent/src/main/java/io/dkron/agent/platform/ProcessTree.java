package io.dkron.agent.platform;

import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A process and its descendants, on any system. A process stays a member once it was seen, since the link to it is lost when its
 * parent ends. Not thread-safe.
 */
public final class ProcessTree {
    private static final Pattern ID = Pattern.compile("(\\d{1,18}):(\\d{1,18})");

    /** With their start times, which tell them from later processes with the same pid. Parents come first. */
    private final Map<ProcessHandle, Instant> members = new LinkedHashMap<>();

    private ProcessTree() {}

    public static ProcessTree of(ProcessHandle root) {
        ProcessTree tree = new ProcessTree();
        tree.add(root, start -> true);
        return tree;
    }

    /** The processes of {@link #ids} that are still alive. */
    public static ProcessTree find(String ids) {
        ProcessTree tree = new ProcessTree();
        ID.matcher(ids)
                .results()
                .forEach(id -> ProcessHandle.of(Long.parseLong(id.group(1)))
                        .ifPresent(process ->
                                tree.add(process, start -> start.toEpochMilli() == Long.parseLong(id.group(2)))));
        return tree;
    }

    private void add(ProcessHandle process, Predicate<Instant> startFits) {
        if (!members.containsKey(process)) {
            process.info().startInstant().filter(startFits).ifPresent(start -> members.put(process, start));
        }
    }

    /** Adds new descendants, and drops members that have ended. Reads the system's whole process list. */
    public void refresh() {
        Set<ProcessHandle> covered = new HashSet<>();
        new LinkedHashMap<>(members).forEach((member, since) -> {
            if (!covered.contains(member) && member.isAlive()) {
                covered.addAll(addDescendants(member, since));
            }
        });
        members.keySet().removeIf(member -> !member.isAlive());
    }

    /** On Windows, the orphans of an earlier process with the same pid can be among them. */
    private List<ProcessHandle> addDescendants(ProcessHandle parent, Instant since) {
        List<ProcessHandle> descendants = parent.descendants().toList();
        descendants.forEach(child -> add(child, start -> !start.isBefore(since)));
        return descendants;
    }

    /** Sends TERM or KILL to all members, parents first, so that no script goes on to its next step. Windows has only KILL. */
    public void destroy(boolean forcibly) {
        Map<ProcessHandle, Instant> alive = new LinkedHashMap<>(members);
        alive.keySet().removeIf(member -> !(forcibly ? member.destroyForcibly() : member.destroy()));
        alive.forEach(this::addDescendants); // those that started since the last refresh
    }

    /** Whether all members have ended, after a pause of this length if any is alive. */
    public boolean awaitEnd(long millis) throws InterruptedException {
        if (members.keySet().stream().anyMatch(ProcessHandle::isAlive)) {
            Thread.sleep(millis);
        }
        return members.keySet().stream().noneMatch(ProcessHandle::isAlive);
    }

    /** As of the last refresh. */
    public List<Long> pids() {
        return members.keySet().stream().map(ProcessHandle::pid).toList();
    }

    /** One line that identifies the members, also to another process. */
    public String ids() {
        return members.entrySet().stream()
                .map(member -> member.getKey().pid() + ":" + member.getValue().toEpochMilli())
                .collect(Collectors.joining(" "));
    }
}
