package io.dkron.core.backfill;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.JobName;
import io.dkron.core.text.Digests;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A backfill and its cursor over its {@link BackfillPlan} (protocol P32).
 *
 * @param createdBy the caller who asked for it; empty where access is not controlled
 * @param params the values for all its runs
 * @param total the size of its plan
 * @param inactive the followers that were switched off when it was requested; empty if that was not recorded
 */
public record Backfill(
        String id,
        JobName job,
        String jobUid,
        Instant createdAt,
        String createdBy,
        BackfillRequest request,
        SortedMap<String, String> params,
        int total,
        Cursor cursor,
        Optional<List<JobName>> inactive,
        Origin origin,
        TakenOver takenOver) {
    /** After so many failed instants it starts no more: the job is probably broken, and the list stays short. */
    public static final int MAX_FAILURES = 100;

    /** Whether it goes on. The names are stored. */
    public enum State {
        RUNNING,
        /** It starts nothing more, but some of its runs have not ended. */
        STOPPING,
        STOPPED,
        FINISHED;

        /** The form in JSON. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What has started it. The names are stored. */
    public enum Origin {
        REQUEST,
        /** It runs the rest of a stopped backfill. */
        CONTINUATION,
        REPAIR;

        /** The form in JSON. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Origin named(String text) {
            return Stream.of(values())
                    .filter(each -> each.text().equals(text))
                    .findFirst()
                    .orElse(REQUEST);
        }
    }

    /**
     * The instants that it has left to other runs.
     *
     * @param first at most {@link #MAX_FAILURES} of them, since the record is written with each instant
     */
    public record TakenOver(int count, List<Instant> first) {
        public static final TakenOver NONE = new TakenOver(0, List.of());

        public TakenOver {
            first = List.copyOf(first);
        }

        TakenOver and(Instant at) {
            return new TakenOver(count + 1, first.size() < MAX_FAILURES ? plus(first, at) : first);
        }
    }

    /**
     * How far a backfill is.
     *
     * @param next index of the first instant that was not handed to the admission yet
     * @param open instants whose runs wait or run
     * @param failed instants whose runs did not succeed, or did not start
     * @param stopped why it starts no more; empty while it does
     */
    public record Cursor(int next, List<Instant> open, List<Instant> failed, Optional<String> stopped) {
        public static final Cursor START = new Cursor(0, List.of(), List.of(), Optional.empty());

        public Cursor {
            open = List.copyOf(open);
            failed = List.copyOf(failed);
        }

        public int succeeded() {
            return next - open.size() - failed.size();
        }
    }

    public Backfill {
        params = Collections.unmodifiableSortedMap(new TreeMap<>(params));
    }

    /** Without a record of its followers. */
    public Backfill(
            String id,
            JobName job,
            String jobUid,
            Instant createdAt,
            String createdBy,
            BackfillRequest request,
            SortedMap<String, String> params,
            int total,
            Cursor cursor) {
        this(
                id,
                job,
                jobUid,
                createdAt,
                createdBy,
                request,
                params,
                total,
                cursor,
                Optional.empty(),
                Origin.REQUEST,
                TakenOver.NONE);
    }

    /** Whether it is to run only work that is missing, and not to repeat any. */
    public boolean isSelective() {
        return origin != Origin.REQUEST || request.only() != BackfillRequest.Only.ALL;
    }

    /** Whether it was started with this follower, so that an instant without it has not succeeded. */
    public boolean expects(JobName follower) {
        return inactive.filter(jobs -> !jobs.contains(follower)).isPresent();
    }

    /** The id of the backfill that this request creates. A repeated request finds it by that. */
    public static String idOf(String requestId) {
        return Digests.hex(requestId.getBytes(UTF_8), 8);
    }

    public State state() {
        if (cursor.open().isEmpty()
                && cursor.next() == total
                && cursor.stopped().isEmpty()) {
            return State.FINISHED;
        }
        if (cursor.stopped().isPresent()) {
            return cursor.open().isEmpty() ? State.STOPPED : State.STOPPING;
        }
        return State.RUNNING;
    }

    public boolean isOver() {
        return state() == State.FINISHED || state() == State.STOPPED;
    }

    /** Whether it would start another instant now. */
    public boolean wantsMore() {
        return cursor.stopped().isEmpty()
                && cursor.next() < total
                && cursor.open().size() < request.parallel();
    }

    /** Moves the cursor past this instant, which is the next of its plan. */
    public Backfill opened(Instant at) {
        return with(new Cursor(cursor.next() + 1, plus(cursor.open(), at), cursor.failed(), cursor.stopped()));
    }

    /** Records the outcome of an open instant; changes nothing for any other. */
    public Backfill ended(Instant at, boolean success) {
        if (!cursor.open().contains(at)) {
            return this;
        }
        List<Instant> open =
                cursor.open().stream().filter(each -> !each.equals(at)).toList();
        List<Instant> failed = success ? cursor.failed() : plus(cursor.failed(), at);
        Backfill after = with(new Cursor(cursor.next(), open, failed, cursor.stopped()));
        return failed.size() >= MAX_FAILURES && cursor.next() < total
                ? after.stopped(MAX_FAILURES + " runs failed")
                : after;
    }

    /** Replaces the outcome of an instant whose chain run went on after it had been counted. */
    public Backfill revised(Instant at, boolean success) {
        List<Instant> others =
                cursor.failed().stream().filter(each -> !each.equals(at)).toList();
        return with(new Cursor(cursor.next(), cursor.open(), success ? others : plus(others, at), cursor.stopped()));
    }

    /**
     * An open instant's run left the queue without starting. If the backfill was stopped and this is the newest instant, the
     * cursor moves back, so that it does not count as a failure.
     */
    public Backfill dropped(Instant at, BackfillPlan plan) {
        boolean withdrawn = cursor.stopped().isPresent()
                && cursor.open().contains(at)
                && plan.get(cursor.next() - 1).equals(at);
        return withdrawn
                ? with(new Cursor(
                        cursor.next() - 1,
                        cursor.open().subList(0, cursor.open().size() - 1),
                        cursor.failed(),
                        cursor.stopped()))
                : ended(at, false);
    }

    /** Without an instant that it has not started, and which leaves its plan in the same step. */
    public Backfill without(Instant at) {
        List<Instant> open =
                cursor.open().stream().filter(each -> !each.equals(at)).toList();
        int next = cursor.next() - (cursor.open().size() - open.size());
        return with(total - 1, new Cursor(next, open, cursor.failed(), cursor.stopped()), takenOver.and(at));
    }

    /** How many instants of its plan the cursor has passed for certain. A reader's plan can be newer than this record. */
    public int passed(int planSize) {
        return cursor.next() - Math.max(0, total - planSize);
    }

    /** Changes nothing unless it is running. */
    public Backfill stopped(String reason) {
        return state() == State.RUNNING
                ? with(new Cursor(cursor.next(), cursor.open(), cursor.failed(), Optional.of(reason)))
                : this;
    }

    /** The request for the instants that it has not started; empty unless it was stopped before its end. */
    public Optional<BackfillRequest> remainder(BackfillPlan plan) {
        return cursor.stopped()
                .filter(any -> cursor.next() < total)
                .map(any -> new BackfillRequest(
                        Rfc3339.format(plan.get(cursor.next())),
                        Rfc3339.format(plan.get(total - 1)),
                        request.parallel(),
                        request.only(),
                        request.chain(),
                        Map.copyOf(params)));
    }

    /** The instants of its plan that it has run with success, or is going to run. */
    public Stream<Instant> covered(BackfillPlan plan) {
        Set<Instant> failed = Set.copyOf(cursor.failed());
        return plan.instants().stream()
                .limit(cursor.stopped().isPresent() ? cursor.next() : total)
                .filter(at -> !failed.contains(at));
    }

    /** The instants of its plan that it has run with success. */
    public Stream<Instant> succeeded(BackfillPlan plan) {
        Set<Instant> others = new HashSet<>(cursor.failed());
        others.addAll(cursor.open());
        return plan.instants().stream().limit(cursor.next()).filter(at -> !others.contains(at));
    }

    private Backfill with(Cursor moved) {
        return with(total, moved, takenOver);
    }

    private Backfill with(int size, Cursor moved, TakenOver left) {
        return new Backfill(
                id, job, jobUid, createdAt, createdBy, request, params, size, moved, inactive, origin, left);
    }

    private static List<Instant> plus(List<Instant> instants, Instant at) {
        return Stream.concat(instants.stream(), Stream.of(at)).sorted().toList();
    }

    @Override
    public String toString() {
        return "Backfill[" + id + " of " + job + ", " + cursor.next() + " of " + total + "]";
    }
}
