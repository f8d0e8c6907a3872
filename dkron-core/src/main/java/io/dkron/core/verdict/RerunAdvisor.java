package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells a caller which job has to run again if a stored result is of no use. It names only jobs that the caller may see. */
public final class RerunAdvisor {
    private static final String TO_REPAIR = "to run all that is missing: ";

    private final VerdictReader verdicts;
    private final Caller caller;

    public RerunAdvisor(VerdictReader verdicts, Caller caller) {
        this.verdicts = verdicts;

        this.caller = caller;
    }

    /**
     * What to do instead of judging these steps again; empty unless today's conditions would drop undone work (protocol P52).
     *
     * @param chosen those of them that a person wants to run
     */
    public Optional<String> insteadOfJudging(List<Verdict> steps, List<Verdict> chosen) {
        return new LeftOutRule(verdicts)
                .bypassedFork(steps.stream(), chosen)
                .map(fork -> fork.isParameter()
                        ? howToChangeParameters(fork.step())
                        : whereToBegin(fork.step(), "does not meet today's conditions"));
    }

    private String howToChangeParameters(Verdict work) {
        return "its stored parameters do not meet today's conditions; "
                + (work.unit().hasDefaults() ? "" : "a new run counts as other work, so dismiss this afterwards; ")
                + howToRerun(work);
    }

    /**
     * What to do instead of restarting this work, if an edit has given it a parent that has yet to do its own. The work would run
     * without that parent's result.
     *
     * @param newParents those that its step was not started with
     */
    public Optional<String> insteadOfSkippingParent(Verdict work, List<JobName> newParents) {
        if (!newParents.isEmpty() && verdicts.joinEdits().isCutOff(work)) {
            return Optional.of(
                    "a repair cannot run it yet: " + verdicts.joinEdits().advice(work));
        }
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        Stream<Verdict> undone = parents.all()
                .filter(parent ->
                        parent.state().needsRepair() && parents.fulfilment() == ParentVerdicts.Fulfilment.BROKEN);
        return Stream.concat(undone, parents.added()).anyMatch(parent -> newParents.contains(parent.job()))
                ? Optional.of(howToRepair(work))
                : Optional.empty();
    }

    /**
     * What to do instead of restarting a run from before the job joined by period, while the last instant of a parent is undone.
     * The whole period would be judged by a run with the input of an earlier instant.
     */
    public Optional<String> insteadOfUsingEarlierInstant(Verdict work) {
        Optional<OutcomeRecord> earlier = work.run()
                .filter(run ->
                        work.unit().span().isPresent() && run.unit().span().isEmpty());
        if (earlier.isEmpty()) {
            return Optional.empty();
        }
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        List<Verdict> undone = parents.byParent().keySet().stream()
                .filter(parent -> !earlier.get().ranWithout(parent))
                .flatMap(parent -> parents.last(parent).stream())
                .filter(last -> !last.state().isDone()
                        && last.at().isAfter(earlier.get().unit().at()))
                .toList();
        if (undone.isEmpty()) {
            return Optional.empty();
        } else if (undone.stream()
                .anyMatch(last -> last.state().isUnderWay()
                        || last.at().isAfter(verdicts.source().now()))) {
            return Optional.of("otherwise wait for that instant, and then repair what is still undone");
        }
        if (undone.stream().noneMatch(last -> last.state() == VerdictState.UNKNOWN)
                || !work.unit().variant().isEmpty()) {
            return Optional.of(howToRepair(work));
        }
        SortedSet<Instant> times = undoneTimes(work);
        undone.stream().filter(this::isReadable).forEach(last -> times.add(last.at()));
        return Optional.of(TO_REPAIR + repairCommand(work.job(), times.first(), times.last()) + " --include unknown");
    }

