package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.worker.internal.RunResult;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A granted run: calls its method at most once, and collects what is to be reported. Thread-safe. */
final class ActiveRun implements JobRun {
    private static final System.Logger LOG = System.getLogger(DkronWorker.class.getName());
    private static final int MAX_MESSAGE = 200;
    private static final int MAX_ERROR = 1_000;

    private final String prefix;
    private final JsonMap grant;
    private final OutputTail tail = new OutputTail();
    private final RunResult result;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Optional<Path> workspace = Optional.empty();
    private long startNanos = System.nanoTime();
    private boolean held;
    private Thread thread;
    private Verdict stop;
    private boolean mayHaveGivenUp;
    private boolean late;
    private Verdict verdict;
    private long durationMs;
    private long reportedBytes;
    private Map<String, Object> unreportedProgress = Map.of();

    /** @param scope the full name of its pipeline, or else the application's: its method names parents without that */
    ActiveRun(String scope, JsonMap grant) {
        this.prefix = scope + "-";
        this.grant = grant;
        this.result = new RunResult(isTask() || itemIndex().isPresent());
    }

    /** Whether it is the attempt of a task, as opposed to a step of a task's pipeline. */
    boolean isTask() {
        return taskKey().isPresent() && chainRun().isEmpty();
    }

    /** The fields {@code id} and {@code new}; none without a workspace. */
    JsonMap grantedWorkspace() {
        return grant.object("workspace");
    }

    void useWorkspace(Path folder) {
        workspace = Optional.of(folder);
    }

    Optional<Path> usedWorkspace() {
        return workspace;
    }

    /** The id in the protocol. */
    String key() {
        return grant.string("id").orElse("");
    }

    String method() {
        return grant.string("method").orElse("");
    }

    long timeoutMs() {
        return grant.integer("timeout_ms").orElse(0);
    }

    /** Completes when the method has returned, or can no longer start. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    synchronized boolean hasEnded() {
        return verdict != null;
    }

    /** Until {@link #release}, the timeout does not run, and a failure is reported as one of an attempt that never began. */
    synchronized void hold() {
        held = true;
    }

    synchronized void release() {
        if (verdict == null) {
            held = false;
            startNanos = System.nanoTime();
        }
    }

    /** Stores a verdict whatever happens, and allocates nothing for that. */
    void execute(JobHandler handler) {
        Verdict outcome = Verdict.FAILED;
        boolean returned = false;
        RunThread.takeNoticed();
        synchronized (this) {
            if (verdict != null) {
                return;
            }
            thread = Thread.currentThread();
        }
        try {
            handler.run(this);
            outcome = Verdict.SUCCESS;
            returned = true;
        } catch (Throwable failure) { // an Error too must end the run, or it would block its job
            outcome = failure instanceof OutOfMemoryError ? Verdict.OUT_OF_MEMORY : outcome;
            failure.printStackTrace(output());
            outcome = Verdict.thrown(failure);
            if (isTask()
                    || itemIndex()
                            .isPresent()) { // a task keeps only the end of the output, which would be stack frames
                output().println(shortened(failure.toString(), MAX_ERROR));
            }
            Level level = isCancelled() ? Level.DEBUG : Level.WARNING;
            LOG.log(level, "run failed job=" + job() + " attempt=" + attempt(), failure);
        } finally {
            synchronized (this) {
                thread = null;
                boolean ignored = Thread.interrupted() && !RunThread.takeNoticed(); // also clears it for the next task
                late = stop != null && returned && ignored && !mayHaveGivenUp;
                end(stop == null || late ? outcome : stop);
                if (stop != null && returned && !late) {
                    output().println(
                                    "dkron: the method was asked to stop, but returned normally; check what it did before a rerun");
                }
            }
            ended.complete(null);
        }
    }

    /** Interrupts the method, or ends a run that has not begun. The first reason counts. */
    void stop(Verdict reason) {
        synchronized (this) {
            if (verdict != null) {
                return;
            }
            if (thread != null) {
                interrupt(reason);
                return;
            }
            end(reason);
        }
        ended.complete(null);
    }

    private void interrupt(Verdict reason) {
        boolean consumedEarlier = stop != null && !thread.isInterrupted();
        boolean known = mayHaveGivenUp || consumedEarlier;
        stop = stop == null ? reason : stop;
        mayHaveGivenUp = true; // stays if there is no memory to look at the thread
        try {
            mayHaveGivenUp = known || reason.equals(Verdict.CANCELLED) || RunThread.waitsInterruptibly(thread);
        } finally {
            thread.interrupt();
        }
    }

