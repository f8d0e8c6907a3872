package io.dkron.core.situation;

import io.dkron.core.access.Role;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.queue.LostRunText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Explains what the alert {@code work_stalled} reports. */
record StallExplainer(JobFacts facts) {
    static final String STALLED = "stalled";
    private static final int MAX_OVERDUE = 5;

    Stream<SituationReason> ofOverdue(Job job, List<Execution> unsettled) {
        return unsettled.stream()
                .filter(Execution::isOverdue)
                .limit(MAX_OVERDUE)
                .map(run -> withRemedy(
                        WaitExplainer.about(
                                run,
                                new SituationReason(
                                        SituationState.RUNNING,
                                        "overdue",
                                        "A run on " + LostRunText.machineOf(run) + " has not stopped after its "
                                                + run.details().overdue().orElseThrow() + ".")),
                        job.definition(),
                        run));
    }

    /** @param job that of the overdue run; the caller may see it */
    SituationReason withRemedy(SituationReason reason, JobDefinition job, Execution run) {
        SituationReason advised = reason.withAdvice(LostRunText.remedyForOverdue(run));
        return facts.caller().may(Role.RUN, job)
                ? advised.with(
                        "settle",
                        new TreeMap<String, Object>(Map.of(
                                "job", run.job().value(), "execution", run.id().toString(), "overdue", true)))
                : advised;
    }

    /** The alert's text is the source, since only the leader knows the workers, and for how long work has waited. */
    Optional<SituationReason> ofMissingTarget(Job job) {
        if (!job.state().watch().isOpen(Alert.Kind.WORK_STALLED)) {
            return Optional.empty();
        }
        String pointer = LostRunText.seeExplain(job.name());
        return job.state()
                .watch()
                .open(Alert.Kind.WORK_STALLED)
                .filter(alert -> alert.text().endsWith(pointer))
                .map(alert -> new SituationReason(
                                SituationState.WAITING,
                                STALLED,
                                "Stalled: it " + alert.text().replace(pointer, ""))
                        .with("since", alert.opened()));
    }
}
