package io.dkron.core.engine;

import static io.dkron.core.engine.PipelineBench.daily;
import static io.dkron.core.engine.PipelineBench.march;

import io.dkron.core.access.Caller;
import io.dkron.core.execution.RunInput;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.VerdictState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reruns the second of March after an edit of its pipeline. */
abstract class EditFixture extends BranchFixture {
    static final String AFTER_EXTRACT = "'parent_job':'extract'";

    static String after(String parent, String mode) {
        return "'needs':[{'job':'" + parent + "','when':{'mode':'" + mode + "'}}]";
    }

    void beginDay(String rates, String left) {
        runs.save("extract", daily(2));
        runs.save("rates", rates);
        runs.save("left", left);
        passUntil(2, 2);
        chains.succeed("extract", Map.of("mode", "all"));
    }

    void failLeftBeforeRatesEnds() {
        beginDay(AFTER_EXTRACT, AFTER_EXTRACT);
        chains.fail("left", 1);
        bench.pass(Duration.ofSeconds(2));
        chains.succeed("rates", Map.of("mode", "all"));
    }

    RepairPlan plan(VerdictState... included) {
        return pipeline.plan(
                List.of("extract", "rates", "prices", "right", "left", "join"), 2, 2, Caller.SYSTEM, included);
    }

    /** @return the jobs that ran, each of which has given this mode */
    List<String> rerun(String how, String mode) {
        bench.pass(Duration.ofSeconds(2));
        switch (how) {
            case "repair" -> pipeline.commands(plan()).forEach(Runnable::run);
            case "backfill" -> pipeline.backfill("extract", 2, 2, "'chain':true");
            default -> pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)));
        }
        return finishAll(mode);
    }

    List<String> finishAll(String mode) {
        List<String> ran = new ArrayList<>();
        bench.pass(Duration.ofSeconds(1));
        while (!bench.orders.isEmpty()) {
            ran.add(bench.orders.get(0).job().value());
            chains.report(bench.orders.remove(0), 0, Map.of("mode", mode));
            bench.pass(Duration.ofSeconds(1));
        }
        return ran;
    }

    static String afterOneOf(String... branches) {
        return Stream.of(branches)
                .map(branch -> "{'job':'" + branch + "','optional':true}")
                .collect(Collectors.joining(",", "'needs':[", "]"));
    }

    void runExtractAlone() {
        bench.pass(Duration.ofSeconds(2));
        pipeline.request("extract", RunInput.NONE.withAt(march(2, 2)).withAlone(true));
        chains.succeed("extract", Map.of("mode", "all"));
    }
}
