package io.dkron.core.engine.state;

import io.dkron.core.cluster.Member;
import io.dkron.core.execution.Execution;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The members of the cluster as gossip last showed them. */
public final class Members {
    private static final int MAX_REPLACED = 10_000;

    private final Map<String, Member> byName = new LinkedHashMap<>();
    private final Set<String> replaced = new LinkedHashSet<>();
    private boolean anyHasSlots;
    private Optional<Member> smallestServer = Optional.empty();

    public Collection<Member> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** Whether any member limits its load by {@code slots}. */
    public boolean anyHasSlots() {
        return anyHasSlots;
    }

    /** Of the present servers that announce their memory for jobs, the one with the least. */
    public Optional<Member> smallestServer() {
        return smallestServer;
    }

    public Optional<Member> find(String node) {
        return Optional.ofNullable(byName.get(node));
    }

    /** The member of that name, if it takes new work. */
    public Optional<Member> alive(String node) {
        return find(node).filter(Member::alive);
    }

    /** The member of that name, if it answers for what runs there; it does so also while it leaves. */
    public Optional<Member> present(String node) {
        return find(node).filter(Member::present);
    }

    /** Whether the node has started again, or lost its journal, since the execution was recorded: it may have forgotten it. */
    public boolean journalReplaced(Execution execution) {
        return present(execution.node())
                .filter(m -> !m.journalId().equals(execution.journal()))
                .isPresent();
    }

    /** Whether a replaceable agent of this name was removed from the list, by an operator or after a day. */
    public boolean wasRemovedAsReplaceable(String node) {
        return replaced.contains(node);
    }

    /** Replaces all members; returns the names of those that came, went, or have another journal. */
    public Set<String> replace(Collection<Member> members) {
        Map<String, Member> before = new LinkedHashMap<>(byName);
        byName.clear();
        members.forEach(m -> byName.put(m.name(), m));
        anyHasSlots = members.stream().anyMatch(member -> member.slots() > 0);
        smallestServer = members.stream()
                .filter(member -> member.server() && member.present() && member.jobsHeap() > 0)
                .min(Comparator.comparingLong(Member::jobsHeap));
        Set<String> changed = new TreeSet<>(before.keySet());
        changed.removeAll(byName.keySet());
        changed.stream().filter(name -> before.get(name).isReplaceable()).forEach(replaced::add);
        replaced.removeAll(byName.keySet());
        while (replaced.size() > MAX_REPLACED) {
            replaced.remove(replaced.iterator().next());
        }
        byName.forEach((name, member) -> {
            Member old = before.get(name);
            if (old == null
                    || old.present() != member.present()
                    || !old.journalId().equals(member.journalId())) {
                changed.add(name);
            }
        });
        return changed;
    }
}
