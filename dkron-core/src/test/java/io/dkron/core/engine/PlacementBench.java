package io.dkron.core.engine;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A {@link Bench} with agents that have the tag {@code role=web}. */
final class PlacementBench {
    final Bench bench;

    PlacementBench(Bench bench) {
        this.bench = bench;
    }

    /** @param slots 0 for no limit */
    Member agent(String name, int slots) {
        return bench.member(
                name,
                slots == 0 ? Map.of("role", "web") : Map.of("role", "web", Member.SLOTS_TAG, Integer.toString(slots)));
    }

    void agents(int slots, String... names) {
        bench.members(Stream.of(names).map(name -> agent(name, slots)).toArray(Member[]::new));
    }

    /** Changes the status of one member. */
    void set(String node, MemberStatus status) {
        bench.members(bench.members.stream()
                .map(member -> member.name().equals(node) ? member.in(status) : member)
                .toArray(Member[]::new));
    }

    /** A manual job on so many of the agents. */
    static JobDefinition.Builder on(int nodes, String name) {
        return Bench.manual(name).tags(Map.of("role", "web:" + nodes));
    }

    /** A manual job on that agent. */
    static JobDefinition.Builder on(String node, String name) {
        return Bench.manual(name).tags(Map.of("n", node));
    }

    void saveAndRun(JobDefinition.Builder job) {
        bench.save(job);
        bench.run(job.build().name().value());
    }

    /** The nodes of the job's orders that have no result yet. */
    List<String> running(String job) {
        return bench.orders.stream()
                .filter(order -> order.job().value().equals(job))
                .map(order -> order.key().node())
                .toList();
    }

    /** Reports the end of the job's oldest order on that node. */
    void finish(String job, String node, ExecutionState state) {
        RunOrder order = bench.orders.stream()
                .filter(o -> o.job().value().equals(job) && o.key().node().equals(node))
                .findFirst()
                .orElseThrow(() -> new AssertionError(job + " does not run on " + node));
        bench.orders.remove(order);
        bench.finish(order, state);
    }

    List<ExecutionState> states(String job) {
        return bench.executions(job).stream()
                .sorted(Comparator.comparing(Execution::id))
                .map(Execution::state)
                .toList();
    }

    JobStatus status(String job) {
        return bench.job(job).state().status();
    }
}
