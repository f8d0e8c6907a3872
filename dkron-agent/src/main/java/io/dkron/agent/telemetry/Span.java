package io.dkron.agent.telemetry;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.notification.Notice;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A step of a run group that has ended.
 *
 * @param error empty if it went well
 */
public record Span(
        String name,
        SpanId id,
        Optional<SpanId> parent,
        Instant start,
        Instant end,
        Map<String, String> attributes,
        String error) {
    /** From the due instant to the end of the last execution. */
    public static Span firing(Execution last, Instant start, String error) {
        return new Span(
                "job " + last.job(),
                SpanId.firing(last.job(), last.group()),
                Optional.empty(),
                start,
                last.finishedAt().orElse(start),
                Map.of("dkron.group", Long.toString(last.group())),
                error);
    }

    /** From the leader's order to the node's answer. */
    public static Span dispatch(RunOrder order, Instant start, Instant end, String error) {
        SpanId root = SpanId.firing(order.job(), order.group());
        // An order that was not taken may be sent again.
        return new Span(
                "dispatch",
                root.step(error.isEmpty() ? "dispatch" : "dispatch " + start, order.id()),
                Optional.of(root),
                start,
                end,
                of(order),
                error);
    }

    static Span run(RunOrder order, RunResult result) {
        SpanId id = runId(order.job(), order.group(), order.id());
        return new Span(
                "run " + order.executor(),
                id,
                Optional.of(id.step("dispatch", order.id())),
                result.startedAt(),
                result.finishedAt(),
                of(order),
                order.secrets().masked(result.error()));
    }

    static SpanId runId(JobName job, long group, ExecutionId execution) {
        return SpanId.firing(job, group).step("run", execution);
    }

    /** One try to deliver a notification. */
    public static Span notice(Notice notice, Instant start, Instant end, String error) {
        SpanId id = noticeId(notice);
        return new Span(
                notice.channel().text(),
                id,
                Optional.of(SpanId.firing(id.job(), id.group())),
                start,
                end,
                Map.of("dkron.execution", notice.subject().execution().toString()),
                error);
    }

    public static SpanId noticeId(Notice notice) {
        return SpanId.firing(notice.subject().job(), notice.subject().group())
                .step(
                        notice.channel() + " " + notice.moment() + " " + notice.tries() + " " + notice.recipient(),
                        notice.subject().execution());
    }

    private static Map<String, String> of(RunOrder order) {
        return Map.of(
                "dkron.execution",
                order.id().toString(),
                "dkron.node",
                order.key().node(),
                "dkron.attempt",
                Integer.toString(order.key().attempt()));
    }
}
