package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepInstantRule;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.run.ChainTimeoutEnforcer;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.ChainContext;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobParameter;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what a follower gets from the jobs above it, and whether that fits into the store. */
record InputResolver(Jobs jobs, SizeLimits sizes) {

    /** Without the results of its parents. */
    RunInput inputOf(OpenChainRun chain, JobEntry entry) {
        ChainRun run = chain.run();
        StepInstantRule instants = new StepInstantRule(jobs.namer());
        Instant at = chain.step(entry.name())
                .flatMap(ChainStep::unit)
                .map(unit -> instants.instantOf(entry.job(), unit, run))
                .orElse(run.at());
        RunInput input = RunInput.NONE
                .withAt(at)
                .withChain(run.id())
                .withContext(ChainContext.NONE
                        .withPrevious(
                                at.equals(run.at()) ? run.origin().previous() : instants.instantBefore(entry.job(), at))
                        .withTask(run.origin().task())
                        .withDeadline(run.timedFrom()
                                .flatMap(began -> ChainTimeoutEnforcer.deadline(entry.definition(), began))))
                .withParams(
                        entry.name().equals(run.root())
                                ? run.origin().params()
                                : inherited(chain, entry.name(), List.of(entry.name())));
        return run.backfill().map(input::withBackfill).orElseGet(() -> input.withRerun(run.isRerun()));
    }

    /** The ends that the job's parents have in the chain run for the work of its step, as another chain run needs them. */
    Map<JobName, ParentEnd> exported(OpenChainRun chain, JobEntry entry) {
        Map<JobName, ParentEnd> ends = exportedOfAnyPeriod(chain, entry);
        ends.keySet().removeAll(ParentLocator.tooLateFor(chain, entry));
        return ends;
    }

    Map<JobName, ParentEnd> exportedOfAnyPeriod(OpenChainRun chain, JobEntry entry) {
        SortedMap<String, String> values =
                inherited(chain, entry.name(), Lineage.reachable(List.of(entry.name()), jobs::childrenOf));
        Map<JobName, ParentEnd> ends =
                ParentLocator.ended(chain, entry.definition().needs());
        ends.replaceAll((parent, end) -> end.from(chain.run().at(), values)
                .withGroup(chain.step(parent)
                        .flatMap(ChainStep::run)
                        .map(ChainStep.Run::group)
                        .orElse(0L)));
        if (!jobs.graph().hasDefaults(chain.run())
                || jobs.find(chain.run().root())
                        .filter(root -> jobs.graph()
                                .lacksDefault(root.job(), chain.run().origin().params()))
                        .isPresent()) {
            ends.replaceAll((parent, end) -> end.asVariant(chain.run()));
        }
        return ends;
    }

    /** Those of a run's values that the job, or one below it, inherits. */
    SortedMap<String, String> inheritable(JobName job, Map<String, String> values) {
        SortedMap<String, String> kept = new TreeMap<>();
        Lineage.reachable(List.of(job), jobs::childrenOf).stream()
                .flatMap(name -> jobs.find(name).stream())
                .flatMap(heir -> heir.definition().get(JobFields.PARAMS).stream())
                .filter(parameter -> parameter.inherit() && values.containsKey(parameter.name()))
                .forEach(parameter -> kept.put(parameter.name(), values.get(parameter.name())));
        return kept;
    }

    /** Below a join, the roots of the other parents supply what this one lacks, so it does not matter which ended last. */
    private SortedMap<String, String> inherited(OpenChainRun chain, JobName job, Collection<JobName> heirs) {
        Set<String> names = heirs.stream()
                .flatMap(name -> jobs.find(name).stream())
                .flatMap(heir -> heir.definition().get(JobFields.PARAMS).stream()
                        .filter(parameter -> parameter.inherit() || heir.name().equals(chain.firstJob())))
                .map(JobParameter::name)
                .collect(Collectors.toSet());
        SortedMap<String, String> values = new TreeMap<>();
        if (!names.isEmpty()) {
            Lineage.reachable(List.of(job), jobs::parentsOf).stream()
                    .flatMap(above -> chain.step(above).stream())
                    .flatMap(step -> step.joined().values().stream())
                    .forEach(end -> values.putAll(end.params()));
            if (!chain.firstJob()
                    .equals(chain.run().root())) { // a resume has added it, with the root's values or its own defaults
                jobs.find(chain.firstJob())
                        .ifPresent(first ->
                                values.putAll(ParameterValues.withDefaults(first.definition(), new TreeMap<>())));
            }
            values.putAll(chain.run().origin().params());
            values.keySet().retainAll(names);
        }
        return values;
    }

    /** Marks the ends whose results do not fit beside the others. */
    Map<JobName, ParentEnd> storable(Map<JobName, ParentEnd> ends) {
        Map<JobName, ParentEnd> kept = new TreeMap<>();
        ends.forEach((parent, end) -> {
            kept.put(parent, end);
            if (!fits(kept)) {
                kept.put(parent, end.withoutResult());
            }
        });
        return kept;
    }

    boolean fits(Map<JobName, ParentEnd> ends) {
        return Stream.<Map<String, ?>>concat(
                                Stream.of(results(ends)), ends.values().stream().map(ParentEnd::params))
                        .filter(values -> !values.isEmpty())
                        .mapToLong(values -> Json.write(values).length)
                        .sum()
                <= sizes.upstream();
    }

    /** Adds the results and states of the job's parents, and the states of these failed jobs above them. */
    static RunInput withParents(RunInput input, JobEntry entry, Map<JobName, ParentEnd> ends, List<JobName> failed) {
        SortedMap<String, String> states = new TreeMap<>();
        failed.forEach(job -> states.put(job.value(), StepState.FAILED.text()));
        for (JobName parent : entry.definition().parents()) {
            states.put(
                    parent.value(), ends.containsKey(parent) ? ends.get(parent).text() : "pending");
        }
        return input.withUpstream(results(ends)).withContext(input.context().withParents(states));
    }

    private static SortedMap<String, SortedMap<String, String>> results(Map<JobName, ParentEnd> ends) {
        SortedMap<String, SortedMap<String, String>> results = new TreeMap<>();
        ends.forEach((parent, end) -> {
            if (!end.result().isEmpty()) {
                results.put(parent.value(), end.result());
            }
        });
        return results;
    }
}
