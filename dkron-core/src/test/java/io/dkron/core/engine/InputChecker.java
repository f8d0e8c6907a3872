package io.dkron.core.engine;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Checks what followers start with (protocol P39). Each simulated process writes the instant that it was given into its result,
 * so a follower's input shows which runs were joined.
 */
final class InputChecker implements Checker {
    /** The key in a result. */
    static final String INSTANT = "instant";

    private static final Duration HOUR = Duration.ofHours(1);

    /** One hour or round of a join. */
    private record Slot(JobName job, String uid, Instant from) {}

    private final HistoryChecker history;
    private final JoinChecker chains;
    private final UnaryOperator<JobDefinition> intended;
    private final Map<String, String> rootValues = new HashMap<>(); // by chain run
    private final Map<Slot, Set<JobName>> succeeded = new HashMap<>();
    private final Map<Slot, String> firstValues = new HashMap<>();
    private final Set<Instant> incompleteHours = new HashSet<>(); // a parent failed or was missed at some instant
    private final Set<Slot> notOwed = new HashSet<>(); // it was submitted, or its parents failed or disagreed

    InputChecker(HistoryChecker history, JoinChecker chains, UnaryOperator<JobDefinition> intended) {
        this.history = history;
        this.chains = chains;
        this.intended = intended;
    }

    @Override
    public void applied(ObservedCommit commit) {
        for (Execution first : commit.starts()) {
            checkInherited(first);
            commit.steady(first.job(), first.key().jobUid())
                    .filter(job -> first.trigger() == Trigger.DEPENDENT)
                    .ifPresent(job -> checkInstants(first, intended.apply(job)));
        }
        boolean scheduled = sourcesAreScheduled();
        commit.steps().forEach((name, step) -> {
            String chain = name.substring(0, name.indexOf('/'));
            Instant at = chains.find(chain).orElseThrow().at();
            note(JobGenerator.ROUND_JOIN, startOf(JobGenerator.ROUND, at), step, chain);
            // Without schedules, any run can be a period's last.
            if (!scheduled
                    || step.job().equals(JobGenerator.PERIOD_JOIN)
                    || isLastOfHour(step.job().value(), at)) {
                note(JobGenerator.PERIOD_JOIN, startOf(HOUR, at), step, chain);
            }
            if (JobGenerator.SOURCES.contains(step.job())
                    && step.state().ended()
                    && step.state() != StepState.SUCCESS) {
                incompleteHours.add(startOf(HOUR, at));
            }
        });
        JobGenerator.SOURCES.stream()
                .flatMap(source -> Stream.ofNullable(history.jobs().get(source.value())))
                .flatMap(source -> source.state().missed().stream())
                .flatMap(miss -> Stream.iterate(
                        startOf(HOUR, miss.first()), hour -> !hour.isAfter(miss.last()), hour -> hour.plus(HOUR)))
                .forEach(incompleteHours::add);
    }

    private void checkInherited(Execution first) {
        String value = first.input().params().get(RerunWorkload.PARAMETER);
        if (value != null && !first.input().chain().isEmpty()) {
            String expected = rootValues.computeIfAbsent(first.input().chain(), chain -> value);
            if (first.trigger() == Trigger.DEPENDENT) {
                history.saw(Situation.INHERITED_PARAMETER, !value.equals(RerunWorkload.DEFAULT));
                if (!value.equals(expected)) {
                    history.violation("P39 did not inherit " + expected + ": " + value + " in " + first);
                }
            }
        }
    }

    private void checkInstants(Execution first, JobDefinition job) {
        Map<String, Instant> inputs = new TreeMap<>();
        first.input().upstream().forEach((parent, result) -> inputs.put(parent, Instant.parse(result.get(INSTANT))));
        // The parents of a join never change.
        if (job.needs().size() > 1
                && job.get(JobFields.JOIN) == Join.ALL
                && inputs.size() < job.needs().size()) {
            report("lacks the result of a parent", first, inputs);
        }
        if (job.isSet(JobFields.JOIN_PERIOD) && !share(HOUR, first, inputs)) {
            report("inputs of different periods", first, inputs);
        }
        if (job.name().equals(JobGenerator.PERIOD_JOIN) && sourcesAreScheduled()) {
            history.saw(Situation.PERIOD_JOIN);
            if (!inputs.entrySet().stream().allMatch(input -> isLastOfHour(input.getKey(), input.getValue()))) {
                report("joined before the period's last instant", first, inputs);
            }
        }
        if (job.name().equals(JobGenerator.ROUND_JOIN) && sourcesAreScheduled()) {
            history.saw(Situation.ROUND_JOIN);
            if (!share(JobGenerator.ROUND, first, inputs)) {
                report("inputs of different rounds", first, inputs);
            }
        }
    }

    private void report(String fault, Execution first, Map<String, Instant> inputs) {
        history.violation("P39 " + fault + ": " + first + " for " + first.worksFor() + " has " + inputs + " in "
                + first.input().chain());
    }

    /** The simulation removes all schedules before its end. */
    private boolean sourcesAreScheduled() {
        return JobGenerator.SOURCES.stream()
                .map(name -> history.jobs().get(name.value()))
                .allMatch(job -> job != null && !job.definition().schedule().equals("@manually"));
    }

    private static boolean share(Duration length, Execution first, Map<String, Instant> inputs) {
        return inputs.values().stream().allMatch(at -> startOf(length, at).equals(startOf(length, first.worksFor())));
    }

    private static Instant startOf(Duration length, Instant at) {
        return Instant.ofEpochSecond(at.getEpochSecond() / length.toSeconds() * length.toSeconds());
    }

    private static boolean isLastOfHour(String source, Instant at) {
        long last = HOUR.minus(JobGenerator.ROUND).toSeconds() + (source.equals("peer") ? JobGenerator.PEER_DELAY : 0);
        return at.getEpochSecond() % HOUR.toSeconds() >= last;
    }

    private void note(JobName join, Instant from, ChainStep step, String chain) {
        Job job = history.jobs().get(join.value());
        if (job == null) {
            return;
        }
        Slot slot = new Slot(join, job.state().uid(), from);
        if (step.job().equals(join)) {
            if (!Set.of(StepState.WAITING, StepState.DEFERRED, StepState.NOT_REACHED)
                    .contains(step.state())) {
                notOwed.add(slot);
            }
        } else if (job.definition().parents().contains(step.job())
                && step.state().ended()) {
            String value = chains.find(chain).orElseThrow().origin().params().getOrDefault(RerunWorkload.PARAMETER, "");
            boolean agrees = firstValues.computeIfAbsent(slot, any -> value).equals(value);
            if (step.state() != StepState.SUCCESS || !agrees) {
                notOwed.add(slot);
            } else if (sourcesAreScheduled()) { // without schedules nothing new is owed
                if (chains.isWiredSinceStart(chain, join)) {
                    succeeded.computeIfAbsent(slot, any -> new HashSet<>()).add(step.job());
                } else {
                    notOwed.add(slot);
                }
            }
        }
    }

    /** A chain run may succeed while its join waits for another parent, but not all of them may. */
    @Override
    public void finish() {
        succeeded.forEach((slot, parents) -> {
            Job job = history.jobs().get(slot.job().value());
            if (job != null
                    && job.state().uid().equals(slot.uid())
                    && parents.containsAll(job.definition().parents())
                    && !notOwed.contains(slot)
                    && !(slot.job().equals(JobGenerator.PERIOD_JOIN) && incompleteHours.contains(slot.from()))) {
                history.violation("P39 parents succeeded, but did not join: " + slot);
            }
        });
    }
}
