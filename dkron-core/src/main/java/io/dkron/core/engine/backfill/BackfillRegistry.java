package io.dkron.core.engine.backfill;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The leader's backfills with their plans. Each change is written in the present step. */
public final class BackfillRegistry {
    private static final int MAX_ACTIVE = 100; // each is looked at after every event
    private static final int MAX_KEPT = 1_000;
    private static final int MAX_INSTANTS = 500_000;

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

    /** What the job's backfills have run with success, or are going to run. */
    public Stream<Instant> covered(String jobUid) {
        return all.values().stream()
                .filter(backfill -> backfill.jobUid().equals(jobUid))
                .flatMap(backfill -> backfill.covered(plans.get(backfill.id())));
    }

    /**
     * Forgets the oldest ended backfills until one of this size fits, each in a step of its own.
     *
     * @return why it cannot fit; then nothing was forgotten
     */
    public Optional<String> makeRoom(int instants) {
        long needed =
                instants + active.stream().mapToLong(id -> all.get(id).total()).sum();
        if (active.size() >= MAX_ACTIVE || needed > MAX_INSTANTS) {
            return Optional.of("At most " + MAX_ACTIVE + " backfills with " + MAX_INSTANTS
                    + " instants in all can be under way. Wait for some to end, or stop them.");
        }
        long total = instants + all.values().stream().mapToLong(Backfill::total).sum();
        Iterator<Backfill> ended = all.values().stream()
                .filter(Backfill::isOver)
                .sorted(Comparator.comparing(Backfill::createdAt))
                .toList()
                .iterator();
        while (all.size() >= MAX_KEPT || total > MAX_INSTANTS) {
            Backfill oldest = ended.next();
            total -= oldest.total();
            delete(oldest.id());
        }
        return Optional.empty();
    }

    public void add(Backfill backfill, BackfillPlan plan) {
        plans.put(backfill.id(), plan);
        writes.put(StoredKinds.BACKFILL_PLANS, backfill.id(), plan);
        put(backfill);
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
