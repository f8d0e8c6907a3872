package io.dkron.agent.platform;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The processes of a run: the members of its group, and their descendants that have left it. A process stays a member once it was
 * seen. Not thread-safe.
 */
public final class ProcessTree {
    private static final System.Logger LOG = System.getLogger(ProcessTree.class.getName());
    private static final Pattern ID = Pattern.compile("(\\d{1,18}):(\\d{1,18})");

    /** With their start times, which tell them from later processes with the same pid. Parents come first. */
    private final Map<ProcessHandle, Instant> members = new LinkedHashMap<>();

    /** Dropped once it is empty, since its id can then be reused. */
    private Optional<ProcessGroup> group;

    private ProcessTree(Optional<ProcessGroup> group) {
        this.group = group;
    }

    public static ProcessTree of(LaunchedProcess first) {
        ProcessTree tree = new ProcessTree(Optional.of(first.group()));
        ProcessHandle.of(first.pid()).ifPresent(root -> tree.add(root, start -> true));
        return tree;
    }

    /** The processes of {@link #ids} that are still alive, and those of the group. */
    public static ProcessTree find(String ids, Optional<ProcessGroup> group) {
        ProcessTree tree = new ProcessTree(group);
        ID.matcher(ids)
                .results()
                .forEach(id -> ProcessHandle.of(Long.parseLong(id.group(1)))
                        .ifPresent(process ->
                                tree.add(process, start -> start.toEpochMilli() == Long.parseLong(id.group(2)))));

        tree.refreshGroup();
        return tree;
    }

    private void add(ProcessHandle process, Predicate<Instant> startFits) {
        if (!members.containsKey(process)) {
            ProcessInspector.startOf(process).filter(startFits).ifPresent(start -> members.put(process, start));
        }
    }

    /** Adds the members of the group. On POSIX that starts a program, so it is done only after a stop or a restart. */
    public void refreshGroup() {
        int known = members.size();
        groupPids().forEach(pid -> ProcessHandle.of(pid).ifPresent(process -> add(process, start -> true)));
        if (members.size() > known) {
            refresh();
        }
    }

    private List<Long> groupPids() {
        try {
            List<Long> pids = group.isPresent() ? group.get().pids() : List.of();
            if (pids.isEmpty()) {
                group = Optional.empty();
            }
            return pids;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "process group not listed group=" + groupId(), e);
            return List.of();
        }
    }

    private void killGroup(ProcessGroup target) {
        try {
            target.kill();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "process group not killed group=" + target.id(), e);
        }
    }

    /** Empty if the group has ended. */
    public String groupId() {
        return group.map(ProcessGroup::id).orElse("");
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
        List<ProcessHandle> descendants = ProcessInspector.descendantsOf(parent);
        descendants.forEach(child -> add(child, start -> !start.isBefore(since)));
        return descendants;
    }

    /** Sends TERM or KILL to all members, parents first, so that no script goes on to its next step. Windows has only KILL. */
    public void destroy(boolean forcibly) {
        if (forcibly) {
            group.ifPresent(this::killGroup);
        }
        Map<ProcessHandle, Instant> alive = new LinkedHashMap<>(members);
        alive.keySet().removeIf(member -> !(forcibly ? member.destroyForcibly() : member.destroy()));
        alive.forEach(this::addDescendants); // those that started since the last refresh
    }

    /** Whether all members have ended, after a pause of this length if any is alive. */
    public boolean awaitEnd(long millis) throws InterruptedException {
        if (!hasEnded()) {
            Thread.sleep(millis);
        }
        return hasEnded();
    }

    private boolean hasEnded() {
        if (members.keySet().stream().anyMatch(ProcessHandle::isAlive)) {
            return false;
        }
        refreshGroup();
        return group.isEmpty() && members.keySet().stream().noneMatch(ProcessHandle::isAlive);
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
