package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import java.util.List;
import java.util.Optional;

/** Tells a caller which job has to run again if a stored result is of no use. It names only jobs that the caller may see. */
public final class RerunAdvisor {
    private final VerdictReader verdicts;
    private final Caller caller;

    public RerunAdvisor(VerdictReader verdicts, Caller caller) {
        this.verdicts = verdicts;
        this.caller = caller;
    }

    /** What to do instead of restarting this work; empty unless an edit would then drop undone work (protocol P52). */
    public Optional<String> insteadOf(List<Verdict> restarted) {
        return new PipelineEditRule(verdicts).droppedBy(restarted).map(this::describe);
    }

    String describe(PipelineEditRule.CutOff cut) {
        String fault = "takes no branch since the pipeline was edited, so it has to change";
        return cut.deadEnds().size() == 1
                ? whereToBegin(cut.deadEnds().get(0), fault)
                : "the stored input " + fault + "; " + howToRerun(cut.work());
    }

    String whereToBegin(Verdict parent, String fault) {
        if (!caller.may(Role.READ, verdicts.jobOf(parent).definition())) {
            return "the result of a job above it " + fault + "; that job has to run again";
        }
        return "the result of " + parent.job() + " " + fault + "; "
                + parent.chainRun()
                        .map(id -> "to run that and its followers again: dkron chain resume " + id + " --from "
                                + parent.job())
                        .orElseGet(() -> howToRerun(parent));
    }

    private String howToRerun(Verdict work) {
        return verdicts.source().graph().roots(work.job()).stream()
                .filter(root -> caller.may(Role.READ, root.definition()))
                .findFirst()
                .map(root -> "to run the pipeline again: dkron job run " + root.name() + " --at " + work.at())
                .orElse("the first job of the pipeline has to run again");
    }
}
