package io.dkron.server.backup;

import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Outcome.Restored.Item;
import io.dkron.core.engine.Request;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Restores a backup that is too large for one request to the leader. First it checks all jobs, in steps that store
 * nothing. If any job is wrong, nothing is stored, as with a small backup. Then it stores the jobs step by step,
 * parents before their dependents, and returns the results of each step. If the leader changes, it waits for the next
 * one and repeats nothing that was done. A job may have become invalid, since another client changed other jobs; it is
 * reported with the reason, and the rest goes on.
 *
 * <p>If the client sent a key, each step has that key with its number, so a client that repeats the request continues
 * where the first one ended. For one thread; methods block.
 */
public final class StepwiseRestore implements Iterator<List<Item>> {
    /** How long a failing step is repeated before the rest of the backup is given up. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Pattern PLACE = Pattern.compile("jobs\\[(\\d+)](.*)", Pattern.DOTALL);

    private final Leader leader;
    private final Function<JobName, List<JobName>> stored;
    private final Restores.Patience patience;
    private final Wanted wanted;
    private final BackupFile file;
    private List<int[]> steps = List.of();
    private int next;
    private List<Item> first = List.of();
    private Optional<String> givenUp = Optional.empty();
    private boolean replayed;

    /** Asks the leader to restore some jobs, and waits for the answer. */
    @FunctionalInterface
    interface Leader {
        Outcome restore(Request request, List<Job> jobs, boolean dryRun);
    }

    /** The restore that a client asked for. */
    record Wanted(Request request, BackupFile file, boolean dryRun) {
        Wanted {
            Objects.requireNonNull(request, "request");
            Objects.requireNonNull(file, "file");
        }
    }

    /** @param stored returns the parents of a stored job; empty if it is not stored */
    StepwiseRestore(Leader leader, Function<JobName, List<JobName>> stored, Restores.Patience patience, Wanted wanted) {
        this.leader = leader;
        this.stored = stored;
        this.patience = patience;
        this.wanted = wanted;
        this.file = wanted.file();
    }

    /**
     * Checks all jobs, and stores those of the first step.
     *
     * @return why nothing was done; empty if {@link #next} has the result of the first step
     */
    public Optional<Outcome> begin() {
        Lineage lineage = new Lineage(file.members(), stored);
        Optional<Outcome> refused = check(lineage);
        if (refused.isPresent()) {
            return refused;
        }
        steps = steps(lineage.parentsFirst());
        if (wanted.dryRun()) {
            return Optional.empty();
        }
        List<Job> jobs = jobs(steps.get(0));
        Outcome outcome = leader.restore(request(0), jobs, false);
        if (!(outcome instanceof Outcome.Invalid) && !isStored(outcome)) {
            return Optional.of(outcome);
        }
        replayed = outcome instanceof Outcome.Repeated;
        first = items(jobs, request(0), outcome);
        return Optional.empty();
    }

    /** Whether an earlier request with the client's key had done the first step. */
    public boolean replayed() {
        return replayed;
    }

    @Override
    public boolean hasNext() {
        return next < steps.size();
    }

