package io.dkron.server.service.pipeline;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.ResumePreparer;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Carries out the plan of a repair by resumes and backfills. Thread-safe. */
public record RepairService(ChainRunService chains, BackfillService backfills) {
    private static final Duration TIME_PER_START = Duration.ofSeconds(1);

    /** One resume or backfill, with the verdicts whose jobs it starts. */
    public record Result(List<Verdict> verdicts, Outcome outcome) {}

    private record Start(List<Verdict> verdicts, Supplier<CompletionStage<Outcome>> send) {}

    /** Reads the store before it returns. The resumes come first, in the order of the plan. */
    public CompletionStage<List<Result>> start(Request request, RepairPlan plan, VerdictReader verdicts) {
        int count = plan.resumes().size() + plan.backfills().size();
        if (count == 0) {
            return CompletableFuture.completedStage(List.of());
        }
        Instant until =
                request.lateOnArrival() ? request.until() : request.until().plus(TIME_PER_START.multipliedBy(count));
        List<Start> starts = new ArrayList<>();
        for (RepairPlan.Resume resume : plan.resumes()) {
            ChainRunRecords records = new ResumePreparer(verdicts).prepare(plan, resume, chains.stored()::records);
            Request own = request.part(request.id() + "/" + starts.size(), until);
            starts.add(new Start(resume.verdicts(), () -> chains.resume(own, records, Optional.empty())));
        }
        for (RepairPlan.Range range : plan.backfills()) {
            Request own = request.part(idOf(range, verdicts), until);
            starts.add(new Start(
                    range.verdicts(), () -> backfills.repair(own, range.job(), range.request(), range.instants())));
        }
        JoinHolder holder = new JoinHolder(chains, request, plan.startedJobs(), System::nanoTime);
        return holder.hold()
                .thenCompose(held -> held.done()
                        ? inTurn(starts, holder)
                                .thenCompose(results -> holder.release().thenApply(any -> results))
                        : CompletableFuture.completedStage(starts.stream()
                                .map(start -> new Result(start.verdicts(), held))
                                .toList()));
    }

    /** So that the oldest instants get a pool's slots first. */
    private static CompletionStage<List<Result>> inTurn(List<Start> starts, JoinHolder holder) {
        List<Result> results = new ArrayList<>();
        CompletionStage<Void> done = CompletableFuture.completedStage(null);
        for (Start start : starts) {
            done = done.thenCompose(any -> holder.hold())
                    .thenCompose(held -> held.done() ? start.send().get() : CompletableFuture.completedStage(held))
                    .thenAccept(outcome -> results.add(new Result(start.verdicts(), outcome)));
        }
        return done.thenApply(any -> results);
    }

    /**
     * The same for two repairs that have not seen each other's backfill, so that the leader starts only one. It differs after a
     * restore, since the nodes would refuse the run keys of a backfill that the store has forgotten.
     */
    private String idOf(RepairPlan.Range range, VerdictReader verdicts) {
        String newest = backfills.all().stream()
                .filter(backfill -> backfill.job().equals(range.job()))
                .map(Backfill::id)
                .findFirst()
                .orElse("");
        return String.join(
                "/",
                "repair",
                range.request().from(),
                range.request().to(),
                Integer.toString(range.instants().hashCode()),
                newest,
                verdicts.restoredAt().map(Instant::toString).orElse(""));
    }
}
