package io.dkron.core.engine.run;

import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Member;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.engine.state.Unreadable;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.KubernetesConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds a new owner for runs whose work goes on without their node, which are Jobs in Kubernetes (protocol P48). It asks all
 * nodes that match the job, and gives the run to the first one that finds it. A search is not stored: a new leader begins it again.
 * The search goes on for an attempt that was given up, so that its Job is stopped if it turns up (protocol P45).
 */
public final class RunTransferHandler {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration ASK_AGAIN = Duration.ofSeconds(5);

    /** The owner may have been cut off while it was still starting the run. */
    private static final Duration ASK_AGAIN_IF_MISSING = Duration.ofSeconds(30);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_KEYS = 1_000;

    private record Question(Instant first, Instant next, boolean missing) {}

    /** @param questions by node */
    private record Search(JobName job, ExecutionId id, RunKey key, Map<String, Question> questions) {}

    private final Fence fence;
    private final Jobs jobs;
    private final Members members;
    private final Timers timers;
    private final Writes writes;
    private final Placement placement;
    private final Delivery delivery;
    private final Results results;
    private final KubernetesJobRecorder jobNames;
    private final SupersededRunTracker superseded;
    private final Predicate<Execution> lacksOwner;
    private final Map<RunKey, Search> searches = new LinkedHashMap<>();
    private boolean scheduled;

    /** @param lacksOwner whether no node is known to follow the execution */
    RunTransferHandler(
            Fence fence,
            Jobs jobs,
            Members members,
            Timers timers,
            Writes writes,
            Placement placement,
            Delivery delivery,
            Results results,
            SupersededRunTracker superseded,
            Predicate<Execution> lacksOwner) {
        this.fence = fence;
        this.jobs = jobs;
        this.members = members;
        this.timers = timers;
        this.writes = writes;
        this.placement = placement;
        this.delivery = delivery;
        this.results = results;
        this.jobNames = new KubernetesJobRecorder(jobs, members, timers, writes);
        this.superseded = superseded;
        this.lacksOwner = lacksOwner;
    }

    /** Whether the execution may be a Job in Kubernetes, and not the run of a plug-in with that name. */
    boolean isTransferable(Execution execution) {
        return execution.key().isTransferred()
                || execution.isReleased()
                || execution.details().kubernetesJob().isPresent()
                || (!Unreadable.is(execution.key())
                        && jobs.find(execution.job())
                                .filter(entry -> entry.definition().executor().equals(KubernetesConfig.EXECUTOR))
                                .isPresent()
                        && members.find(execution.node())
                                .map(Member::runsKubernetesJobs)
                                .orElse(true));
    }

    /** Looks for a new owner, for as long as the execution lacks one. Does nothing unless it is transferable. */
    void seek(Execution execution, Instant now) {
        if (isTransferable(execution)) {
            searches.computeIfAbsent(
                    execution.key(), key -> new Search(execution.job(), execution.id(), key, new HashMap<>()));
            schedule(now);
        }
    }

    /** Whether a node that might take the execution over still has time to respond. */
    boolean awaitsResponse(Execution execution, Instant now) {
        return activeSearch(execution).stream()
                .flatMap(search -> candidates(search).stream()
                        .map(node -> Optional.ofNullable(search.questions().get(node.name()))))
                .anyMatch(asked -> asked.map(question -> !question.missing()
                                && now.isBefore(question.first().plus(RESPONSE_TIMEOUT)))
                        .orElse(true));
    }

    /** Whether the execution is sought, and no node has been able to look for it yet. */
    boolean isUnchecked(Execution execution) {
        return activeSearch(execution)
                .filter(search -> search.questions().values().stream().noneMatch(Question::missing))
                .filter(search -> !candidates(search).isEmpty() || !placement.canPlace(definition(search)))
                .isPresent();
    }

    private Optional<Search> activeSearch(Execution execution) {
        return Optional.ofNullable(searches.get(execution.key()))
                .filter(search -> execution(search).isPresent());
    }

    private Optional<Execution> execution(Search search) {
        return jobs.find(search.job())
                .flatMap(entry -> entry.find(search.id()))
                .filter(run -> run.key().equals(search.key())
                        && WorkerClaim.mayHaveStarted(run)
                        && !run.state().settled())
                .filter(run -> lacksOwner.test(run)
                        && isTransferable(run)
                        && !jobs.quarantine().isFrozen(run.job()));
    }

