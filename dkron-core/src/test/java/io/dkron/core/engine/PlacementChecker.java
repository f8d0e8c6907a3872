package io.dkron.core.engine;

import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Checks the slots of nodes and the waves of groups in each batch (protocol P29). */
final class PlacementChecker {
    long waitedForSlots;
    long laterWaves;
    long leftOut;
    long moved;

    private final Layout layout;
    private final int slots;
    private final Map<JobName, JobDefinition> intended;
    private final Consumer<String> violations;
    private final Map<String, Execution> unsettled = new TreeMap<>(); // by key
    private final Map<String, RunGroup> groups = new HashMap<>(); // by job and number, with all that was ever stored
    private final Set<String> onceLost = new HashSet<>(); // group and first node

    /**
     * @param slots of each node
     * @param intended the jobs as their users mean them
     */
    PlacementChecker(Layout layout, int slots, Map<JobName, JobDefinition> intended, Consumer<String> violations) {
        this.layout = layout;
        this.slots = slots;
        this.intended = intended;
        this.violations = violations;
    }

    void applied(Batch batch) {
        List<Execution> started = new ArrayList<>();
        Set<Execution> afterTooManyFailures = new HashSet<>();
        Map<String, Execution> written = executions(batch);
        written.forEach((key, execution) -> {
            Optional<ExecutionState> before =
                    Optional.ofNullable(unsettled.get(key)).map(Execution::state);
            boolean waited = before.equals(Optional.of(ExecutionState.WAITING));
            if (execution.state() == ExecutionState.RUNNING && (before.isEmpty() || waited)) {
                started.add(execution);
                if (waited && execution.attempt() == 1 && hasTooManyFailures(execution)) {
                    afterTooManyFailures.add(execution);
                }
                count(execution, waited);
            }
            leftOut += execution.isLeftOut() && waited ? 1 : 0;
        });
        written.forEach(this::record);
        started.forEach(execution -> {
            checkSlots(execution);
            checkWaveSize(execution);
            checkJitter(execution);
        });
        afterTooManyFailures.stream()
                .filter(this::hasTooManyFailures) // a lost one may have succeeded in this batch
                .forEach(execution -> violations.accept("P29 started beyond max_failures: " + execution));
        batch.writes()
                .forEach((key, value) -> value.filter(
                                any -> layout.keys().jobOf(key).isPresent())
                        .map(layout.jobs()::read)
                        .ifPresent(this::checkSuccesses));
    }

    private Map<String, Execution> executions(Batch batch) {
        Map<String, Execution> written = new TreeMap<>();
        batch.writes().forEach((key, value) -> {
            if (key.startsWith("dkron/executions/") && value.isPresent()) {
                ExecutionId id = ExecutionId.parse(key.substring(key.lastIndexOf('/') + 1))
                        .orElseThrow();
                written.put(key, layout.executions().read(id, value.get()));
            } else {
                unsettled.remove(key); // it ended and was pruned at once
            }
        });
        return written;
    }

    private void count(Execution started, boolean waited) {
        waitedForSlots += waited && started.attempt() == 1 && started.wave() <= 1 ? 1 : 0;
        laterWaves += started.wave() > 1 ? 1 : 0;
        moved += started.firstNode().isPresent() ? 1 : 0;
    }

    private void record(String key, Execution execution) {
        group(execution.job(), execution.group()).put(execution);
        if (execution.state() == ExecutionState.LOST) {
            onceLost.add(execution.group() + " " + execution.origin());
        }
        if (execution.state().settled()) {
            unsettled.remove(key);
        } else {
            unsettled.put(key, execution);
        }
    }

    private RunGroup group(JobName job, long number) {
        return groups.computeIfAbsent(job + " " + number, any -> new RunGroup(number));
    }

    private void checkSlots(Execution started) {
        int load = unsettled.values().stream()
                .filter(e -> e.node().equals(started.node()) && e.state() != ExecutionState.WAITING)
                .mapToInt(e -> intended.get(e.job()).get(JobFields.WEIGHT))
                .sum();
        if (load > slots) {
            violations.accept("P29 overfull: a load of " + load + " with " + started);
        }
    }

    /** Only a run that starts in the step of its firing shows the time of that step, whatever the clock does later. */
    private void checkJitter(Execution started) {
        Duration delay = Jitter.delay(intended.get(started.job()));
        boolean direct = started.id().number() == started.group()
                && started.input().ticket().queuedAt().isEmpty();
        started.scheduledAt()
                .filter(due -> direct && !delay.isZero() && started.startedAt().isBefore(due.plus(delay)))
                .ifPresent(due -> violations.accept("P18 started before its jitter was over: " + started));
    }

    /** A node that was lost has counted as failed, so the waves went on without it. */
    private void checkWaveSize(Execution started) {
        intended.get(started.job()).get(JobFields.WAVE).ifPresent(wave -> {
            long active = group(started.job(), started.group()).executions().stream()
                    .filter(e -> !e.state().ended() && (e.state() == ExecutionState.RUNNING || e.attempt() > 1))
                    .filter(e -> !onceLost.contains(e.group() + " " + e.origin()))
                    .count();
            if (active > Integer.parseInt(wave.size())) {
                violations.accept("P29 wave too large: " + active + " nodes with " + started);
            }
        });
    }

    private boolean hasTooManyFailures(Execution member) {
        Collection<Execution> all = group(member.job(), member.group()).executions();
        long failed = all.stream()
                .filter(e -> e.state() == ExecutionState.FAILED || e.state() == ExecutionState.LOST)
                .filter(e -> e.replacement().isEmpty())
                .filter(e -> all.stream()
                        .noneMatch(next -> next.origin().equals(e.origin()) && next.attempt() > e.attempt()))
                .count();
        return intended.get(member.job())
                .get(JobFields.WAVE)
                .filter(wave -> failed > wave.maxFailures())
                .isPresent();
    }

    private void checkSuccesses(Job job) {
        job.state().recent().stream()
                .filter(recent -> recent.status() == JobStatus.SUCCESS)
                .flatMap(recent -> group(job.name(), recent.group()).executions().stream())
                .filter(Execution::isLeftOut)
                .forEach(execution -> violations.accept("P29 a success that left out " + execution));
    }

    /** To be asked when all nodes have worked for much longer than {@code patience}. */
    void checkNothingStarves(Instant now, Duration patience) {
        unsettled.values().stream()
                .filter(e -> e.state() == ExecutionState.WAITING
                        && e.startedAt().plus(patience).isBefore(now))
                .forEach(execution -> violations.accept("P29 starves at " + now + ": " + execution));
    }
}
