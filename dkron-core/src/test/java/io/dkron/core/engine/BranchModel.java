package io.dkron.core.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Says, by the rules of the manual, which steps of one day have to start and what becomes of the others. It sees the definitions,
 * the requests and what processes returned, and uses no class of the product.
 */
final class BranchModel {
    /** @param modes the values of the result's key {@code mode} that it accepts; empty for no condition */
    record Edge(String parent, String on, Set<String> modes, boolean optional) {}

    /** @param onlyDry the value that the parameter {@code dry} must have */
    record Step(List<Edge> edges, Optional<Boolean> onlyDry, boolean allowFailure, Optional<Duration> timeout) {}

    enum State {
        PENDING,
        RUNNING,
        SUCCESS,
        TOLERATED,
        FAILED,
        MISSING_KEY,
        TOO_LATE,
        NOT_NEEDED,
        NOT_REACHED;

        boolean hasFailed() {
            return this == FAILED || this == MISSING_KEY || this == TOO_LATE;
        }

        boolean isDone() {
            return goesOn() || this == NOT_NEEDED;
        }

        boolean goesOn() {
            return this == SUCCESS || this == TOLERATED;
        }

        /** As a follower learns it. */
        String text() {
            return hasFailed() ? "failed" : name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    /** @param chosenBy the parent whose result has left it out */
    record Cell(State state, int exitCode, Optional<String> mode, String chosenBy) {
        static Cell of(State state) {
            return new Cell(state, -1, Optional.empty(), "");
        }
    }

    private static final String WITH_PARENTS = "its parents";

    /** Each after its parents. The simulation edits them. */
    private final Map<String, Step> steps;

    final boolean dry;
    final Map<String, Cell> cells = new LinkedHashMap<>();
    final Map<String, Instant> deadlines = new HashMap<>();
    final Set<String> everRan = new HashSet<>();
    private final List<String> starts = new ArrayList<>();
    private final TreeSet<String> ready = new TreeSet<>();
    private Optional<Instant> timedFrom = Optional.empty();

    BranchModel(Map<String, Step> steps, boolean dry) {
        this.steps = steps;
        this.dry = dry;
    }

    State state(String job) {
        return cells.get(job).state();
    }

    List<String> jobs(Predicate<State> wanted) {
        return steps.keySet().stream().filter(job -> wanted.test(state(job))).toList();
    }

    /** Starts the topmost of these jobs again, and has all below them judged. */
    void restart(List<String> wanted, boolean timed, Instant now) {
        timedFrom = timed ? Optional.of(now) : Optional.empty();
        Set<String> jobs = new LinkedHashSet<>(wanted);
        Set<String> below = below(jobs);
        below.forEach(job -> cells.put(job, Cell.of(State.PENDING)));
        jobs.removeAll(below);
        jobs.forEach(job -> cells.put(job, Cell.of(State.PENDING)));
        ready.addAll(jobs);
        advance(now);
    }

    Set<String> below(Set<String> jobs) {
        Set<String> below = new HashSet<>();
        steps.forEach((job, step) -> {
            if (step.edges().stream().anyMatch(edge -> jobs.contains(edge.parent()) || below.contains(edge.parent()))) {
                below.add(job);
            }
        });
        return below;
    }

    /** @param exitCode -1 if it was stopped */
    void ended(String job, int exitCode, Optional<String> mode, Instant now) {
        State failure = steps.get(job).allowFailure() ? State.TOLERATED : State.FAILED;
        cells.put(job, new Cell(exitCode == 0 ? State.SUCCESS : failure, exitCode, mode, ""));
        deadlines.remove(job);
        advance(now);
    }

    /** The jobs that had to start since the last call. */
    List<String> takeStarts() {
        List<String> due = starts.stream().sorted().toList();
        starts.clear();
        return due;
    }

    Map<String, String> parentStates(String job) {
        Map<String, String> states = new TreeMap<>();
        steps.get(job)
                .edges()
                .forEach(edge -> states.put(edge.parent(), state(edge.parent()).text()));
        return states;
    }

    private void advance(Instant now) {
        steps.forEach((job, step) -> {
            boolean parentsEnded = step.edges().stream()
                    .map(edge -> state(edge.parent()))
                    .noneMatch(state -> state == State.PENDING || state == State.RUNNING);
            if (state(job) == State.PENDING && parentsEnded && !ready.contains(job)) {
                cells.put(job, byParents(job, now));
            }
        });
        if (!ready.isEmpty()) {
            String job = ready.pollFirst();

            cells.put(job, byValues(job, now));
            advance(now);
        }
    }

    private List<Edge> required(String job) {
        return steps.get(job).edges().stream()
                .filter(edge -> !(edge.optional() && state(edge.parent()) == State.NOT_NEEDED))
                .toList();
    }

    /** Whether it was left out with its parents, but an edit has made those optional. */
    boolean isEnabledByEdit(String job) {
        return cells.get(job).chosenBy().equals(WITH_PARENTS)
                && required(job).stream().allMatch(this::isMet);
    }

    /** Whether its own condition left it out, and has been edited to take it. */
    boolean isTakenByEdit(String job) {
        return state(job) == State.NOT_NEEDED
                && !cells.get(job).chosenBy().equals(WITH_PARENTS)
                && refusal(job).isEmpty();
    }

    private Cell byParents(String job, Instant now) {
        List<Edge> required = required(job);
        List<Edge> unmet = required.stream().filter(edge -> !isMet(edge)).toList();
        if (unmet.stream().anyMatch(edge -> !state(edge.parent()).isDone())) {
            return Cell.of(State.NOT_REACHED);
        }
        if (required.isEmpty() || !unmet.isEmpty()) {
            return new Cell(State.NOT_NEEDED, -1, Optional.empty(), WITH_PARENTS);
        }
        return byValues(job, now);
    }

    private boolean isMet(Edge edge) {
        State parent = state(edge.parent());
        return switch (edge.on()) {
            case "success" -> parent.goesOn();
            case "failure" -> parent.hasFailed() || parent == State.TOLERATED;
            case "exit:3" -> cells.get(edge.parent()).exitCode() == 3;
            default -> true;
        };
    }

    private Optional<Cell> refusal(String job) {
        Step step = steps.get(job);
        List<Edge> judged = step.edges().stream()
                .filter(edge -> !edge.modes().isEmpty() && isMet(edge))
                .toList();
        if (judged.stream().anyMatch(edge -> cells.get(edge.parent()).mode().isEmpty())) {
            return Optional.of(Cell.of(State.MISSING_KEY));
        }
        for (Edge edge : judged) {
            if (!edge.modes().contains(cells.get(edge.parent()).mode().orElseThrow())) {
                return Optional.of(new Cell(State.NOT_NEEDED, -1, Optional.empty(), edge.parent()));
            }
        }
        return step.onlyDry().filter(wanted -> wanted != dry).map(wanted -> Cell.of(State.NOT_NEEDED));
    }

    private Cell byValues(String job, Instant now) {
        Step step = steps.get(job);
        if (refusal(job).isPresent()) {
            return refusal(job).get();
        }
        Optional<Instant> deadline = timedFrom.flatMap(from -> step.timeout().map(from::plus));
        if (deadline.filter(at -> !now.isBefore(at)).isPresent()) {
            return Cell.of(State.TOO_LATE);
        }
        deadline.ifPresent(at -> deadlines.put(job, at));
        starts.add(job);
        everRan.add(job);
        return Cell.of(State.RUNNING);
    }
}
