package io.dkron.core.engine.run;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Starts admitted runs: gets their nodes, records an execution for each, then orders them (protocol P2). */
public final class GroupStarter {

    private static final int NAMED = 3; // members that a reason names

    private final LeaderContext context;
    private final Placement placement;
    private final NodeSlots slots;
    private final Writes writes;
    private final SizeLimits sizes;
    private final RunNumbers numbers;
    private final Retention retention;
    private final NotificationPolicy notifications;
    private final Delivery delivery;
    private final Results results;
    private final WorkspacePlacer workspaces;
    private final DeferredStarter deferred;

    GroupStarter(
            LeaderContext context,
            Placement placement,
            NodeSlots slots,
            Writes writes,
            SizeLimits sizes,
            RunNumbers numbers,
            Retention retention,
            NotificationPolicy notifications,
            Delivery delivery,
            Results results,
            WorkspacePlacer workspaces,
            DeferredStarter deferred) {
        this.workspaces = workspaces;
        this.deferred = deferred;
        this.context = context;
        this.placement = placement;
        this.slots = slots;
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
     * failed execution that gives the reason. Executions on full nodes, and those of later waves, wait. Only the admission calls this.
     *
     * @return the group's number
     */
    public long start(JobEntry entry, PendingRun run, Instant now) {
        return start(entry, run, NodeSlots.NONE_RESERVED, now);
    }

    /** @param reserved see {@link Placement#hasRoom} */
    public long start(JobEntry entry, PendingRun run, ToIntFunction<String> reserved, Instant now) {
        return start(entry, run, placement.choose(entry, reserved), false, now);
    }

    /** As {@link #start}, on this one node. */
    public long startOn(Member node, JobEntry entry, PendingRun run, Instant now) {
        return start(entry, run, List.of(node), false, now);
    }

    /** As {@link #start}, but the run, or its first wave, starts on full nodes too. */
    public long force(JobEntry entry, PendingRun run, Instant now) {
        return start(entry, run, placement.choose(entry, NodeSlots.NONE_RESERVED), true, now);
    }

    /** Records a run whose nodes or workers did not come back in time as one failed execution. */
    public void failWithoutNode(JobEntry entry, PendingRun run, Instant now) {
        start(entry, run, List.of(), false, now);
    }

    private long start(JobEntry entry, PendingRun run, List<Member> chosen, boolean forced, Instant now) {
        long number = numbers.next(entry, now);
        RunGroup group = entry.open(number);
        WorkspacePlacer.Choice choice = workspaces.choose(entry, input(entry, run, number, now), chosen, now);
        Optional<CompositeRun> composite = CompositeRun.of(entry.definition(), run.input());
        RemainingWork.Start planned = new RemainingWork.Start(
                entry.name(),
                entry.state().uid(),
                number,
                run.trigger(),
                run.cause(),
                run.scheduledAt(),
                run.startedBy(),
                choice.input(),
                now,
                composite
                        .map(kind -> List.of(new RemainingWork.Start.Target(kind.node(), CompositeRun.JOURNAL)))
                        .orElseGet(() -> targets(entry.definition(), choice, forced)));
        RemainingWork.Start manifest = results.lifecycle().starting(entry, planned);
        List<Execution> executions = manifest.executions();
        if (entry.definition().isHead() && manifest.input().chain().isEmpty()) {
            none(entry, group, manifest, Reason.NOT_STARTED, "the pipeline has no steps", RunDetails.NONE);
        } else if (entry.definition().isHead() && composite.isEmpty()) {
            beginChainRun(entry, group, manifest);
        } else if (!choice.fault().isEmpty()) {
            none(entry, group, manifest, Reason.NOT_STARTED, choice.fault(), choice.details());
        } else if (chosen.isEmpty()) {
            none(
                    entry,
                    group,
                    manifest,
                    Reason.NO_TARGET,
                    noTarget(entry, run.scheduledAt().or(run.input().ticket()::queuedAt), now),
                    RunDetails.NONE);
        } else if (!sizes.runs(
                entry.live(), executions.stream().map(Execution::id).toList())) {
            none(
                    entry,
                    group,
                    manifest,
                    Reason.NOT_STARTED,
                    executions.size() + " more executions of job " + entry.name() + " are too many for the store while "
                            + entry.live().size() + " have not ended",
                    RunDetails.NONE);
        } else {
            executions.forEach(entry::add);
            started(entry, group, now);
            record(entry, manifest, executions, now);
        }
        return number;
    }

    private List<RemainingWork.Start.Target> targets(JobDefinition job, WorkspacePlacer.Choice choice, boolean forced) {
        if (job.isHead()) {
            return List.of(onLeader());
        }
        return choice.awaitedNode()
                .map(node -> List.of(new RemainingWork.Start.Target(node, "", 0, true)))
                .orElseGet(() -> plan(job, choice.nodes(), forced));
    }

    private static RunInput input(JobEntry entry, PendingRun run, long number, Instant now) {
        RunInput input = run.withDefaults(entry.definition()).input();
        // A run without an instant works for the time in its group's number, which stays ahead if the clock is set
        // back.
        boolean ahead = Nanos.instant(number).isAfter(now.plusSeconds(1));
        return ahead && input.at().isEmpty() && run.scheduledAt().isEmpty()
                ? input.withAt(run.dueAt().truncatedTo(ChronoUnit.SECONDS))
                : input;
    }

    private List<RemainingWork.Start.Target> plan(JobDefinition job, List<Member> nodes, boolean forced) {
        int size =
                job.get(JobFields.WAVE).map(wave -> wave.nodesOf(nodes.size())).orElse(0);
        List<RemainingWork.Start.Target> targets = new ArrayList<>(nodes.size());
        for (Member node : nodes) {
            int wave = size == 0 ? 0 : targets.size() / size + 1;
            boolean waits = wave > 1 || !(forced || slots.admits(node, job));
            targets.add(new RemainingWork.Start.Target(node.name(), node.journalId(), wave, waits));
        }
        return targets;
    }

    /** Why no member runs it: none ever matched, or those it waited for did not come back. */
    private String noTarget(JobEntry entry, Optional<Instant> since, Instant now) {
        List<String> away =
                placement.away(entry.definition()).stream().map(Member::name).toList();
        String none = "no target nodes found to run job " + entry.name();
        if (away.isEmpty()) {
            return none
                    + placement
                            .describeUnfit(entry.definition())
                            .map(why -> ": " + why)
                            .orElse("");
        }
        String others = away.size() > NAMED ? " and " + (away.size() - NAMED) + " others" : "";
        String names = String.join(", ", away.subList(0, Math.min(NAMED, away.size()))) + others;
        return none
                + since.map(due -> Duration.between(due, now).toSeconds())
                        .filter(waited -> waited > 0)
                        .map(waited -> ": waited " + waited + "s for " + names)
                        .orElse(": away: " + names);
    }

    /** Writes the executions of a group, in as many parts as the store needs. The job's record comes with the first. */
    private void record(JobEntry entry, RemainingWork.Start manifest, List<Execution> executions, Instant now) {
        for (int i = 0; i < executions.size(); i++) {
            part(manifest, i);
            Execution execution = executions.get(i);
            writes.put(execution);
            if (execution.state() == ExecutionState.RUNNING) {
                delivery.start(entry, execution, now);
            } else if (execution.journal().isEmpty()
                    && execution.input().context().workspace().isPresent()) {
                deferred.schedule(execution); // the node with its workspace is away
            } else if (!execution.awaitsWave()) {
                slots.enqueue(execution);
            }
        }
    }

    private void part(RemainingWork.Start manifest, int recorded) {
        if (recorded > 0 && recorded % sizes.executions(manifest.input()) == 0) {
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
            if (executions.get(i).state() == ExecutionState.RUNNING) {
                notifications.started(entry, executions.get(i), now);
            }
        }
    }

    /** Records a group that cannot run as one failed execution on this node, with the reason. */
    private void none(
            JobEntry entry,
            RunGroup group,
            RemainingWork.Start manifest,
            Reason reason,
            String message,
            RunDetails details) {
        Execution none = startOnLeader(entry, group, manifest);
        results.finish(
                entry,
                none.ended(ExecutionState.FAILED, none.startedAt(), manifest.at(), Outputs.reason(message))
                        .because(reason)
                        .with()
                        .details(details)
                        .build(),
                false,
                manifest.at());
    }

    private void beginChainRun(JobEntry head, RunGroup group, RemainingWork.Start manifest) {
        String chain = manifest.input().chain();

        Execution run = startOnLeader(head, group, manifest);
        results.finish(
                head,
                run.ended(
                        ExecutionState.SUCCESS,
                        run.startedAt(),
                        manifest.at(),
                        Outputs.reason("began the chain run " + chain)),
                false,
                manifest.at());
    }

    private Execution startOnLeader(JobEntry entry, RunGroup group, RemainingWork.Start manifest) {
        Execution execution = manifest.execution(onLeader());
        entry.add(execution);
        writes.put(execution);
        started(entry, group, manifest.at());
        return execution;
    }

    private RemainingWork.Start.Target onLeader() {
        return new RemainingWork.Start.Target(context.settings().node(), "");
    }

    private void started(JobEntry entry, RunGroup group, Instant now) {
        entry.set(entry.state().with().live(entry.live()));
        if (entry.countsInTotals(group)) {
            results.books().started(entry, group, now);
            entry.set(
                    entry.state().with().lastGroup(group.number()).lastNodes(Placement.nodesToRemember(entry, group)));
            if (group.runClass().retriesAsNewRun()) { // so its failure need not be the last word
                entry.set(entry.state().with().lastTaskAttempt(group.number()));
            }
        }
        retention.review(entry);
        writes.put(entry.job());
    }
}
