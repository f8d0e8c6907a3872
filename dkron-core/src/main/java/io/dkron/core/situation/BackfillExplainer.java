package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.SCHEDULED;
import static io.dkron.core.situation.SituationState.WAITING;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.QueueSnapshot.Item;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Explains what backfills wait for, and what they have done or will do with an instant. For one request. */
public final class BackfillExplainer {
    static final String CODE = "backfill";
    private static final Obstacle FOLLOWERS = new Obstacle("followers", "a dependent job that is queued");

    /**
     * @param code its form in the API's {@code waits_for}
     * @param awaited completes "waits for ..."
     */
    private record Obstacle(String code, String awaited) {}

    private final JobFacts facts;
    private final TimeFormatter times;

    public BackfillExplainer(JobFacts facts) {
        this(facts, new TimeFormatter(facts));
    }

    BackfillExplainer(JobFacts facts, TimeFormatter times) {
        this.facts = facts;
        this.times = times;
    }

    /**
     * Empty while it makes progress.
     *
     * @param queued its runs in the queue, those of followers too
     */
    public List<String> waitsFor(Backfill backfill, List<Item> queued) {
        boolean allQueued =
                !queued.isEmpty() && queued.size() == backfill.cursor().open().size();
        return obstacle(backfill, queued)
                .map(why -> List.of(why.code()))
                .orElseGet(() -> allQueued ? queued.get(0).waitsFor() : List.of());
    }

    /** What the job's own queued runs do not tell. A follower's reason is left out, since the caller may not see that job. */
    private Optional<Obstacle> obstacle(Backfill backfill, List<Item> queued) {
        return queued.stream().anyMatch(item -> item.run().run().trigger() != Trigger.BACKFILL)
                ? Optional.of(FOLLOWERS)
                : facts.jobs()
                        .apply(backfill.job())
                        .filter(any -> backfill.wantsMore())
                        .flatMap(this::obstacleAtCursor);
    }

    /** Why the leader does not submit the next instant. Only it knows the workers, so they are blamed if nothing else is. */
    private Optional<Obstacle> obstacleAtCursor(Job job) {
        return WaitRule.ofBacklog(facts, job, RunKind.BACKFILL, facts.now()).stream()
                .findFirst()
                .or(() -> WorkerTarget.of(job.definition()).map(any -> WaitReason.NO_WORKER))
                .map(why -> new Obstacle(why.text(), awaited(why)));
    }

    /** @param queued the runs in the queue, by the id of their backfill */
    Optional<SituationReason> ofWaiting(Job job, Function<String, List<Item>> queued) {
        return facts.backfillsOf(job).earlier().stream()
                .filter(backfill -> backfill.state() == Backfill.State.RUNNING)
                .flatMap(backfill -> obstacle(backfill, queued.apply(backfill.id()))
                        .map(why -> new SituationReason(WAITING, CODE, "A backfill waits for " + why.awaited() + ".")
                                .with("backfill", backfill.id()))
                        .stream())
                .findFirst();
    }

    private static String awaited(WaitReason reason) {
        return switch (reason) {
            case QUARANTINE -> "the end of the quarantine";
            case INACTIVE -> "the job to be enabled";
            case SUSPENSION -> "the end of the suspension";
            case OVERLAP -> "an earlier run";
            case POOL -> "room in a pool";
            case PREVIOUS_DAY -> "the day before its next instant";
            case NODE_FULL -> "room on a node";
            case NODE_AWAY -> "a node";
            case CORDON -> "a node that is not cordoned";
            case NO_WORKER, WORKERS_UNKNOWN, WORKERS_BUSY -> "a free worker";
        };
    }

    /**
     * What the newest backfill with such an instant says of it. An instant that is under way has records of its own.
     *
     * @param below whether a follower asks, whom only backfills with {@code chain} reach
     */
    Optional<SituationReason> ofInstant(Job job, Instant at, boolean below) {
        BackfillHistory history = facts.backfillsOf(job);
        ZoneId zone = times.zone(job);
        return history.earlier().stream()
                .filter(backfill -> !below || backfill.request().chain())
                .filter(backfill -> !at.isBefore(backfill.request().start(zone))
                        && !at.isAfter(backfill.request().end(zone)))
                .flatMap(backfill -> history
                        .plans()
                        .apply(backfill.id())
                        .flatMap(plan ->
                                ofInstant(job, backfill, at, plan.instants().indexOf(at)))
                        .map(reason -> reason.with("backfill", backfill.id()))
                        .stream())
                .findFirst();
    }

    private Optional<SituationReason> ofInstant(Job job, Backfill backfill, Instant at, int index) {
        Backfill.Cursor cursor = backfill.cursor();
        String time = times.format(job, at);
        if (index < 0 || cursor.open().contains(at)) {
            return Optional.empty();
        } else if (index < cursor.next()) {
            boolean failed = cursor.failed().contains(at);
            return Optional.of(new SituationReason(
                    failed ? SituationState.FAILED : SituationState.SUCCESS,
                    "The backfill of " + time + (failed ? " failed" : " succeeded")
                            + ". Its output is no longer kept."));
        }
        int ahead = index - cursor.next() + cursor.open().size();
        return Optional.of(new SituationReason(
                        SCHEDULED,
                        CODE,
                        "A backfill will run " + time
                                + (ahead == 0 ? " next" : " after " + MessageText.count(ahead, "other instant"))
                                + obstacle(backfill, List.of())
                                        .map(why -> ", but waits for " + why.awaited())
                                        .orElse("")
                                + "."))
                .filter(any -> cursor.stopped().isEmpty());
    }
}
