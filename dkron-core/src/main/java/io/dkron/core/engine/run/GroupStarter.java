package io.dkron.core.engine.run;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Starts admitted runs: gets their nodes, records an execution for each, then orders them (protocol P2). */
public final class GroupStarter {
    private static final int RECENT = 20;
    private static final int NAMED = 3; // members that a reason names

    private final LeaderContext context;
    private final Placement placement;
    private final Writes writes;
    private final SizeLimits sizes;
    private final RunNumbers numbers;
    private final Retention retention;
    private final NotificationPolicy notifications;
    private final Delivery delivery;
    private final Results results;

    GroupStarter(
            LeaderContext context,
            Placement placement,
            Writes writes,
            SizeLimits sizes,
            RunNumbers numbers,
            Retention retention,
            NotificationPolicy notifications,
            Delivery delivery,
            Results results) {
        this.context = context;
        this.placement = placement;
        this.writes = writes;
        this.sizes = sizes;
        this.numbers = numbers;
        this.retention = retention;
        this.notifications = notifications;
        this.delivery = delivery;
        this.results = results;
    }

    /**
     * Records a group, and orders its executions once they are stored. If no member matches, the group is recorded as one
     * failed execution that gives the reason. Only the admission calls this.
     *
     * @return the group's number
     */
    public long start(JobEntry entry, PendingRun run, Instant now) {
        List<Member> targets = placement.choose(entry.definition());
        long number = numbers.next(entry, now);
        RunGroup group = entry.open(number);
        RemainingWork.Start manifest = new RemainingWork.Start(
                entry.name(),
                entry.state().uid(),
                number,
                run.trigger(),
                run.cause(),
                run.scheduledAt(),
                run.startedBy(),
                run.input(),
                now,
                targets.stream()
                        .map(t -> new RemainingWork.Start.Target(t.name(), t.journalId()))
                        .toList());
        List<Execution> executions = manifest.executions();
        if (targets.isEmpty()) {
            none(entry, group, manifest, Reason.NO_TARGET, noTarget(entry, run.scheduledAt(), now));
        } else if (!sizes.runs(
                entry.live(), executions.stream().map(Execution::id).toList())) {
            none(
                    entry,
                    group,
                    manifest,
                    Reason.NOT_STARTED,
                    targets.size() + " more executions of job " + entry.name() + " are too many for the store while "
                            + entry.live().size() + " have not ended");
        } else {
            executions.forEach(entry::add);
            started(entry, group, now);
            record(entry, manifest, executions, now);
        }
        return number;
    }

    /** Why no member runs it: none ever matched, or those it waited for did not come back. */
    private String noTarget(JobEntry entry, Optional<Instant> scheduledAt, Instant now) {
        List<String> away =
                placement.away(entry.definition()).stream().map(Member::name).toList();
        String none = "no target nodes found to run job " + entry.name();
        if (away.isEmpty()) {
            return none;
        }
        String others = away.size() > NAMED ? " and " + (away.size() - NAMED) + " others" : "";
        String names = String.join(", ", away.subList(0, Math.min(NAMED, away.size()))) + others;
        return none
                + scheduledAt
                        .map(due -> Duration.between(due, now).toSeconds())
                        .filter(waited -> waited > 0)
                        .map(waited -> ": waited " + waited + "s for " + names)
                        .orElse(": away: " + names);
    }

    /** Writes the executions of a group, in as many parts as the store needs. The job's record comes with the first. */
    private void record(JobEntry entry, RemainingWork.Start manifest, List<Execution> executions, Instant now) {
        for (int i = 0; i < executions.size(); i++) {
            part(manifest, i);
            writes.put(executions.get(i));
            delivery.start(entry, executions.get(i), now);
        }
    }

    private void part(RemainingWork.Start manifest, int recorded) {
        if (recorded > 0 && recorded % sizes.executions() == 0) {
            writes.part(() -> manifest.after(recorded));
        }
        writes.guard(manifest.job());
    }

    /** Records the executions that an earlier leader's group still lacks. */
    public void complete(JobEntry entry, RemainingWork.Start manifest, Instant now) {
        List<Execution> executions = manifest.executions();
        for (int i = 0; i < executions.size(); i++) {
            part(manifest, i);
            writes.put(executions.get(i));
            notifications.started(entry, executions.get(i), now);
        }
    }

    /** Records a group that cannot run as one failed execution on this node, with the reason. */
    private void none(JobEntry entry, RunGroup group, RemainingWork.Start manifest, Reason reason, String message) {
        Execution none = manifest.execution(
                new RemainingWork.Start.Target(context.settings().node(), ""));
        entry.add(none);
        writes.put(none);
        started(entry, group, manifest.at());
        results.finish(
                entry,
                none.ended(ExecutionState.FAILED, none.startedAt(), manifest.at(), Outputs.reason(message))
                        .because(reason),
                false,
                manifest.at());
    }

    private void started(JobEntry entry, RunGroup group, Instant now) {
        results.books().started(entry, group, now);
        entry.set(entry.state()
                .with()
                .lastGroup(group.number())
                .status(JobStatus.RUNNING)
                .live(entry.live())
                .addRecent(new RecentGroup(group.number(), now, JobStatus.RUNNING, Duration.ZERO), RECENT));
        retention.prune(entry);
        writes.put(entry.job());
    }
}
