package io.dkron.server.leader;

import io.dkron.agent.run.RunAnswer;
import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.Event;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The calls of a leader to agents, with its fence. Every method returns at once; answers complete on any thread, within
 * a deadline, never exceptionally. Safe for many threads.
 */
public interface AgentCalls {
    /**
     * Sends orders, all in one call.
     *
     * @return one entry for each order (protocol P11)
     */
    CompletionStage<List<Event.Handover>> run(Fence fence, String node, List<RunOrder> orders);

    /** Asks which runs the member knows. */
    CompletionStage<Listing> list(Fence fence, String node);

    /** Asks which of these runs the member could take over (protocol P48). */
    default CompletionStage<LocatedRuns> locate(Fence fence, String node, List<RunKey> keys) {
        return CompletableFuture.completedStage(LocatedRuns.UNKNOWN);
    }

    /** Tells the member to end these runs. Completes with the reason if it could not be told, else empty. */
    CompletionStage<Optional<String>> cancel(Fence fence, String node, List<RunKey> keys);

    /** Tells the member to delete a workspace. Completes with the reason if it could not be told, else empty. */
    CompletionStage<Optional<String>> deleteWorkspace(Fence fence, String node, String id);

    /** Tells the member that it may delete these runs. If this call is lost, no harm is done. */
    void acknowledge(String node, List<RunKey> keys);

    /**
     * Asks for which jobs the member keeps outputs after their results were stored ({@code keep_logs}).
     *
     * @param drop uids of jobs whose outputs it is to delete first
     * @return uids of jobs; empty if the member could not be asked, or refused
     */
    CompletionStage<Optional<Set<String>>> keptLogs(Fence fence, String node, Set<String> drop);

    /** Converts an agent's answer to an order for the engine. */
    static Event.Handover handover(RunAnswer answer) {
        Event.Handover.Result result = switch (answer.kind()) {
            case ACCEPTED -> Event.Handover.Result.ACCEPTED;
            // Gossip may not have told the leader yet that the node is away.
            case REFUSED -> answer.nodeIsStopping() ? Event.Handover.Result.NOT_SENT : Event.Handover.Result.REFUSED;
            case OTHER_JOURNAL -> Event.Handover.Result.OTHER_JOURNAL;
        };
        return new Event.Handover(answer.key(), result, answer.detail());
    }

    /**
     * The runs that a member knows.
     *
     * @param failure why the member could not be asked, or refused; empty if it answered
     * @param ahead the higher fence that the member has seen, if it refused for that reason
     * @param journals the ids of its journal, the present one first
     */
    record Listing(Optional<String> failure, Optional<Fence> ahead, List<String> journals, List<Event.KnownRun> runs) {
        public Listing {
            Objects.requireNonNull(failure, "failure");
            Objects.requireNonNull(ahead, "ahead");
            journals = List.copyOf(journals);
            runs = List.copyOf(runs);
        }

        /** For a member that could not be asked. */
        public static Listing failed(String why) {
            return new Listing(Optional.of(why), Optional.empty(), List.of(), List.of());
        }

        /** Converts an agent's answer. */
        public static Listing of(io.dkron.agent.run.Listing answer) {
            return answer.refusal().isEmpty()
                    ? new Listing(
                            Optional.empty(),
                            Optional.empty(),
                            answer.journals(),
                            answer.runs().stream()
                                    .map(run -> new Event.KnownRun(run.key(), run.ended()))
                                    .toList())
                    : new Listing(Optional.of(answer.refusal()), answer.seen(), List.of(), List.of());
        }
    }
}