    /** The execution, also after it was given up. */
    private Optional<Execution> runOf(Search search) {
        return execution(search)
                .or(() -> superseded
                        .find(search.job(), search.id())
                        .filter(run -> run.key().equals(search.key()) && jobs.owns(run)));
    }

    private JobDefinition definition(Search search) {
        return jobNames.asStarted(runOf(search).orElseThrow());
    }

    private List<Member> candidates(Search search) {
        return placement.available(definition(search)).stream()
                .filter(Member::runsKubernetesJobs)
                .toList();
    }

    private void schedule(Instant now) {
        if (!scheduled && !searches.isEmpty()) {
            scheduled = true;
            timers.at(now.plus(TICK), later -> {
                scheduled = false;
                searches.values().removeIf(search -> runOf(search).isEmpty());
                ask(later);
                schedule(later);
            });
        }
    }

    private void ask(Instant now) {
        Map<JobDefinition, List<Member>> candidates = new HashMap<>();
        Map<String, List<RunKey>> due = new TreeMap<>();
        for (Search search : searches.values()) {
            for (Member node : candidates.computeIfAbsent(definition(search), job -> candidates(search))) {
                Question last = search.questions().getOrDefault(node.name(), new Question(now, now, false));
                if (!now.isBefore(last.next())
                        && due.getOrDefault(node.name(), List.of()).size() < MAX_KEYS) {
                    search.questions()
                            .put(node.name(), new Question(last.first(), now.plus(ASK_AGAIN), last.missing()));
                    due.computeIfAbsent(node.name(), any -> new ArrayList<>()).add(search.key());
                }
            }
        }
        due.forEach((node, keys) -> writes.afterCommit(new Effect.LocateRuns(fence, node, keys)));
    }

    /** A node has responded. */
    public void located(Event.RunsLocated event) {
        if (event.term() != fence.term()) {
            return;
        }
        Instant now = event.now();
        for (Search search : searchesFor(event.runs().missing())) {
            if (!hasLookedInItsNamespace(search, event.node())) {
                continue;
            }
            search.questions()
                    .computeIfPresent(
                            event.node(),
                            (node, last) -> new Question(last.first(), now.plus(ASK_AGAIN_IF_MISSING), true));
        }
        for (Search search : searchesFor(event.runs().found())) {
            jobs.quarantine().guard(search.job(), () -> found(search, event.node(), now));
            writes.endStep();
        }
    }

    /** With the name of its Job, if it has one. */
    Execution withJobName(Execution execution) {
        return isTransferable(execution) ? jobNames.withJobName(execution) : execution;
    }

    private boolean hasLookedInItsNamespace(Search search, String node) {
        Optional<String> namespace = runOf(search).flatMap(jobNames::namespaceOf);
        return namespace.isEmpty()
                || members.find(node)
                        .map(member ->
                                KubernetesPolicy.of(member).namespaceNames().contains(namespace.get()))
                        .orElse(false);
    }

    private List<Search> searchesFor(List<RunKey> keys) {
        return keys.stream().map(searches::get).filter(Objects::nonNull).toList();
    }

    private void found(Search search, String node, Instant now) {
        Optional<Execution> sought = execution(search);
        if (runOf(search).isEmpty()) {
            return;
        }
        Optional<Member> finder = candidates(search).stream()
                .filter(member -> member.name().equals(node))
                .findFirst();
        if (finder.isEmpty()) {
            return;
        }
        if (sought.isEmpty()) {
            superseded.stopThrough(search.job(), search.id(), finder.get(), now);
        } else {
            transfer(search, sought.get(), finder.get(), now);
        }
    }

    /** The node's slots do not matter here: the work is running already, and a run without an owner cannot be cancelled. */
    private void transfer(Search search, Execution sought, Member owner, Instant now) {
        String node = owner.name();
        JobEntry entry = jobs.find(search.job()).orElseThrow();
        Execution transferred = sought.with()
                .key(search.key().transferredTo(node))
                .journal(owner.journalId())
                .build();
        searches.remove(search.key());
        delivery.forget(sought);
        entry.update(transferred);
        writes.put(transferred);
        writes.guard(entry.name());
        writes.info("execution taken over job=" + entry.name() + " execution=" + search.id() + " from="
                + search.key().node() + " node=" + node);
        delivery.transfer(entry, transferred, now);
        results.found(transferred, now);
    }
}
