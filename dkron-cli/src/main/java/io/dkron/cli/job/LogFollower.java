package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Fields;
import io.dkron.cli.client.OutputFollower;
import io.dkron.cli.print.Safe;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Prints the output of executions while they run. If there are several nodes, each line begins with the node's name. To
 * be used by one thread; each execution is followed on its own daemon thread.
 */
final class LogFollower {
    /** How often to look for retries. */
    private static final long LOOK_EACH_MS = 500;

    private final ApiClient api;
    private final String job;
    private final Consumer<byte[]> out;
    private final Consumer<String> note;
    private final Runs runs;

    LogFollower(ApiClient api, String job, Consumer<byte[]> out, Consumer<String> note) {
        this.api = api;
        this.job = job;
        this.out = out;
        this.note = note;
        this.runs = new Runs(api, job);
    }

    /** The result of following one execution; {@code failure} is empty on success. */
    private record Ended(Optional<RuntimeException> failure) {}

    /** Follows one execution. @return the exit code */
    int execution(String id, Optional<Integer> tail) {
        Map<String, Object> last = follow(id, new Lines(""), tail);
        return end(List.of(last), Runs.lastAttemptsSucceeded(List.of(last)));
    }

    /** Follows all executions of a run group, including retries. @return the exit code */
    int group(String group, Optional<String> node, Optional<Integer> tail) {
        BlockingQueue<Ended> ends = new LinkedBlockingQueue<>();
        Set<String> followed = new HashSet<>();
        int open = 0;
        for (boolean first = true; ; first = false) {
            boolean ended = runs.ended(group);
            Optional<List<Map<String, Object>>> found = runs.ofGroup(group);
            List<Map<String, Object>> mine = mine(found.orElse(List.of()), node);
            boolean several = mine.stream().map(Runs::node).distinct().count() > 1;
            for (Map<String, Object> run : mine) {
                boolean started = !Fields.text(run, "state").equals("waiting");
                if (started && followed.add(Runs.id(run))) {
                    open++;
                    start(run, several, first ? tail : Optional.empty(), ends); // all of a later attempt is new
                }
            }
            if (open == 0 && (ended || found.isEmpty())) {
                return found.isEmpty()
                        ? gone()
                        : end(mine, node.isPresent() ? Runs.lastAttemptsSucceeded(mine) : Runs.succeeded(mine));
            }
            open -= await(ends);
        }
    }

    private static List<Map<String, Object>> mine(List<Map<String, Object>> group, Optional<String> node) {
        return group.stream()
                .filter(run -> node.filter(name -> !name.equals(Runs.node(run))).isEmpty())
                .toList();
    }

    private void start(Map<String, Object> run, boolean several, Optional<Integer> tail, BlockingQueue<Ended> ends) {
        String attempt = Fields.number(run, "attempt");
        if (!attempt.equals("1")) {
            note.accept("attempt " + attempt + " on " + Safe.text(Runs.node(run)));
        }
        Lines lines = new Lines(several ? Safe.text(Runs.node(run)) + " | " : "");
        Thread thread = new Thread(
                () -> {
                    try {
                        follow(Runs.id(run), lines, tail);
                        lines.end();
                        ends.add(new Ended(Optional.empty()));
                    } catch (RuntimeException e) { // the waiting thread throws it again
                        ends.add(new Ended(Optional.of(e)));
                    }
                },
                "dkron-logs-" + Runs.id(run));
        thread.setDaemon(true);
        thread.start();
    }

    /** Prints the output, from its last lines on if there is a tail. @return the ended execution */
    private Map<String, Object> follow(String id, Lines lines, Optional<Integer> tail) {
        OutputFollower follower = new OutputFollower(api, job, id, lines);
        if (tail.isEmpty()) {
            return follower.follow();
        }
        OutputPart soFar = OutputPart.read(api, job, id, tail);
        // Asked afterwards: once it has failed, the reason precedes the output and shifts the offsets.
        Map<String, Object> run = runs.execution(id);
        if (!Runs.underWay(run)) {
            lines.bytes(OutputPart.read(api, job, id, tail).bytes());
            return run;
        }
        lines.bytes(soFar.bytes());
        return follower.followFrom(soFar.end());
    }

    /** Waits a moment for executions to end. @return how many ended */
    private static int await(BlockingQueue<Ended> ends) {
        List<Ended> all = new ArrayList<>();
        try {
            Optional.ofNullable(ends.poll(LOOK_EACH_MS, TimeUnit.MILLISECONDS)).ifPresent(all::add);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while following", e);
        }
        ends.drainTo(all);
        for (Ended each : all) {
            if (each.failure().filter(failure -> !deleted(failure)).isPresent()) {
                throw each.failure().get();
            }
        }
        return all.size();
    }

    /** Whether the job or execution was deleted, as an ephemeral job is after its success. */
    private static boolean deleted(RuntimeException failure) {
        return failure instanceof ApiException e
                && (e.type().equals("job-not-found") || e.type().equals("execution-not-found"));
    }

    private int gone() {
        note.accept("job " + Safe.text(job) + " was deleted");
        return ApiCommand.FAILED;
    }

    private int end(List<Map<String, Object>> executions, boolean succeeded) {
        Runs.lastAttempts(executions).forEach(run -> Runs.outputHint(run).ifPresent(note));
        if (succeeded) {
            return ApiCommand.OK;
        }
        for (Map<String, Object> run : Runs.lastAttempts(executions)) {
            if (!Fields.flag(run, "success")) {
                note.accept(Safe.text(Runs.node(run)) + ": " + Fields.text(run, "state"));
            }
        }
        return ApiCommand.FAILED;
    }

    /** Prints output, with a prefix before each line. Without a prefix the bytes are printed unchanged. */
    private final class Lines implements OutputFollower.Sink {
        private final byte[] mark;
        private final ByteArrayOutputStream rest = new ByteArrayOutputStream();

        Lines(String mark) {
            this.mark = mark.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public void bytes(byte[] bytes) {
            if (mark.length == 0) {
                print(bytes);
                return;
            }
            ByteArrayOutputStream whole = new ByteArrayOutputStream();
            for (byte b : bytes) {
                rest.write(b);
                if (b == '\n') {
                    whole.writeBytes(mark);
                    whole.writeBytes(rest.toByteArray());
                    rest.reset();
                }
            }
            print(whole.toByteArray());
        }

        @Override
        public void lost(long bytes) {
            note.accept(bytes + " bytes are no longer kept");
        }

        /** Prints the last line if it has no line break. */
        void end() {
            if (rest.size() > 0) {
                bytes(new byte[] {'\n'});
            }
        }

        private void print(byte[] bytes) {
            synchronized (LogFollower.this) {
                out.accept(bytes);
            }
        }
    }
}
