package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepState;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Workspace;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.PipelineHead;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the steps of a pipeline where their workspace is (protocol P58). The first one that starts chooses a place at which all steps can
 * run, and the head's step stores it. Later ones are bound to that place, and wait for its node if they must. It changes nothing.
 */
record WorkspacePlacer(LeaderContext context, Jobs jobs, Members members, Placement placement) {
    /**
     * Where a run starts.
     *
     * @param input with its workspace, if it has one
     * @param awaitedNode in place of the nodes: the one for which it waits
     * @param fault why it cannot start at all; usually empty
     */
    record Choice(RunInput input, List<Member> nodes, Optional<String> awaitedNode, String fault, RunDetails details) {
        static Choice on(RunInput input, List<Member> nodes) {
            return new Choice(input, nodes, Optional.empty(), "", RunDetails.NONE);
        }

        static Choice refused(RunInput input, String fault, RunDetails details) {
            return new Choice(input, List.of(), Optional.empty(), fault, details);
        }
    }

    /** @param chosen the nodes that the run would get without a workspace */
    Choice choose(JobEntry entry, RunInput input, List<Member> chosen, Instant now) {
        if (input.context().workspace().isPresent()) { // an item has that of its step
            return bind(entry, input, input.context().workspace().get(), chosen, now);
        } else if (!entry.definition().isSet(JobFields.WORKSPACE) || chosen.isEmpty()) {
            return Choice.on(input, chosen);
        }
        List<ChainStep> steps = jobs.chains().openSteps(input.chain());
        Optional<ChainStep> head = PipelineHead.nameOf(entry.definition())
                .flatMap(name -> steps.stream()
                        .filter(step -> step.job().equals(name) && step.run().isPresent())
                        .findFirst());
        if (head.isEmpty()) {
            return Choice.refused(
                    input,
                    "it has a workspace only in a chain run of its pipeline; run the pipeline, or resume a chain run",
                    RunDetails.NONE);
        }
        String id = ChainRunIds.workspace(head.get());
        boolean isNew =
                steps.stream().noneMatch(step -> hasLeftFiles(step, head.get().job()));
        Optional<String> known = head.get().workspace().filter(place -> !isNew || exists(place, now));
        if (known.isEmpty() && !isNew) {
            return gone(input, "the steps above it did not run in this chain run's workspace");
        }
        return known.or(() -> firstPlace(entry, head.get().job(), chosen))
                .map(place -> bind(entry, input, new Workspace(id, place, isNew), chosen, now))
                .orElseGet(() -> Choice.refused(
                        input,
                        "no node or workspace-volume can serve all steps that share its workspace; change their tags, or give their nodes and workers the same workspace-volume",
                        RunDetails.NONE));
    }

    /** The items of a step that waits for its parents again may be outdated, and do not count. */
    private boolean hasLeftFiles(ChainStep step, JobName head) {
        boolean hasFinishedWork = step.state() == StepState.SUCCESS
                || step.itemsToContinue()
                        .filter(any -> step.run().isPresent()
                                || step.state() == StepState.QUEUED
                                || step.state() == StepState.READY)
                        .flatMap(ParentEnd::items)
                        .filter(items -> items.succeeded() > 0)
                        .isPresent();
        return hasFinishedWork
                && jobs.find(step).filter(entry -> sharesWorkspace(entry, head)).isPresent();
    }

    private static boolean sharesWorkspace(JobEntry entry, JobName head) {
        return entry.definition().isSet(JobFields.WORKSPACE) && PipelineHead.isStepOf(entry.definition(), head);
    }

    /** A new leader gives the members time to be heard of. */
    private boolean exists(String place, Instant now) {
        return Workspace.nodeOf(place)
                .map(node -> members.find(node)
                        .map(member -> member.status() != MemberStatus.LEFT
                                && member.workspacePlace().equals(place))
                        .orElse(now.isBefore(context.membersKnownAt())))
                .orElse(true);
    }

    private Optional<String> firstPlace(JobEntry entry, JobName head, List<Member> chosen) {
        List<String> places = new ArrayList<>(placement.workspacePlaces(entry, chosen));
        for (JobName name : Lineage.reachable(List.of(head), jobs::childrenOf)) {
            jobs.find(name)
                    .filter(step ->
                            sharesWorkspace(step, head) && !step.definition().disabledOrRetired())
                    .ifPresent(step -> places.removeIf(place -> !placement.mayUseWorkspace(step.definition(), place)));
        }
        return places.stream().findFirst();
    }

    private Choice bind(JobEntry entry, RunInput given, Workspace workspace, List<Member> chosen, Instant now) {
        RunInput input = given.withContext(given.context().withWorkspace(workspace));
        JobDefinition job = entry.definition();
        String place = workspace.place();
        Optional<String> node = Workspace.nodeOf(place);
        if (!exists(place, now)) {
            return gone(given, workspace.describePlace() + " has left the cluster, or keeps its workspaces elsewhere");
        } else if (!job.runsOnNodes() && node.isEmpty()) { // only a worker with that volume claims it
            return Choice.on(input, chosen);
        }
        Optional<Member> available = placement.chooseAt(entry, place, chosen);
        if (available.isPresent()) {
            return Choice.on(input, List.of(available.get()));
        }
        return placement.matching(job).stream()
                .filter(member -> member.status() != MemberStatus.LEFT
                        && member.workspacePlace().equals(place))
                .map(Member::name)
                .findFirst()
                .or(() -> node.filter(
                        name -> job.runsOnNodes() && members.find(name).isEmpty()))
                .map(name -> new Choice(input, List.of(), Optional.of(name), "", RunDetails.NONE))
                .orElseGet(() -> Choice.refused(
                        given,
                        "its workspace is on " + workspace.describePlace() + ", where it cannot run",
                        RunDetails.NONE));
    }

    private static Choice gone(RunInput input, String why) {
        return Choice.refused(input, "its workspace is gone: " + why, RunDetails.NONE.withWorkspaceGone());
    }
}
