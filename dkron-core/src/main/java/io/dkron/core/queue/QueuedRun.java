package io.dkron.core.queue;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.PendingRunJson;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A run that waits in the queue (protocol P28). It takes its job as that is when the run starts.
 *
 * @param id see {@link PendingRun#id()}
 * @param position when it began to age, in nanoseconds on a clock that never goes back. A run that takes the place of
 *     another one inherits it
 * @param evenDisabled it was accepted although its job was disabled
 * @param waitingSince from when its limits count. It is inherited too, or a job that is due often would never time out
 * @param awaitsNode it was queued because its nodes or workers were absent, and waits for them only for the job's grace
 * @param previousDone a reader of the verdicts has found that the day before its own is done
 */
public record QueuedRun(
        String id,
        PendingRun run,
        Lane lane,
        Instant queuedAt,
        long position,
        boolean evenDisabled,
        Instant waitingSince,
        boolean awaitsNode,
        boolean previousDone) {
    /** Waiting for so long is worth one point of priority. */
    public static final Duration AGING_STEP = Duration.ofMinutes(1);

    private static final int BYTES = 1_000; // the leader's copy and that for the API, with their indexes
    private static final int ENTRY_BYTES = 300;
    private static final Set<String> FIELDS =
            Set.of("lane", "queued_at", "position", "even_disabled", "waiting_since", "awaits_node", "previous_done");

    /** The runs of one job and lane start in the order in which they came. */
    public enum Lane {
        /** Ignores the other runs of its job, as a manual run does if it is forced or its job has no {@code overlap}. */
        IGNORES_OVERLAP,
        /** Waits for the other runs of its job, if they may not overlap. */
        IN_TURN,
        /** As {@link #IN_TURN}, for an instant that a caller chose. It neither replaces other runs nor makes them skip. */
        RERUN,
        /** As {@link #IN_TURN}, but after all runs of the other lanes, and without limit or timeout. */
        BACKFILL;

        /**
         * @param inTurn a manual run must not overlap the other runs of its job
         * @param scoped whether other chain runs of its root wait for the end of this run's
         */
        public static Lane of(PendingRun run, boolean inTurn, boolean scoped) {
            Lane usual = run.isRequested() && !inTurn ? IGNORES_OVERLAP : IN_TURN;
            return switch (run.input().runClass()) {
                case REGULAR -> usual;
                case RERUN -> inTurn || scoped || !run.input().chain().isEmpty() ? RERUN : usual;
                // A follower that yielded to all, and waited without limit, would hold up the fresh runs of its root.
                case BACKFILL -> run.trigger() == Trigger.DEPENDENT && scoped ? RERUN : BACKFILL;
                case TASK, TASK_STEP -> BACKFILL;
            };
        }

        /** Whether the reason does not apply in this lane, whatever {@link WaitPolicy} says. */
        public boolean ignores(WaitReason reason) {
            return this == IGNORES_OVERLAP && reason == WaitReason.OVERLAP;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The place of a run in the queue; the least one starts first. All runs age at the same rate, so their order does not
     * change with time.
     */
    public record Rank(boolean yields, long key, String id) implements Comparable<Rank> {
        /** @param position see {@link QueuedRun#position} */
        public static Rank of(JobDefinition job, boolean yields, long position, String id) {
            return new Rank(yields, position - job.get(JobFields.PRIORITY) * AGING_STEP.toNanos(), id);
        }

        @Override
        public int compareTo(Rank other) {
            if (yields != other.yields) {
                return Boolean.compare(yields, other.yields);
            }
            return key != other.key ? Long.compare(key, other.key) : id.compareTo(other.id);
        }

        public boolean isBefore(Rank other) {
            return compareTo(other) < 0;
        }
    }

    /** The id under which the run of this execution waited; empty if it did not. */
    public static Optional<String> idOf(Execution execution) {
        return execution
                .input()
                .ticket()
                .queuedAt()
                .map(any -> PendingRun.id(
                        execution.job(), execution.key().original().cause()));
    }

    public Rank rank(JobDefinition job) {
        return Rank.of(job, lane == Lane.BACKFILL, position, id);
    }

    public RunKind kind() {
        return RunKind.of(run, lane);
    }

    /** Whether it cannot start while this reason holds. */
    public boolean isHeldBy(WaitReason reason) {
        return !lane.ignores(reason)
                && !(previousDone && reason == WaitReason.PREVIOUS_DAY)
                && WaitPolicy.inQueue(kind(), reason) != WaitPolicy.Action.PROCEED;
    }

    /** A backfill only pauses, but its followers in a disabled job are left out. A delivery stays, since few senders repeat one. */
    public boolean outlastsDisabling() {
        return evenDisabled || run.trigger() == Trigger.BACKFILL || run.trigger() == Trigger.HOOK;
    }

    /** Whether it cannot start until its job is enabled. */
    public boolean awaitsEnabling(JobDefinition job) {
        return job.disabledOrRetired()
                && (kind() == RunKind.BACKFILL || (run.trigger() == Trigger.HOOK && !evenDisabled));
    }

    /** The job's priority, plus what the run has gained by waiting. */
    public long effectivePriority(JobDefinition job, Instant now) {
        return job.get(JobFields.PRIORITY) + Math.max(0, Nanos.of(now) - position) / AGING_STEP.toNanos();
    }

    /** When it is missed, unless it has started. */
    public Optional<Instant> expiresAt(JobDefinition job) {
        return lane == Lane.BACKFILL || !job.isSet(JobFields.QUEUE_TIMEOUT)
                ? Optional.empty()
                : GoDuration.parse(job.get(JobFields.QUEUE_TIMEOUT)).map(waitingSince::plus);
    }

    public QueuedRun onClock(UnaryOperator<Instant> toNewClock) {
        return new QueuedRun(
                id,
                run,
                lane,
                toNewClock.apply(queuedAt),
                position,
                evenDisabled,
                toNewClock.apply(waitingSince),
                awaitsNode,
                previousDone);
    }

    public QueuedRun withAwaitsNode(boolean value) {
        return new QueuedRun(id, run, lane, queuedAt, position, evenDisabled, waitingSince, value, previousDone);
    }

    public QueuedRun withPreviousDone() {
        return new QueuedRun(id, run, lane, queuedAt, position, evenDisabled, waitingSince, awaitsNode, true);
    }

    /** The instant that must be done before it starts; empty if it waits for none. */
    public Optional<Instant> awaitedInstant(JobDefinition job) {
        return run.input().context().previous().filter(any -> !previousDone && WaitRule.followsPreviousDay(job, run));
    }

    /** About how many bytes of a leader's heap it takes. */
    public long footprint() {
        long bytes = BYTES
                + 4L
                        * (run.job().value().length()
                                + run.cause().length()
                                + run.startedBy().length());
        bytes += footprint(run.input().params())
                + 4L
                        * run.input()
                                .servedTask()
                                .map(task -> task.payload().length())
                                .orElse(0);
        for (Map<String, String> result : run.input().upstream().values()) {
            bytes += ENTRY_BYTES + footprint(result);
        }
        return bytes;
    }

    private static long footprint(Map<String, String> values) {
        return values.entrySet().stream()
                .mapToLong(each -> ENTRY_BYTES
                        + 4L * (each.getKey().length() + each.getValue().length()))
                .sum();
    }

    /** The fields of a pending run, and its own. */
    public byte[] write() {
        return Json.render(json -> {
            PendingRunJson.writeFields(json.startObject(), run);
            json.text("lane", lane.text()).time("queued_at", queuedAt).number("position", position);
            if (evenDisabled) {
                json.bool("even_disabled", true);
            }
            if (!waitingSince.equals(queuedAt)) {
                json.time("waiting_since", waitingSince);
            }
            if (awaitsNode) {
                json.bool("awaits_node", true);
            }
            if (previousDone) {
                json.bool("previous_done", true);
            }
            json.endObject();
        });
    }

    /** Ignores fields of later versions, and throws if the record is damaged. */
    public static QueuedRun read(byte[] stored) {
        Map<String, Object> object = Json.readObject(stored);
        PendingRun run = PendingRunJson.read(object);
        Problems problems = new Problems();
        JsonFields in = new JsonFields(object, FIELDS, "", problems);
        String laneText = in.text("lane", "");
        Lane lane = Stream.of(Lane.values())
                .filter(each -> each.text().equals(laneText))
                .findFirst()
                .orElse(Lane.IN_TURN);
        Optional<Instant> queuedAt = in.time("queued_at");
        long position = in.integer("position", 0, Long.MAX_VALUE, 0);
        boolean evenDisabled = in.bool("even_disabled", false);
        Optional<Instant> since = in.time("waiting_since").or(() -> queuedAt);
        boolean awaitsNode = in.bool("awaits_node", false);
        problems.unless(queuedAt.isPresent(), "queued_at", "is missing").orThrow();
        return new QueuedRun(
                run.id(),
                run,
                lane,
                queuedAt.orElseThrow(),
                position,
                evenDisabled,
                since.orElseThrow(),
                awaitsNode,
                in.bool("previous_done", false));
    }
}