    /** Enforces the timeout, once. */
    void stopIfOverdue() {
        synchronized (this) {
            if (held || stop != null || timeoutMs() == 0 || elapsedMs() < timeoutMs()) {
                return;
            }
        }
        stop(Verdict.TIMEOUT);
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private void end(Verdict outcome) {
        verdict = outcome;
        durationMs = elapsedMs();
    }

    /** A report and roughly its size. */
    record Report(Map<String, Object> fields, int bytes) {
        @Override
        public String toString() {
            return "Report[" + bytes + " bytes]";
        }
    }

    /** The end with all output, or else what is new since the last call; empty if nothing is. */
    synchronized Optional<Report> report(int outputLimit, boolean capturesLogs) {
        if (verdict == null && unreportedProgress.isEmpty() && tail.size() == reportedBytes) {
            return Optional.empty();
        }
        Map<String, Object> fields = new LinkedHashMap<>(unreportedProgress);
        fields.put("id", key());
        OutputTail.Slice slice = tail.since(verdict == null ? reportedBytes : 0, outputLimit);
        if (slice.end() > 0) {
            fields.put("output", slice.text());
            fields.put("output_offset", slice.offset());
        } else if (verdict != null && !capturesLogs) {
            fields.put("logs_captured", false);
        }
        reportedBytes = slice.end();
        unreportedProgress = Map.of();
        if (verdict != null) {
            fields.put("state", verdict.state());
            fields.put("duration_ms", durationMs);
            if (late) {
                fields.put("late", true);
            }
            if (!verdict.reason().isEmpty()) {
                fields.put("reason", verdict.reason());
                fields.put("error", shortened(verdict.error(), MAX_ERROR));
                fields.putAll(verdict.retry().reportFields());
                if (verdict.equals(Verdict.WORKSPACE_GONE)) {
                    fields.put("workspace_gone", true);
                } else if (held
                        && itemIndex().isEmpty()) { // an item would be repeated for as long as its volume is full
                    fields.put("begun", false);
                }
            }
            Map<String, String> values = result.values();
            if (!values.isEmpty()) {
                fields.put("result", values);
            }
        }
        int bytes = (int) (slice.end() - slice.offset()) + result.bytes() + MAX_ERROR;
        return Optional.of(new Report(fields, bytes));
    }

    private static String shortened(String text, int limit) {
        return text.length() <= limit ? text : text.substring(0, limit);
    }

    @Override
    public String job() {
        return grant.string("job").orElse("");
    }

    @Override
    public String id() {
        return grant.string("run_id").orElse("");
    }

    @Override
    public int attempt() {
        return (int) grant.integer("attempt").orElse(1);
    }

    @Override
    public boolean isLastAttempt() {
        return grant.isTrue("last_attempt");
    }

    @Override
    public Instant scheduledAt() {
        return grant.instant("scheduled_at").orElseThrow();
    }

    @Override
    public LocalDate scheduledDate() {
        return LocalDate.parse(grant.string("scheduled_date").orElseThrow());
    }

    @Override
    public Map<String, String> traceContext() {
        return grant.string("traceparent")
                .map(parent -> Map.of("traceparent", parent))
                .orElse(Map.of());
    }

    @Override
    public Optional<String> taskKey() {
        return grant.object("task").string("key");
    }

    @Override
    public String payloadJson() {
        return grant.object("task").string("payload").orElse("null");
    }

    @Override
    public Optional<String> itemJson() {
        return grant.object("item").string("value");
    }

    @Override
    public OptionalInt itemIndex() {
        return grant.object("item").integer("index").stream()
                .mapToInt(Math::toIntExact)
                .findAny();
    }

    @Override
    public Path workspace() {
        return workspace.orElseGet(JobRun.super::workspace);
    }

    @Override
    public List<String> failedSteps() {
        return grant.object("parent_states").asMap().entrySet().stream()
                .filter(parent -> "failed".equals(parent.getValue()))
                .map(parent -> parent.getKey().replaceFirst("^" + Pattern.quote(prefix), ""))
                .sorted()
                .toList();
    }

    @Override
    public Map<String, String> params() {
        return strings(grant.object("params"));
    }

    @Override
    public Map<String, String> parentResult(String parent) {
        return strings(grant.object("upstream").object(prefix + parent));
    }

    @Override
    public Optional<String> parentState(String parent) {
        return grant.object("parent_states").string(prefix + parent);
    }

    @Override
    public Optional<String> chainRun() {
        return grant.string("chain_run");
    }

    @Override
    public Optional<Instant> previousScheduledAt() {
        return grant.instant("previous_scheduled_at");
    }

    private static Map<String, String> strings(JsonMap object) {
        Map<String, String> values = new LinkedHashMap<>();
        object.asMap().forEach((key, value) -> values.put(key, String.valueOf(value)));
        return Collections.unmodifiableMap(values);
    }

    /** A new writer each time, so that closing one loses nothing. */
    @Override
    public PrintWriter output() {
        return new PrintWriter(tail);
    }

    @Override
    public synchronized void progress(double fraction, String message) {
        double bounded = fraction > 0 ? Math.min(1, fraction) : 0; // also for the NaN of 0.0 / 0
        unreportedProgress = Map.of("progress", bounded, "message", shortened(message, MAX_MESSAGE));
    }

    @Override
    public void result(String key, String value) {
        result.put(key, value);
    }

    @Override
    public synchronized boolean isCancelled() {
        mayHaveGivenUp |= stop != null;
        return stop != null;
    }
}
