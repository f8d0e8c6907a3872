package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.time.Instant;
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
    private final RerunAdvisor advisor;
    private final Predicate<Verdict> isWanted;
    private final Set<Verdict> reached;
    private final Map<String, RepairPlan.Resume> resumes = new LinkedHashMap<>();
    private final Map<JobName, RepairPlan.Range> backfills = new LinkedHashMap<>();

    /** @param reached all the work that the repair runs, which the caller goes on adding to */
    RepairStartPlanner(
            VerdictReader verdicts, RerunAdvisor advisor, Predicate<Verdict> isWanted, Set<Verdict> reached) {

        this.verdicts = verdicts;
        chains = new ChainRunChooser(verdicts);

        this.advisor = advisor;
        this.isWanted = isWanted;
        this.reached = reached;
    }

    /** Oldest first, except that one which reads shared files goes before those that would overwrite them. */
    List<RepairPlan.Resume> resumes() {
        return resumes.values().stream()
                .sorted(Comparator.comparing(this::mayOverwriteFiles)
                        .thenComparing(resume -> resume.verdicts().get(0).at()))
                .toList();
    }

    private boolean mayOverwriteFiles(RepairPlan.Resume resume) {
        JobName root = resume.chain().run().root();
        return resume.jobs().contains(root)
                && verdicts.source()
                        .graph()
                        .jobs()
                        .apply(root)
                        .filter(job -> job.definition().isSet(JobFields.OVERLAP_SCOPE))
                        .isPresent();
    }

    /** A backfill runs after the resumes. So a missed day that is older than one of them gets a chain run of its own. */
    void keepOrderOfDays() {
        for (RepairPlan.Range range : backfills()) {
            Instant newest = resumes.values().stream()
                    .filter(resume -> resume.chain().run().root().equals(range.job()))
                    .map(resume -> resume.verdicts().getFirst().at())
                    .max(Comparator.naturalOrder())
                    .orElse(Instant.MIN);
            for (Verdict day : range.verdicts().stream()
                    .filter(each -> each.at().isBefore(newest))
                    .toList()) {
                chains.created(verdicts.jobOf(day), day).ifPresent(chain -> {
                    add(chain, true, day);
                    range.verdicts().remove(day);
                });
            }
        }
        backfills.values().removeIf(range -> range.verdicts().isEmpty());
    }

    List<RepairPlan.Range> backfills() {
        return List.copyOf(backfills.values());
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
        if (kept.isPresent()) {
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
