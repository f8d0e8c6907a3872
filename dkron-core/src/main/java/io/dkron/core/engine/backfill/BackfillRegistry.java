package io.dkron.core.engine.backfill;

import io.dkron.core.access.Caller;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.job.Job;
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The leader's backfills with their plans. Each change is written in the present step. */
public final class BackfillRegistry {
    /** Each is looked at after every event. */
    private static final SharedLimit MAX_ACTIVE = new SharedLimit("backfills under way", 100, SharedLimit.Unit.COUNT);

    private static final int MAX_KEPT = 1_000;
    private static final SharedLimit MAX_INSTANTS =
            new SharedLimit("the instants of backfills under way", 500_000, SharedLimit.Unit.COUNT);

    private final Writes writes;
    private final Map<String, Backfill> all;
    private final Map<String, BackfillPlan> plans;
    private final Set<String> active = new TreeSet<>();

    public BackfillRegistry(Writes writes, Map<String, Backfill> stored, Map<String, BackfillPlan> storedPlans) {
        this.writes = writes;
        all = new TreeMap<>(stored);
        plans = new TreeMap<>(storedPlans);
        all.values().stream().filter(backfill -> !backfill.isOver()).forEach(backfill -> active.add(backfill.id()));
    }

    public Optional<Backfill> find(String id) {
        return Optional.ofNullable(all.get(id));
    }

    BackfillPlan plan(String id) {
        return plans.get(id);
    }

    /** The ids of those that are not over. */
    List<String> active() {
        return active.isEmpty() ? List.of() : List.copyOf(active);
    }

    public BackfillHistory history(Job job) {
        return BackfillHistory.of(job, all.values(), id -> Optional.ofNullable(plans.get(id)));
    }

    /** Why there is no room for this backfill; empty if there is. */
    public Optional<String> refusal(Backfill wanted, Caller caller) {
        List<Backfill> running = active.stream().map(all::get).toList();
        Optional<String> refusal = MAX_ACTIVE
                .refusal(LimitUsage.count(running, Backfill::createdBy, any -> 1), wanted.createdBy(), 1, caller)
                .or(() -> MAX_INSTANTS.refusal(
                        LimitUsage.count(running, Backfill::createdBy, Backfill::total),
                        wanted.createdBy(),
                        wanted.total(),
                        caller));
        return refusal.map(why -> why + " Wait for some to end, or stop them; GET /v1/backfills lists them.");
    }

    /** Takes the oldest of the caller who has most, since {@code only: missed} repeats what a forgotten backfill ran. */
    private void forgetEnded(ToLongFunction<Backfill> size, long kept) {
        List<Backfill> ended = all.values().stream()
                .filter(Backfill::isOver)
                .sorted(Comparator.comparing(Backfill::createdAt))
                .toList();
        LimitUsage usage = LimitUsage.count(ended, Backfill::createdBy, size);
        Map<String, Deque<Backfill>> byCaller = ended.stream()
                .collect(Collectors.groupingBy(Backfill::createdBy, Collectors.toCollection(ArrayDeque::new)));
        while (usage.total() > kept) {
            Backfill oldest = byCaller.get(usage.largest(1).get(0)).remove();
            usage.add(oldest.createdBy(), -size.applyAsLong(oldest));
            delete(oldest.id());
        }
    }

    /** Forgets ended backfills to make room for this one. */
    public void add(Backfill backfill, BackfillPlan plan) {
        forgetEnded(any -> 1, MAX_KEPT - 1L - active.size());
        forgetEnded(Backfill::total, MAX_INSTANTS.limit());
        plans.put(backfill.id(), plan);
        writes.put(StoredKinds.BACKFILL_PLANS, backfill.id(), plan);
        put(backfill);
    }

    /** Takes an instant that the backfill has not started out of its plan. */
    void withdraw(Backfill backfill, Instant at) {
        BackfillPlan rest = plan(backfill.id()).without(Stream.of(at));
        plans.put(backfill.id(), rest);
        writes.put(StoredKinds.BACKFILL_PLANS, backfill.id(), rest);
        writes.info("backfill left an instant to another run job=" + backfill.job() + " id=" + backfill.id() + " at="
                + Rfc3339.format(at));
        put(backfill.without(at));
    }

    void put(Backfill backfill) {
        if (backfill.equals(all.put(backfill.id(), backfill))) {
            return;
        }
        writes.put(StoredKinds.BACKFILLS, backfill.id(), backfill);
        if (!backfill.isOver()) {
            active.add(backfill.id());
        } else if (active.remove(backfill.id())) {
            writes.info("backfill ended job=" + backfill.job() + " id=" + backfill.id() + " state="
                    + backfill.state().text() + " succeeded="
                    + backfill.cursor().succeeded() + " failed="
                    + backfill.cursor().failed().size());
        }
    }

    /** Deletes the backfills that are no longer wanted, and those of which one record is damaged. Each is a step. */
    void deleteUnless(Predicate<Backfill> wanted) {
        Stream.concat(all.keySet().stream(), plans.keySet().stream())
                .distinct()
                .filter(id -> find(id).filter(wanted)
                        .filter(backfill ->
                                plans.containsKey(id) && plans.get(id).size() == backfill.total())
                        .isEmpty())
                .toList()
                .forEach(this::delete);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    private void delete(String id) {
        all.remove(id);
        plans.remove(id);
        active.remove(id);
        writes.delete(StoredKinds.BACKFILLS, id);
        writes.delete(StoredKinds.BACKFILL_PLANS, id);
        writes.endStep();
    }
}
