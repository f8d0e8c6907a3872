package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.ParentEnd;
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

/** Tells a caller which job has to run again if a stored result is of no use. It names only jobs that the caller may see. */
public final class RerunAdvisor {
    private static final String TO_REPAIR = "to run all that is missing: ";

    private final VerdictReader verdicts;
    private final PipelineEditRule edits;
    private final Caller caller;

    public RerunAdvisor(VerdictReader verdicts, Caller caller) {
        this(verdicts, new PipelineEditRule(verdicts), caller);
    }

    RerunAdvisor(VerdictReader verdicts, PipelineEditRule edits, Caller caller) {
        this.verdicts = verdicts;
        this.edits = edits;
        this.caller = caller;
    }

    /** What to do instead of restarting this work; empty unless an edit would then drop undone work (protocol P52). */
    public Optional<String> insteadOf(List<Verdict> restarted) {
        return edits.droppedBy(restarted).map(this::describe);
    }

    /** The same for the result of a failed run that is to count as done. */
    public Optional<String> insteadOfUsing(Verdict failed, ParentEnd end) {
        return edits.droppedByResultOf(failed, end).map(this::describe);
    }

    /**
     * What to do instead of restarting this work, if an edit has given it a parent that has yet to do its own. The work would run
     * without that parent's result.
     *
     * @param newParents those that its step was not started with
     * @param renamed how many of the added jobs above it may be renamed ones, whose work is done
     */
    public Optional<String> insteadOfSkippingParent(Verdict work, List<JobName> newParents, int renamed) {
        if (renamed == 0 && !newParents.isEmpty() && verdicts.joinEdits().isCutOff(work)) {
            return Optional.of(
                    "a repair cannot run it yet: " + verdicts.joinEdits().advice(work));
        }
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        List<Verdict> added = parents.added()
                .filter(parent -> newParents.contains(parent.job()))
                .toList();
        boolean hasUndone = parents.fulfilment() == ParentVerdicts.Fulfilment.BROKEN
                && parents.all().anyMatch(parent -> parent.state().needsRepair() && newParents.contains(parent.job()));
        return hasUndone || edits.withAddedAbove(added).size() > renamed
                ? Optional.of(howToRepair(work, edits.hasReplacedParent(work, parents)))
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
            return Optional.of(howToRepair(work, false));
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
                ? Optional.of(howToRepair(work, false))
                : Optional.empty();
    }

    /** How to do this work; empty unless it is undone although no parent stands in its way. */
    public Optional<String> howToRepairOverdue(Verdict work) {
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        List<Verdict> added = List.copyOf(edits.withAddedAbove(parents.added().toList()));
        return work.state().needsRepair() && parents.fulfilment() == ParentVerdicts.Fulfilment.MET
                ? insteadOf(added).or(() -> Optional.of(howToRepair(work, edits.hasReplacedParent(work, parents))))
                : Optional.empty();
    }

    /**
     * It names the work's own job, since a hidden job can part that from the first one. The range covers the undone work above, which
     * may be due at other times.
     *
     * @param includeAdded whether the repair is also to run a job that may be a renamed one
     */
    public String howToRepair(Verdict work, boolean includeAdded) {
        if (!work.unit().variant().isEmpty()) {
            return howToRerun(work);
        }
        SortedSet<Instant> times = undoneTimes(work);
        String undone = repairCommand(work.job(), times.first(), times.last());
        if (!includeAdded) {
            return TO_REPAIR + undone;
        }
        // With the whole range, it would also run the added jobs for the instants in between that are done.
        String added = repairCommand(work.job(), work.at(), work.at()) + " --include added";
        return TO_REPAIR + (times.size() == 1 ? added : undone + ", and then " + added);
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

    String describe(PipelineEditRule.CutOff cut) {
        boolean isFixed = edits.followsReopenedBranch(cut.work());
        String dismissal =
                cut.work().unit().hasDefaults() ? "" : "a new run counts as other work, so dismiss this afterwards; ";
        return edits.restartPoint(cut)
                .map(point -> whereToBegin(point, fault(isFixed, "that job")))
                .orElseGet(() ->
                        "the stored input " + fault(isFixed, "the input") + "; " + dismissal + howToRerun(cut.work()));
    }

    /** @param source what gave the value that takes no branch */
    private static String fault(boolean isFixed, String source) {
        return isFixed
                ? "left out a branch before the pipeline was edited"
                : "takes no branch since the pipeline was edited; fix " + source + " or the conditions first";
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
        Map<String, String> stored = work.unit().hasDefaults() ? Map.of() : edits.storedParams(work);
        return root.definition().get(JobFields.PARAMS).stream()
                .filter(parameter -> stored.containsKey(parameter.name())
                        && !parameter.defaultValue().equals(Optional.of(stored.get(parameter.name()))))
                .map(parameter -> " -p " + parameter.name() + "=<value>")
                .collect(Collectors.joining());
    }
}
