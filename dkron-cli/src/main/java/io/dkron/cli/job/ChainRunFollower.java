package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Waits for the end of a chain run, and prints each of its jobs as it ends or is held up. */
record ChainRunFollower(ApiClient api, Surroundings surroundings, PrintWriter out) {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);
    private static final Set<String> UNFINISHED = Set.of("waiting", "queued", "running");

    static String path(String id) {
        return "/v1/chain-runs/" + Call.encoded(id);
    }

    /**
     * @param deadline when to stop waiting
     * @return the state of the chain run; {@code running} if the deadline came first
     */
    String follow(String id, Optional<Instant> deadline) {
        Set<String> printed = new HashSet<>();
        Set<Map<String, Object>> heldUp = new HashSet<>();
        Duration pause = FIRST_PAUSE;
        while (true) {
            Map<String, Object> run = api.ask(Call.get(path(id))).object();
            // A wait is printed when it is seen again, since many steps wait for a moment.
            jobs(run).stream()
                    .filter(job ->
                            !UNFINISHED.contains(Fields.text(job, "state")) || (isHeldUp(job) && !heldUp.add(job)))
                    .filter(job -> printed.add(Fields.text(job, "name") + " " + outcome(job, "")))
                    .forEach(job -> print(id, job));
            String state = Fields.text(run, "state");
            if (!state.equals("running")
                    || deadline.filter(surroundings.clock().instant()::isAfter).isPresent()) {
                summarize(id, state, run);
                return state;
            }
            out.flush();
            surroundings.pause().sleep(pause);
            pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(3).dividedBy(2) : pause;
        }
    }

    /** Waiting for parents is the normal course, and not worth a line. */
    private static boolean isHeldUp(Map<String, Object> job) {
        return job.containsKey("message") && !Fields.text(job, "state").equals("waiting");
    }

    /** Such as {@code " in attempt 2"}; empty text unless the step has ended after a retry. Only its executions tell. */
    private String lastAttempt(String id, Map<String, Object> job) {
        if (took(job).isEmpty() || job.containsKey("items")) {
            return "";
        }
        int last = api.find(Call.get(path(id) + "/steps/" + Call.encoded(Fields.text(job, "name")))).stream()
                .flatMap(step -> Fields.objects(Fields.list(step.object(), "executions")).stream())
                .mapToInt(execution -> Integer.parseInt(Fields.number(execution, "attempt")))
                .max()
                .orElse(1);
        return last > 1 ? " in attempt " + last : "";
    }

    private void print(String id, Map<String, Object> job) {
        String line = Safe.text(Fields.text(job, "name") + ": " + outcome(job, itemCount(job) + lastAttempt(id, job)));
        out.println(
                switch (Fields.text(job, "state")) {
                    case "success" ->
                        isStartedHead(job) ? line : surroundings.terminal().green(line);
                    case "failed" -> surroundings.terminal().red(line);
                    default -> line;
                });
    }

    private void summarize(String id, String state, Map<String, Object> run) {
        String omitted = OmittedSteps.describe(List.of(run)) + hiddenCause(run);
        boolean resumable = !Fields.list(run, "restarts").isEmpty();
        out.println(
                Safe.text("chain run " + id + ": " + (state.equals("running") ? "still running" : state)) + omitted);
        if (run.containsKey("changed")) {
            out.println("  its day has changed: " + Safe.text(Fields.text(Fields.object(run, "changed"), "message")));
        } else if (!state.equals("running") && !state.equals("success") && resumable) {
            out.println("  continue with: dkron chain resume " + Safe.text(id + fromOption(run)));
        }
    }

    /** A step that has failed on its parent's result would get the same one again. */
    private static String fromOption(Map<String, Object> run) {
        return jobs(run).stream()
                .filter(job -> job.containsKey("resume_from")
                        && Fields.strings(run, "restarts").contains(Fields.text(job, "name")))
                .map(job -> " --from " + Fields.text(job, "resume_from"))
                .findFirst()
                .orElse("");
    }

    /** The end of a line about the chain run; empty text if its visible steps account for its state. */
    static String hiddenCause(Map<String, Object> run) {
        return run.containsKey("hidden_undone") ? "; a step that is hidden from you did not succeed" : "";
    }

    /** Such as {@code " (37 of 40)"}; empty text unless the step or verdict has items. */
    static String itemCount(Map<String, Object> step) {
        Map<String, Object> items = Fields.object(step, "items");
        return items.isEmpty()
                ? ""
                : " (" + Fields.number(items, "succeeded") + " of " + Fields.number(items, "count") + ")";
    }

    static List<Map<String, Object>> jobs(Map<String, Object> run) {
        return Fields.objects(Fields.list(run, "jobs"));
    }

    /** Such as {@code success, 2s} or {@code not reached (its condition on load was not met)}. */
    private static String outcome(Map<String, Object> job, String attempt) {
        if (isStartedHead(job)) {
            return state(job);
        }
        String message = Fields.text(job, "message");
        return state(job)
                + attempt
                + took(job).map(time -> ", " + time).orElse("")
                + (message.isEmpty() ? "" : " (" + message + ")");
    }

    private static boolean isStartedHead(Map<String, Object> job) {
        return Fields.text(job, "reason").equals("started");
    }

    static String state(Map<String, Object> job) {
        if (isStartedHead(job)) {
            return "started";
        }
        return Boolean.FALSE.equals(job.get("needed"))
                ? "not needed"
                : Fields.text(job, "state").replace('_', ' ');
    }

    /** Of a chain run or one of its jobs; empty unless it has started and ended. */
    static Optional<String> took(Map<String, Object> run) {
        return Fields.time(run, "started_at")
                .flatMap(start -> Fields.time(run, "finished_at").map(end -> When.took(Duration.between(start, end))));
    }
}
