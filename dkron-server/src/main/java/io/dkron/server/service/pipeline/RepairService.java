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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Carries out the plan of a repair by resumes and backfills. Thread-safe. */
public record RepairService(ChainRunService chains, BackfillService backfills) {
    private static final Duration TIME_PER_START = Duration.ofSeconds(1);

    /** One resume or backfill, with the verdicts whose jobs it starts. */
    public record Result(List<Verdict> verdicts, Outcome outcome) {}

    /** One group of resumes. @param verdicts of each of them */
    private record Start(List<List<Verdict>> verdicts, Supplier<CompletionStage<Outcome>> send) {}

    /** Reads the store before it returns. The resumes come first, in the order of the plan. */
    public CompletionStage<List<Result>> start(Request request, RepairPlan plan, VerdictReader verdicts) {
        Instant until = request.lateOnArrival()
                ? request.until()
                : request.until()
                        .plus(TIME_PER_START.multipliedBy(
                                plan.resumes().size() + (long) plan.backfills().size()));
        List<Start> resumes = new ArrayList<>();
        for (List<RepairPlan.Resume> group : plan.resumeGroups()) {
            List<ChainRunRecords> records = group.stream()
                    .map(resume -> new ResumePreparer(verdicts).prepare(resume, chains.stored()::records))
                    .toList();
            Request own = request.part(request.id() + "/" + resumes.size(), until);
            resumes.add(new Start(
                    group.stream().map(RepairPlan.Resume::verdicts).toList(), () -> chains.resumeAll(own, records)));
        }
        // Each backfill is sent at once, since a join waits only for those that are stored.
        List<CompletionStage<List<Result>>> backfilled = new ArrayList<>();
        for (RepairPlan.Range range : plan.backfills()) {
            Request own = request.part(idOf(range, verdicts), until);
            backfilled.add(backfills
                    .repair(own, range.job(), range.request(), range.instants())
                    .thenApply(outcome -> List.of(new Result(range.verdicts(), outcome))));
        }
        CompletionStage<List<Result>> all = inTurn(resumes);
        for (CompletionStage<List<Result>> more : backfilled) {
            all = all.thenCombine(
                    more,
                    (first, then) ->
                            Stream.concat(first.stream(), then.stream()).toList());
        }
        return all;
    }

    /** So that the oldest instants get a pool's slots first. */
    private static CompletionStage<List<Result>> inTurn(List<Start> starts) {
        List<Result> results = new ArrayList<>();
        CompletionStage<Void> done = CompletableFuture.completedStage(null);
        for (Start start : starts) {
            done = done.thenCompose(any -> start.send().get())
                    .thenAccept(outcome -> start.verdicts().forEach(each -> results.add(new Result(each, outcome))));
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
