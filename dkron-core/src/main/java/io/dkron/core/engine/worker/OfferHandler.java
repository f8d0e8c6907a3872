package io.dkron.core.engine.worker;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerReply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Holds polls, and answers them with offers and cancellations. It writes nothing: an offer binds nobody. */
final class OfferHandler {
    private static final Duration CLAIM_WITHIN = Duration.ofSeconds(1);
    private static final int MAX_OFFERS = 500; // so that one claim can take them
    private static final int POLLS_UNTIL_SILENT = 3;

    private final ApplicationRegistry applications;
    private final OrphanedClaims orphans;
    private final Timers timers;
    private final Writes writes;
    private final Duration maxWait;

    /** @param lostAfter how long a worker may be silent */
    OfferHandler(
            ApplicationRegistry applications,
            OrphanedClaims orphans,
            Timers timers,
            Writes writes,
            Duration lostAfter) {
        this.applications = applications;
        this.orphans = orphans;
        this.timers = timers;
        this.writes = writes;
        this.maxWait = lostAfter.dividedBy(POLLS_UNTIL_SILENT);
    }

    void poll(Application app, Worker worker, String requestId, WorkerCall.Poll poll, Instant now) {
        endPoll(app, worker);
        if (worker.missedOffer || poll.slots() > worker.slots) {
            applications.slotsChanged(app);
        }
        worker.missedOffer = false;
        worker.slots = poll.slots();
        worker.givenUp = poll.running().stream()
                .filter(id -> app.run(id).isEmpty()
                        && orphans.find(app.name, worker.id, id).isEmpty())
                .count();
        worker.heard = applications.second();
        worker.poll = Optional.of(requestId);
        app.polling.add(worker);
        List<String> cancel = new ArrayList<>(orphans.polled(app, worker.id, poll, now));
        for (OpenRun run : app.claimedBy(worker.id)) {
            boolean named = poll.running().contains(run.id);
            if (named) {
                run.heard = applications.second();
                run.unnamed = false;
            }
            if ((named || run.unnamed) && !poll.cancelling().contains(run.id) && isCancelled(app, run)) {
                cancel.add(run.id);
                run.unnamed = false; // only once, or a worker that lacks the run would poll without a pause
            }
        }
        if (!cancel.isEmpty()) {
            answer(app, worker, List.of(), cancel);
            return;
        }
        offer(app, now);
        if (worker.poll.isPresent()) {
            timers.at(now.plus(poll.maxWait().compareTo(maxWait) < 0 ? poll.maxWait() : maxWait), later -> {
                if (worker.poll.filter(requestId::equals).isPresent()) {
                    endPoll(app, worker);
                }
            });
        }
    }

    private boolean isCancelled(Application app, OpenRun run) {
        return applications
                .execution(app.name, run.id)
                .filter(Execution::cancelAsked)
                .isPresent();
    }

    /** Answers the worker's open poll, if it has one, with nothing. */
    void endPoll(Application app, Worker worker) {
        answer(app, worker, List.of(), List.of());
    }

    /** Tells the worker that has the run. If it has no open poll, the next one learns it. */
    void cancel(Application app, OpenRun run) {
        run.claimedBy.flatMap(app::worker).ifPresent(worker -> answer(app, worker, List.of(), List.of(run.id)));
    }

    /** Deals the waiting runs to the open polls, in turn. */
    void offer(Application app, Instant now) {
        if (app.waiting.isEmpty()) {
            return;
        }
        Deque<Worker> takers = new ArrayDeque<>();
        app.polling.stream().filter(worker -> app.freeSlots(worker) > 0).forEach(takers::add);
        Map<Worker, List<OpenRun>> offers = new LinkedHashMap<>();
        Set<String> unserved = new HashSet<>();
        for (Iterator<OpenRun> runs = app.waiting.iterator(); runs.hasNext() && !takers.isEmpty(); ) {
            OpenRun run = runs.next();
            String demand =
                    (run.isTask ? "task " : "") + run.method + (run.needsPipelines ? " " + run.workspacePlace : "");
            Optional<Worker> taker = unserved.contains(demand) ? Optional.empty() : take(app, takers, run);
            if (taker.isEmpty()) {
                unserved.add(demand);
                continue;
            }
            runs.remove();
            run.offeredTo = taker;
            taker.get().offered++;
            List<OpenRun> own = offers.computeIfAbsent(taker.get(), worker -> new ArrayList<>());
            own.add(run);
            if (app.freeSlots(taker.get()) > 0 && own.size() < MAX_OFFERS) {
                takers.add(taker.get());
            }
        }
        offers.forEach((worker, runs) -> {
            answer(app, worker, runs, List.of());
            timers.at(now.plus(CLAIM_WITHIN), later -> lapse(app, worker, runs));
        });
    }

    /**
     * Removes the worker that gets the run. After a lapsed offer that is the one which polled last: if many workers were
     * killed, theirs are the oldest polls.
     */
    private static Optional<Worker> take(Application app, Deque<Worker> takers, OpenRun run) {
        Optional<Worker> last = Optional.empty();
        Iterator<Worker> each = run.ignoredBy.isPresent() ? takers.descendingIterator() : takers.iterator();
        while (each.hasNext()) {
            Worker worker = each.next();
            if (app.canRun(worker, run)
                    && run.ignoredBy.filter(worker.id::equals).isPresent()) {
                last = Optional.of(worker);
            } else if (app.canRun(worker, run)) {
                each.remove();
                return Optional.of(worker);
            }
        }
        last.ifPresent(takers::remove);
        return last;
    }

    private void lapse(Application app, Worker worker, List<OpenRun> runs) {
        for (OpenRun run : runs) {
            if (run.offeredTo.isPresent()) {
                run.withdrawOffer();
                run.ignoredBy = Optional.of(worker.id);
                worker.missedOffer = worker.poll.isEmpty();
                worker.ignoredOffer = applications.second();
                app.waiting.add(run);
                applications.slotsChanged(app);
            }
        }
    }

    private void answer(Application app, Worker worker, List<OpenRun> offers, List<String> cancel) {
        worker.poll.ifPresent(requestId -> {
            List<WorkerReply.Offer> offered = offers.stream()
                    .map(run -> new WorkerReply.Offer(run.id, run.method))
                    .toList();
            writes.afterCommit(new Effect.Answer(
                    requestId, new Outcome.Reply(new WorkerReply.Offered(offered, cancel, worker.workspacesToDelete))));
            worker.workspacesToDelete.clear();
        });
        worker.poll = Optional.empty();
        app.polling.remove(worker);
    }
}
