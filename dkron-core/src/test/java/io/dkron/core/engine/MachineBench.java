package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.task.TaskRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A {@link RunBench} whose agents come and go. They have the tag {@code role=web}; names with "pod" are replaceable. */
class MachineBench {
    static final String ANY = "'tags':{'role':'web:1'}";
    static final String AGAIN = "'on_lost':'retry'";
    static final String FORBID = "'concurrency':'forbid'";
    static final String POOL = "'pools':{'db':1}";

    final RunBench runs = new RunBench();
    final Bench bench = runs.bench;
    final Map<String, String> furtherTags = new TreeMap<>();
    private final Map<String, Member> members = new TreeMap<>(Map.of("node1", bench.member("node1")));

    MachineBench() {
        bench.settings = bench.settings.telling(NoticeRules.NONE.on(Set.of(Notification.Channel.WEBHOOK)));
        runs.restart();
        runs.queue.pool("db", 1);
    }

    void set(String node, MemberStatus status) {
        Map<String, String> tags =
                node.startsWith("pod") ? Map.of("role", "web", Member.REPLACEABLE_TAG, "true") : Map.of("role", "web");
        Map<String, String> all = new TreeMap<>(tags);
        all.putAll(furtherTags);
        members.put(node, bench.member(node, all).in(status));
        bench.members(members.values().toArray(Member[]::new));
    }

    void join(String node) {
        set(node, MemberStatus.ALIVE);
    }

    void lose(String node) {
        set(node, MemberStatus.FAILED);
        bench.passInSeconds(61);
    }

    /** Saves the job {@code job}, and starts it on this new node. */
    RunOrder start(String node, String... fields) {
        join(node);
        runs.save("job", fields);
        bench.run("job");
        return take();
    }

    /** The one order that was given since the last call. */
    RunOrder take() {
        assertThat(bench.orders).hasSize(1);
        return bench.orders.remove(0);
    }

    /** The node responds to the leader's last question, and runs these. */
    void respond(String node, RunOrder... running) {
        Effect.AskAgent asked = bench.all(Effect.AskAgent.class).stream()
                .filter(each -> each.node().equals(node))
                .reduce((first, last) -> last)
                .orElseThrow();
        bench.step(new Event.AgentListed(
                bench.now,
                asked.fence().term(),
                node,
                asked.question(),
                List.of(bench.journal),
                Stream.of(running)
                        .map(order -> new Event.KnownRun(order.key(), false))
                        .toList()));
    }

    void interrupt(RunOrder order) {
        bench.step(new Event.Reported(
                bench.now,
                order.key().node(),
                List.of(new RunReport(
                        order.id(),
                        order.key(),
                        order.job(),
                        ExecutionState.FAILED,
                        bench.now,
                        bench.now,
                        "node stopped",
                        OutputTail.EMPTY,
                        "",
                        Termination.of(Termination.Reason.NODE_STOPPED)))));
    }

    Outcome settle(String job, boolean retry) {
        return runs.queue.ask(
                request -> new Event.SettleRuns(bench.now, request, new JobName(job), Optional.empty(), retry));
    }

    Outcome changeTasks(TaskRequest wanted) {
        return runs.queue.ask(request -> new Event.ChangeTasks(bench.now, request, new JobName("job"), wanted));
    }

    Optional<String> alert(String job) {
        return bench.job(job).state().watch().alerts().stream()
                .filter(alert -> alert.isOpen() && alert.kind() == Alert.Kind.RUN_LOST)
                .map(Alert::text)
                .findFirst();
    }

    /** The messages in the outbox, such as {@code end failed}. */
    List<String> messages() {
        return new TreeMap<>(RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.OUTBOX))
                        .of(StoredKinds.OUTBOX))
                .values().stream()
                        .map(notice -> notice.moment().text()
                                + (notice.isOfAlert()
                                        ? ""
                                        : " " + notice.subject().state().text()))
                        .toList();
    }
}
