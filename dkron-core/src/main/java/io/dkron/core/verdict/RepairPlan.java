package io.dkron.core.verdict;

import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.job.JobName;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a repair starts, and what it leaves although that is not done.
 *
 * @param resumes in the order in which they are to start
 * @param follows the verdicts whose jobs run after these starts, even if they have succeeded before
 * @param conditional those of {@code follows} that a {@code when} may leave out, or that are at or below a join that may not start
 * @param changed the days that it leaves until a person chooses where they start
 */
public record RepairPlan(
        List<Resume> resumes,
        List<Range> backfills,
        List<Verdict> follows,
        Set<Verdict> conditional,
        List<Left> left,
        List<ChangedDay> changed) {
    /** The jobs that its resumes and backfills start. */
    public List<JobName> startedJobs() {
        return starts().map(Verdict::job).distinct().toList();
    }

    /** The verdicts whose jobs its resumes and backfills start. */
    public Stream<Verdict> starts() {
        return Stream.concat(
                resumes.stream().flatMap(resume -> resume.verdicts().stream()),
                backfills.stream().flatMap(range -> range.verdicts().stream()));
    }

    /** Whether it also starts other days of that first job. */
    boolean hasOtherDays(Resume resume) {
        JobName root = resume.chain().run().root();
        return resumes.stream()
                        .anyMatch(other -> !other.chain()
                                        .run()
                                        .id()
                                        .equals(resume.chain().run().id())
                                && other.chain().run().root().equals(root))
                || backfills.stream().anyMatch(range -> range.job().equals(root));
    }

    /**
     * Restarts the jobs of these verdicts in their chain run.
     *
     * @param isNew the resume creates it, since none is kept that fits the pipeline
     * @param planned all that the repair starts or that follows, also in its other resumes and backfills
     */
    public record Resume(ChainRunSteps chain, boolean isNew, List<Verdict> verdicts, Set<Verdict> planned) {
        public Set<JobName> jobs() {
            return verdicts.stream().map(Verdict::job).collect(Collectors.toSet());
        }
    }

    /** The scheduled instants of a first job that have no chain run, oldest first, to be backfilled with its followers. */
    public record Range(JobName job, List<Verdict> verdicts) {
        public Set<Instant> instants() {
            return verdicts.stream().map(Verdict::at).collect(Collectors.toSet());
        }

        /** From the first to the last of them. */
        public BackfillRequest request() {
            return new BackfillRequest(
                    Rfc3339.format(verdicts.get(0).at()),
                    Rfc3339.format(verdicts.get(verdicts.size() - 1).at()),
                    1,
                    BackfillRequest.Only.ALL,
                    true,
                    Map.of());
        }
    }

    /** @param why for people; it names no job that the caller may not read */
    public record Left(Verdict verdict, String why) {}
}
