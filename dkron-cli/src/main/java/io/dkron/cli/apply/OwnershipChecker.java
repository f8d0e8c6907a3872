package io.dkron.cli.apply;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Optional;

/**
 * Keeps pipelines and other jobs from overwriting each other. It judges the revisions that were compared; the
 * {@link Applier}'s preconditions refuse a save if the job has changed since. Stateless.
 */
public final class OwnershipChecker {
    private OwnershipChecker() {}

    /** For a check without a plan. Reads only the jobs that claim to be steps. */
    public static void check(ApiClient api, List<Checked> jobs) {
        check(jobs.stream()
                .filter(job -> job.definition().pipeline().isPresent())
                .map(job -> Change.save(
                        job,
                        api.find(Call.get(Call.job(job.source().name(), "")))
                                .map(Answer::object)
                                .map(Definition::of),
                        Optional.empty()))
                .toList());
    }

    /** @throws JobFileException with all saves that would change whom a job belongs to */
    static void check(List<Change> saves) {
        List<Fault> faults = saves.stream()
                .filter(save -> save.kind() != Change.Kind.KEEP) // so an exported step can be applied as it is
                .flatMap(save -> problem(save).map(save.wanted().orElseThrow().source()::fault).stream())
                .toList();
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
    }

    private static Optional<Problem> problem(Change save) {
        Checked wanted = save.wanted().orElseThrow();
        Optional<String> claimant = wanted.source().pipeline();
        Optional<String> owner = save.stored()
                .flatMap(Definition::pipeline)
                .filter(pipeline -> PipelineHead.isStepName(save.name(), pipeline)
                        || save.stored().orElseThrow().isHead());
        if (save.stored().isPresent() && !owner.equals(claimant)) {
            return Optional.of(
                    new Problem(
                            "name",
                            owner.map(name -> "belongs to the pipeline " + name
                                            + "; change it in that pipeline's file, or choose another name")
                                    .orElse(
                                            wanted.source().isHead()
                                                    ? "is the name of a job already; rename the pipeline, or delete that job"
                                                    : "exists already and is not a step of this pipeline; rename the step, or delete that job")));
        }
        return claimant.isEmpty() && wanted.definition().pipeline().isPresent()
                ? Optional.of(new Problem(
                        "metadata." + PipelineHead.KEY,
                        "is only for the steps of a file with kind: pipeline; remove it"))
                : Optional.empty();
    }
}
