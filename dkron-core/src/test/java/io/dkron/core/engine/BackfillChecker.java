package io.dkron.core.engine;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.execution.Execution;
import io.dkron.core.json.Json;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Compares the executions of backfills with their first stored plans (protocol P32). */
final class BackfillChecker {
    long finished;

    private final Layout layout;
    private final Consumer<String> violations;
    private final Map<String, Backfill> backfills = new TreeMap<>();
    private final Map<String, BackfillPlan> plans = new HashMap<>();
    private final Map<String, Map<Instant, Long>> groups = new HashMap<>(); // by backfill and instant
    private final Map<String, Execution> unfinished = new HashMap<>(); // by key in the store

    BackfillChecker(Layout layout, Consumer<String> violations) {
        this.layout = layout;
        this.violations = violations;
    }

    void applied(Batch batch) {
        List<Execution> put = new ArrayList<>();
        batch.writes().forEach((key, value) -> {
            unfinished.remove(key);
            value.ifPresent(bytes -> {
                read(StoredKinds.BACKFILLS, key, bytes).ifPresent(backfill -> backfills.put(backfill.id(), backfill));
                StoredKinds.BACKFILL_PLANS
                        .nameOf(layout.keys(), key)
                        .ifPresent(id -> plans.putIfAbsent(id, BackfillPlan.read(Json.readObject(bytes))));
                read(StoredKinds.EXECUTIONS, key, bytes)
                        .filter(run -> run.input().backfill().isPresent())
                        .ifPresent(run -> {
                            put.add(run);
                            if (!run.state().ended()) {
                                unfinished.put(key, run);
                            }
                        });
            });
        });
        put.forEach(this::check);
    }

    private <T> Optional<T> read(StoredKind<T> kind, String key, byte[] value) {
        return kind.nameOf(layout.keys(), key).flatMap(name -> kind.read(name, value, violations));
    }

    private void check(Execution run) {
        Backfill backfill = backfills.get(run.input().backfill().orElseThrow());
        if (!plans.get(backfill.id()).instants().contains(run.worksFor())) {
            violations.accept("P32 not an instant of the plan: " + run);
        }
        if (run.job().equals(backfill.job())) {
            if (groupsOf(backfill).computeIfAbsent(run.worksFor(), at -> run.group()) != run.group()) {
                violations.accept("P32 an instant ran twice: " + run);
            }
        } else if (!backfill.request().chain()) {
            violations.accept("P32 a follower ran without chain: " + run);
        }
        // A follower of a lost run that succeeded late belongs to an instant that was counted as failed.
        long underWay = unfinished.values().stream()
                .filter(other -> other.input().backfill().equals(run.input().backfill())
                        && other.job().equals(backfill.job()))
                .filter(other -> !backfill.cursor().failed().contains(other.worksFor()))
                .map(Execution::worksFor)
                .distinct()
                .count();
        if (underWay > backfill.request().parallel()) {
            violations.accept("P32 more than parallel: " + backfill);
        }
    }

    private Map<Instant, Long> groupsOf(Backfill backfill) {
        return groups.computeIfAbsent(backfill.id(), id -> new HashMap<>());
    }

    /** To be asked when all is quiet. */
    void checkAllOver() {
        for (Backfill backfill : backfills.values()) {
            if (!backfill.isOver()) {
                violations.accept("P32 stands still: " + backfill);
            } else if (backfill.state() == Backfill.State.FINISHED) {
                finished++;
                if (groupsOf(backfill).size() != backfill.total()) {
                    violations.accept("P32 an instant did not run: " + backfill);
                }
            }
            if (backfill.covered(plans.get(backfill.id()))
                    .anyMatch(at -> !groupsOf(backfill).containsKey(at))) {
                violations.accept("P32 counts an instant that did not run: " + backfill);
            }
        }
    }
}