    /** The results of the next step, in the order in which the jobs were stored. */
    @Override
    public List<Item> next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        int step = next++;
        if (wanted.dryRun()) {
            return IntStream.of(steps.get(step))
                    .mapToObj(place -> new Item(file.members().get(place).name(), Optional.empty()))
                    .toList();
        }
        return step == 0 ? first : store(step);
    }

    // ------------------------------------------------------------------ checking

    private Optional<Outcome> check(Lineage lineage) {
        Map<JobName, Lineage.Cycle> cycles = lineage.cycles();
        List<Fault> faults = new ArrayList<>();
        for (int place = 0; place < file.size() && !cycles.isEmpty(); place++) {
            Optional<Lineage.Cycle> cycle =
                    Optional.ofNullable(cycles.get(file.members().get(place).name()));
            if (cycle.isPresent()) {
                String field = jobs(new int[] {place})
                        .get(0)
                        .definition()
                        .fieldOf(cycle.get().parent());
                faults.add(new Fault(
                        place, "." + field, "makes a cycle: " + cycle.get().text()));
            }
        }
        for (int[] step : steps(IntStream.range(0, file.size()).toArray())) {
            Outcome outcome = leader.restore(checkRequest(), orphans(step, lineage), true);
            if (outcome instanceof Outcome.Invalid invalid) {
                invalid.problems().forEach(problem -> faults.add(Fault.of(problem, step)));
            } else if (!outcome.done()) {
                return Optional.of(outcome);
            }
            if (faults.size() > JobJson.MOST_FAULTS) {
                break;
            }
        }
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        faults.sort(Comparator.comparingInt(Fault::place)); // stable: those of one job keep their order
        return Optional.of(new Outcome.Invalid(faults.stream()
                .limit(JobJson.MOST_FAULTS)
                .map(fault -> new Problem("jobs[" + fault.place() + "]" + fault.field(), fault.message()))
                .toList()));
    }

    /** A restore takes the time that it needs. But one that was late when it was read must not undo newer changes. */
    private Request checkRequest() {
        Request all = wanted.request();
        Instant until = all.lateOnArrival() ? all.until() : Instant.MAX;
        return new Request(UUID.randomUUID().toString(), false, until, all.caller(), Optional.empty(), all.receipt())
                .verifiedBy(all.verified());
    }

    /** The jobs of a step, without parents that are in the file too: these may be in another step. */
    private List<Job> orphans(int[] step, Lineage lineage) {
        return jobs(step).stream()
                .map(job -> job.definition().hasParents()
                        ? job.with(job.definition().withoutParents(lineage::contains))
                        : job)
                .toList();
    }

    /** A fault of the job at this position of the file. */
    private record Fault(int place, String field, String message) {
        static Fault of(Problem problem, int[] step) {
            Matcher at = at(problem);
            return new Fault(step[Integer.parseInt(at.group(1))], at.group(2), problem.message());
        }
    }

    private static Matcher at(Problem problem) {
        Matcher at = PLACE.matcher(problem.field());
        if (!at.matches()) {
            throw new IllegalStateException("a problem of a restore names no job: " + problem.field());
        }
        return at;
    }

    // ------------------------------------------------------------------ storing

    private List<Item> store(int step) {
        List<Job> jobs = jobs(steps.get(step));
        if (givenUp.isPresent()) {
            return failed(jobs, "not tried: " + givenUp.get());
        }
        Request request = request(step);
        return items(jobs, request, patiently(request, jobs));
    }

    private Request request(int step) {
        // Without the deadline of the whole request: its client keeps waiting, and reads the results as they come.
        Request all = wanted.request();
        return all.part(step == 0 ? all.id() : all.id() + "/" + step, Instant.MAX);
    }

    private Outcome patiently(Request request, List<Job> jobs) {
        long until = patience.nanoTime().getAsLong() + PATIENCE.toNanos();
        Outcome outcome = leader.restore(request, jobs, false);
        while (isPassing(outcome)
                && patience.nanoTime().getAsLong() - until < 0
                && patience.pause().await()) {
            outcome = leader.restore(request, jobs, false); // with the same id: what was done is not done again
        }
        return outcome;
    }

    private static boolean isPassing(Outcome outcome) {
        return outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.Unavailable;
    }

    private static boolean isStored(Outcome outcome) {
        return outcome instanceof Outcome.Restored || outcome instanceof Outcome.Repeated;
    }

    /** The results for these jobs. If some cannot be stored, the others are tried again without them. */
    private List<Item> items(List<Job> jobs, Request request, Outcome answer) {
        Map<JobName, String> wrong = new HashMap<>();
        List<Job> left = jobs;
        Outcome outcome = answer;
        for (int again = 1; outcome instanceof Outcome.Invalid invalid && !left.isEmpty(); again++) {
            List<Job> asked = left;
            invalid.problems().forEach(problem -> {
                Matcher at = at(problem);
                wrong.putIfAbsent(
                        asked.get(Integer.parseInt(at.group(1))).name(),
                        at.group(2).substring(1) + ": " + problem.message());
            });
            left = asked.stream().filter(job -> !wrong.containsKey(job.name())).toList();
            if (!left.isEmpty()) {
                outcome = patiently(request.part(request.id() + "/again-" + again, Instant.MAX), left);
            }
        }
        Optional<String> why = isStored(outcome) || left.isEmpty() ? Optional.empty() : Optional.of(reason(outcome));
        givenUp = why;
        return jobs.stream()
                .map(job -> new Item(
                        job.name(), Optional.ofNullable(wrong.get(job.name())).or(() -> why)))
                .toList();
    }

    private static List<Item> failed(List<Job> jobs, String reason) {
        return jobs.stream()
                .map(job -> new Item(job.name(), Optional.of(reason)))
                .toList();
    }

    private static String reason(Outcome outcome) {
        return switch (outcome) {
            case Outcome.NoLeader _ -> "nobody leads at present";
            case Outcome.Unavailable unavailable ->
                "the store did not confirm it; it may or may not be stored: " + unavailable.reason();
            case Outcome.CapacityExceeded exceeded -> exceeded.reason();
            case Outcome.NeedsUpgrade _ -> "the leader is too old for it";
            case Outcome.Paused _ -> "new job submissions are paused";
            case Outcome.Forbidden forbidden ->
                "refused: it needs the role " + forbidden.needed().text()
                        + forbidden.job().map(job -> " for job " + job).orElse("");
            case Outcome.KeyReused _ -> "refused: the Idempotency-Key was used for another request";
            case Outcome.TooLate _ -> "refused: the request was delayed and might undo a newer change";
            default -> "refused by the leader";
        };
    }

    // ------------------------------------------------------------------ steps

    private List<Job> jobs(int[] step) {
        return IntStream.of(step).mapToObj(file::read).toList();
    }

    /** Divides positions into steps of bounded size; their order stays. */
    private List<int[]> steps(int[] places) {
        List<int[]> cut = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < places.length; i++) {
            int more = file.bytes(places[i]);
            if (i > from && (i - from == Restores.STEP_JOBS || bytes + more > Restores.STEP_BYTES)) {
                cut.add(Arrays.copyOfRange(places, from, i));
                from = i;
                bytes = 0;
            }
            bytes += more;
        }
        if (from < places.length) {
            cut.add(Arrays.copyOfRange(places, from, places.length));
        }
        return cut;
    }
}
