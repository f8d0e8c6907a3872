package io.dkron.core.engine.notice;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Notifies the receivers of a root's failures when its chain run left out a job that was due, although nothing failed. */
public final class IncompleteChainReporter {
    /** A suspended follower makes every chain run incomplete. */
    private static final Duration INTERVAL = Duration.ofHours(1);

    private static final int MAX_NAMED = 3;

    private final Jobs jobs;
    private final Writes writes;
    private final NotificationPolicy notifications;
    private final MissedRunReporter misses;
    private final Map<JobName, Instant> reported = new HashMap<>();

    public IncompleteChainReporter(
            Jobs jobs, Writes writes, NotificationPolicy notifications, MissedRunReporter misses) {
        this.jobs = jobs;
        this.writes = writes;
        this.notifications = notifications;
        this.misses = misses;
    }

    /** Call it in the step that stores the end. */
    public void report(JobEntry root, ChainRun chain, List<ChainStep> gaps) {
        Instant now = chain.finishedAt().orElseThrow();
        reported.values().removeIf(at -> Duration.between(at, now).abs().compareTo(INTERVAL) >= 0);
        boolean byHand = chain.origin().trigger() == Trigger.MANUAL || chain.resumes() > 0;
        if (byHand || reported.putIfAbsent(root.name(), now) == null) {
            writes.warn("chain run incomplete job=" + root.name() + " id=" + chain.id() + " left_out=" + gaps.size());
            String headline = "Incomplete: " + root.name() + " for "
                    + WatchRules.localTime(chain.at(), jobs.graph().dateZone(root.job(), root.name()))
                    + ", chain run " + chain.id() + ", left out "
                    + gaps.stream()
                            .limit(MAX_NAMED)
                            .map(step -> describe(step, root))
                            .collect(Collectors.joining(", "))
                    + (gaps.size() > MAX_NAMED ? " and " + (gaps.size() - MAX_NAMED) + " more" : "");
            misses.send(root, "incomplete-" + chain.id(), headline, List.of(), now);
        }
    }

    /** The root's team may not see another team's follower, so a job is named only to those who hear of its failures too. */
    private String describe(ChainStep step, JobEntry root) {
        boolean known = jobs.find(step.job())
                .filter(entry -> notifications
                        .receivers(entry.definition(), "failed")
                        .containsAll(notifications.receivers(root.definition(), "failed")))
                .isPresent();
        return (known ? step.job() : "a follower") + " ("
                + (step.reason().code().isEmpty()
                        ? step.state().text()
                        : step.reason().code()) + ")";
    }
}
