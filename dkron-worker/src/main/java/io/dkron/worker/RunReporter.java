package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.client.JsonMap;
import io.dkron.worker.internal.WorkerApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reports ends at once and until they are stored, and claims runs for their slots. Reports output and progress every second. */
final class RunReporter implements RetryLoop.Step {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_OUTPUT = OutputTail.MAX_BYTES;

    private final WorkerApi api;
    private final RunTable table;
    private final Consumer<JsonMap> starter;
    private final boolean capturesLogs;
    private String token = "";
    private long liveDue = System.nanoTime();

    /** The size at which a batch is full, and the most output of one run. Halved while a server or proxy refuses it. */
    private int budget = MAX_OUTPUT;

    /** @param starter takes the grants of a refill */
    RunReporter(WorkerApi api, RunTable table, Consumer<JsonMap> starter, boolean capturesLogs) {
        this.starter = starter;
        this.api = api;
        this.table = table;
        this.capturesLogs = capturesLogs;
    }

    @Override
    public void run() throws InterruptedException {
        List<ActiveRun> ends = table.awaitEnds(liveDue);
        boolean live = System.nanoTime() - liveDue >= 0;
        if (live) {
            liveDue = System.nanoTime() + INTERVAL_NANOS;
            table.sweep();
        }
        try {
            if (!ends.isEmpty()) {
                reportEnds(ends);
            }
        } finally {
            if (live) {
                reportLive();
            }
        }
    }

    private void reportEnds(List<ActiveRun> ends) {
        List<String> sent = new ArrayList<>();
        try {
            List<Map<String, Object>> batch = new ArrayList<>();
            ends.subList(0, fill(batch, ends)).forEach(run -> sent.add(run.key()));
            // After a failure these ends are due again, so the token is repeated until its grants have arrived.
            JsonMap response = api.report(batch, token, table.reserve(token.isEmpty() ? 0 : sent.size()));
            response.objects("granted").forEach(starter);
            token = response.string("next_token").orElse("");
            table.settleRefill();
            table.reported(sent, response.strings("done"), System.nanoTime() + INTERVAL_NANOS);
            budget = MAX_OUTPUT;
        } catch (RuntimeException e) {
            table.reported(sent, List.of(), System.nanoTime());
            if (e instanceof DkronException refusal && (refusal.status() == 413 || refusal.status() == 400)) {
                budget /= 2; // in the end each report goes alone, so that a bad one holds up no other
            }
            throw e;
        }
    }

    /** Not repeated after a failure: the end has all output again. */
    private void reportLive() {
        List<ActiveRun> runs = table.running();
        while (!runs.isEmpty()) {
            List<Map<String, Object>> batch = new ArrayList<>();
            runs = runs.subList(fill(batch, runs), runs.size());
            if (!batch.isEmpty()) {
                api.report(batch);
            }
        }
    }

    /** Adds the reports of the first runs, and returns how many runs that were: at least one. */
    private int fill(List<Map<String, Object>> batch, List<ActiveRun> runs) {
        int taken = 0;
        int bytes = 0;
        while (taken < runs.size() && batch.size() < RunTable.MAX_BATCH && bytes <= budget) {
            ActiveRun.Report report =
                    runs.get(taken++).report(budget, capturesLogs).orElse(null);
            if (report != null) {
                batch.add(report.fields());
                bytes += report.bytes();
            }
        }
        return taken;
    }
}