    /** What to do instead of restarting this work; empty unless it has succeeded, and would stay stale since a job above is undone. */
    public Optional<String> insteadOfRepeating(Verdict work) {
        if (work.state() != VerdictState.STALE) {
            return Optional.empty();
        }
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        return parents.fulfilment() == ParentVerdicts.Fulfilment.BROKEN || parents.hasStale()
                ? Optional.of(howToRepair(work))
                : Optional.empty();
    }

    /**
     * It names the work's own job, since a hidden job can part that from the first one. The range covers the undone work above, which
     * may be due at other times.
     */
    private String howToRepair(Verdict work) {
        if (!work.unit().variant().isEmpty()) {
            return howToRerun(work);
        }
        SortedSet<Instant> times = undoneTimes(work);
        return TO_REPAIR + repairCommand(work.job(), times.first(), times.last());
    }

    private SortedSet<Instant> undoneTimes(Verdict work) {
        return Lineage.reachable(List.of(work), verdicts::above).stream()
                .filter(each -> each.equals(work) || (each.state().needsRepair() && isReadable(each)))
                .map(Verdict::at)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isReadable(Verdict work) {
        return caller.may(Role.READ, verdicts.jobOf(work).definition());
    }

    private static String repairCommand(JobName job, Instant from, Instant to) {
        return "dkron chain repair " + job + " --from " + from + " --to " + to;
    }

    /** The jobs from which the caller can start the day; empty if it may not see all of them. */
    public List<JobName> startOf(ChangedDay day) {
        return day.start().stream().allMatch(this::isReadable)
                ? day.start().stream().map(Verdict::job).toList()
                : List.of();
    }

    /** What has changed, and what to do about it. */
    public String describe(ChangedDay day) {
        return day.cause().description() + "; " + howToStart(day);
    }

    private String howToStart(ChangedDay day) {
        if (day.start().isEmpty()) {
            return day.cause() == ChangedDay.Cause.LEFT_OUT
                    ? howToChangeParameters(day.first())
                    : "no step is left to do its work, so dismiss the day, or repair it with --start and a step of your choice";
        } else if (startOf(day).isEmpty()) {
            return "it has to start from a job that you may not read";
        }
        Verdict top = day.start().getFirst();
        if (!UnitFinder.isListed(top.unit())) { // a repair does not select such work
            return howToRerun(top);
        }
        SortedSet<Instant> times = new TreeSet<>();
        day.start().forEach(step -> times.addAll(undoneTimes(step)));
        String names = startOf(day).stream().map(JobName::value).collect(Collectors.joining(","));
        return "to run it from " + names + " by today's definitions: "
                + repairCommand(top.job(), times.first(), times.last()) + " --start " + names;
    }

    String whereToBegin(Verdict parent, String fault) {
        if (!isReadable(parent)) {
            return "the result of a job above it " + fault + "; that job has to run again";
        }
        return "the result of " + parent.job() + " " + fault + "; "
                + parent.chainRun()
                        .map(id -> "to run that and its followers again: dkron chain resume " + id + " --from "
                                + parent.job())
                        .orElseGet(() -> howToRerun(parent));
    }

    private Optional<Job> readableRoot(Verdict work) {
        return verdicts.source().graph().roots(work.job()).stream()
                .filter(root -> caller.may(Role.READ, root.definition()))
                .findFirst();
    }

    private String howToRerun(Verdict work) {
        return readableRoot(work)
                .map(root -> "to run the pipeline again: dkron job run " + root.name() + " --at " + work.at()
                        + parameters(root, work))
                .orElse("the first job of the pipeline has to run again");
    }

    /** Without the values, since the stored ones may be outdated, and the defaults would do other work. */
    private String parameters(Job root, Verdict work) {
        Map<String, String> stored = work.unit().hasDefaults() ? Map.of() : verdicts.storedParams(work);
        return root.definition().get(JobFields.PARAMS).stream()
                .filter(parameter -> stored.containsKey(parameter.name())
                        && !parameter.defaultValue().equals(Optional.of(stored.get(parameter.name()))))
                .map(parameter -> " -p " + parameter.name() + "=<value>")
                .collect(Collectors.joining());
    }
}
