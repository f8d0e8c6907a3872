package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Groups the work that a repair starts into resumes and backfills. For one draft of a plan. */
final class RepairStartPlanner {
    static final String UNKNOWN_ABOVE =
            "the outcome of a job above it is unknown; repair the time of that job too, and include unknown instants";

    private final VerdictReader verdicts;
    private final ChainRunChooser chains;
    private final PipelineEditRule edits;
    private final RerunAdvisor advisor;
    private final Predicate<Verdict> isWanted;
    private final Set<Verdict> reached;
    private final Map<String, RepairPlan.Resume> resumes = new LinkedHashMap<>();
    private final Map<JobName, RepairPlan.Range> backfills = new LinkedHashMap<>();

    /** @param reached all the work that the repair runs, which the caller goes on adding to */
    RepairStartPlanner(
            VerdictReader verdicts,
            PipelineEditRule edits,
            RerunAdvisor advisor,
            Predicate<Verdict> isWanted,
            Set<Verdict> reached) {
        this.verdicts = verdicts;
        chains = new ChainRunChooser(verdicts);
        this.edits = edits;
        this.advisor = advisor;
        this.isWanted = isWanted;
        this.reached = reached;
    }

    /** Oldest first. */
    List<RepairPlan.Resume> resumes() {
        return resumes.values().stream()
                .sorted(Comparator.comparing(resume -> resume.verdicts().get(0).at()))
                .toList();
    }

    List<RepairPlan.Range> backfills() {
        return List.copyOf(backfills.values());
    }

    /** It gives the same command as for that work itself, since following two would repeat jobs. */
    Optional<String> whyWorkIsDropped(List<Verdict> restarted) {
        return edits.droppedBy(restarted)
                .map(cut -> "starting it would leave out other undone work: " + advisor.describe(cut));
    }

    /** Returns why it cannot be started. */
    Optional<String> start(Job job, Verdict verdict, ParentVerdicts parents) {
        Optional<RepairPlan.Resume> planned = plannedFor(job, verdict);
        Optional<ChainRunSteps> kept = planned.isPresent()
                ? planned.filter(resume -> !resume.isNew()).map(RepairPlan.Resume::chain)
                : chains.kept(job, verdict, resumes::containsKey);
        if (kept.isEmpty() && !job.definition().hasParents() && chains.suitsBackfill(job, verdict)) {
            backfills
                    .computeIfAbsent(job.name(), name -> new RepairPlan.Range(name, new ArrayList<>()))
                    .verdicts()
                    .add(verdict);
            return Optional.empty();
        }
        Optional<ChainRunSteps> chain =
                planned.map(RepairPlan.Resume::chain).or(() -> kept).or(() -> chains.created(job, verdict));
        if (chain.isEmpty()
                || (kept.isEmpty()
                        && job.definition().hasParents()
                        && parents.fulfilment() == ParentVerdicts.Fulfilment.UNKNOWN)) {
            return Optional.of(
                    job.definition().hasParents()
                            ? "the results of the jobs above it are not kept; run the first job for that instant"
                            : "its parameters are not kept; run the job with them for that instant");
        }
        if (parents.fulfilment() == ParentVerdicts.Fulfilment.UNKNOWN
                && !chains.keepsUnknownParents(chain.get(), job, parents)) {
            return Optional.of(UNKNOWN_ABOVE);
        }
        Optional<Verdict> lacking = chains.parentWithoutResult(chain.get(), job, parents);
        if (lacking.isPresent()) {
            return Optional.of(advisor.whereToBegin(lacking.get(), "is not kept"));
        }
        Optional<String> dropping = planned.isPresent() ? Optional.empty() : whyWorkIsDropped(undoneIn(chain.get()));
        if (dropping.isPresent()) {
            return dropping;
        } else if (kept.isPresent()) {
            return resume(kept.get(), verdict);
        }
        add(chain.get(), true, verdict);
        return Optional.empty();
    }

    /** A resume also starts the outdated siblings of its jobs, so two for the same work would both run them. */
    private Optional<RepairPlan.Resume> plannedFor(Job job, Verdict verdict) {
        if (verdict.unit().span().isPresent()) {
            return Optional.empty(); // a period has several chain runs, of which the last counts
        }
        return resumes.values().stream()
                .filter(resume -> resume.verdicts()
                                .get(0)
                                .unit()
                                .name()
                                .equals(verdict.unit().name())
                        && resume.chain().stepOf(job).isPresent()
                        && verdicts.of(job, resume.chain().run()).unit().equals(verdict.unit()))
                .findFirst();
    }

    private Optional<String> resume(ChainRunSteps chain, Verdict verdict) {
        if (chain.run().finishedAt().isEmpty()) {
            return Optional.of("its chain run is still running; repair it when that has ended");
        }
        if (chain.steps().values().stream().anyMatch(step -> isUnwanted(step, chain.run()))) {
            return Optional.of("resuming its chain run would also start a job that is cancelled, unknown or under way");
        }
        add(chain, false, verdict);
        return Optional.empty();
    }

    private void add(ChainRunSteps chain, boolean isNew, Verdict verdict) {
        resumes.computeIfAbsent(chain.run().id(), id -> new RepairPlan.Resume(chain, isNew, new ArrayList<>(), reached))
                .verdicts()
                .add(verdict);
    }

    /** A resume may start any of them, not only the job that it is made for. */
    private List<Verdict> undoneIn(ChainRunSteps chain) {
        return chain.steps().values().stream()
                .flatMap(step -> verdicts.source().graph().jobs().apply(step.job()).stream())
                .map(job -> verdicts.of(job, chain.run()))
                .filter(verdict -> !verdict.state().isDone())
                .toList();
    }

    /** A resume starts all steps that did not succeed, unless a later run has. */
    private boolean isUnwanted(ChainStep step, ChainRun chain) {
        return ResumePlan.isResumable(step)
                && verdicts.source()
                        .graph()
                        .jobs()
                        .apply(step.job())
                        .map(job -> verdicts.of(job, chain))
                        .filter(verdict -> !verdict.state().isDone() && !isWanted.test(verdict))
                        .isPresent();
    }
}
