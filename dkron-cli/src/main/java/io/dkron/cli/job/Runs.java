package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.queue.DropReason;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Reads the executions of one job from the API. Safe for many threads. */
final class Runs {
    private static final Set<String> UNDER_WAY = Set.of("running", "waiting");
    private static final int NEWEST = 200;
    private static final int GROWTH = 10;

    private final ApiClient api;
    private final String job;

    Runs(ApiClient api, String job) {
        this.api = api;
        this.job = job;
    }

    /** One execution, without its output. */
    Map<String, Object> execution(String id) {
        return api.ask(Call.get(Call.job(job, "/executions/" + Call.encoded(id) + "?output_size_limit=0")))
                .object();
    }

    /** The last 200 executions, newest first, without their output; empty if the job does not exist. */
    Optional<List<Map<String, Object>>> newest() {
        return newest(NEWEST);
    }

    private Optional<List<Map<String, Object>>> newest(int count) {
        return api.find(Call.get(Call.job(job, "/executions?_end=" + count + "&output_size_limit=0")))
                .map(Answer::objects);
    }

    /** The newest executions, at least back to one that matches. */
    private Optional<List<Map<String, Object>>> newestUntil(Predicate<Map<String, Object>> farEnough) {
        for (int count = NEWEST; ; count *= GROWTH) {
            Optional<List<Map<String, Object>>> listed = newest(count);
            if (listed.isEmpty()
                    || listed.get().size() < count
                    || listed.get().stream().anyMatch(farEnough)) {
                return listed;
            }
        }
    }

    /** The executions of a run group, oldest first; empty if the job does not exist. */
    Optional<List<Map<String, Object>>> ofGroup(String group) {
        // No execution has a lower id than its group.
        return newestUntil(run -> new BigInteger(id(run).split("-", 2)[0]).compareTo(new BigInteger(group)) < 0)
                .map(all -> {
                    List<Map<String, Object>> found = new java.util.ArrayList<>(all.stream()
                            .filter(run -> Fields.number(run, "group").equals(group))
                            .toList());
                    java.util.Collections.reverse(found);
                    return List.copyOf(found);
                });
    }

    /**
     * @param waitsFor empty once the run has left the queue
     * @param group under which it has started, if known
     */
    record Queued(Optional<String> waitsFor, Optional<String> group, Optional<DropReason> dropped) {}

    Queued queued(String queueId) {
        try {
            Map<String, Object> run =
                    api.ask(Call.get("/v1/queue/" + Call.encoded(queueId))).object();
            return new Queued(
                    Optional.of(String.join(", ", Fields.strings(run, "waits_for"))),
                    Optional.empty(),
                    Optional.empty());
        } catch (ApiException e) {
            if (e.status() == 404) {
                return new Queued(
                        Optional.empty(),
                        e.header("Dkron-Execution-Group"),
                        e.header("Dkron-Drop-Reason").map(DropReason::named));
            }
            throw e;
        }
    }

    /** The id of the job's last manual run in the queue. */
    Optional<String> lastQueuedManual() {
        return api.find(Call.get("/v1/queue?trigger=manual&job=" + Call.encoded(job))).stream()
                .flatMap(answer -> answer.objects().stream())
                .map(Runs::id)
                .reduce((earlier, later) -> later);
    }

    /** The group that a queued run has started as; empty if there is none. */
    Optional<String> groupOf(String queueId) {
        Predicate<Map<String, Object>> wanted =
                run -> Fields.text(run, "queue_id").equals(queueId);
        return newestUntil(wanted).orElse(List.of()).stream()
                .filter(wanted)
                .map(run -> Fields.number(run, "group"))
                .findFirst();
    }

    /** Whether a run group has ended, including its retries; true if the job does not exist. */
    boolean ended(String group) {
        return status(group)
                .map(word -> !word.equals("running"))
                .orElseGet(() -> ofGroup(group).orElse(List.of()).stream().noneMatch(Runs::underWay));
    }

    /** Whether an ended group succeeded. The job's record comes first, since some executions may be deleted by now. */
    boolean succeeded(String group, List<Map<String, Object>> executions) {
        return status(group).map("success"::equals).orElseGet(() -> succeeded(executions));
    }

    /** Empty unless it is among the job's last groups. */
    private Optional<String> status(String group) {
        return api.find(Call.get(Call.job(job, ""))).stream()
                .flatMap(answer -> Fields.objects(Fields.list(answer.object(), "recent")).stream())
                .filter(each -> Fields.text(each, "group").equals(group))
                .map(each -> Fields.text(each, "status"))
                .findFirst();
    }

    static boolean underWay(Map<String, Object> execution) {
        return UNDER_WAY.contains(Fields.text(execution, "state"));
    }

    /** A run of an application is {@code running} even before a worker has claimed it. */
    static boolean waitsForWorker(Map<String, Object> execution) {
        return Fields.text(execution, "state").equals("running")
                && node(execution).startsWith("app:")
                && !execution.containsKey("worker");
    }

    /** Its state, with the given remarks and those that follow from its details, such as {@code success (late)}. */
    static String state(Map<String, Object> execution, When when, String... given) {
        RunDetails details = RunDetails.of(Fields.texts(execution, "details"));
        List<String> remarks = new ArrayList<>(List.of(given));
        if ("true".equals(details.values().get(RunDetails.LATE))) {
            remarks.add("late");
        }
        details.overdue().ifPresent(cause -> remarks.add("not stopped by its " + cause));
        if (details.hasNotBegun()) {
            remarks.add("not begun");
        }
        if (details.forbidsRetry()) {
            remarks.add("asked for no retry");
        }
        details.retryAt().ifPresent(at -> remarks.add("asked for a retry at " + when.zoned(at)));
        return Fields.text(execution, "state") + (remarks.isEmpty() ? "" : " (" + String.join(", ", remarks) + ")");
    }

    /** Why output is missing, if the node or the worker said so. */
    static Optional<String> outputHint(Map<String, Object> execution) {
        if ("false".equals(Fields.texts(execution, "details").get(RunDetails.LOGS_CAPTURED))) {
            return Optional.of("no output; set dkron.capture-logs in the application to see what the method logs");
        }
        return Fields.strings(execution, "processor_errors").stream()
                .filter(warning -> warning.startsWith("output: "))
                .findFirst()
                .map(Safe::text);
    }

    /** Whether it did not start because too many nodes of earlier waves failed. */
    static boolean isLeftOut(Map<String, Object> execution) {
        return Fields.text(execution, "state").equals("cancelled")
                && Fields.text(execution, "reason").equals("not-started");
    }

    static String id(Map<String, Object> execution) {
        return Fields.text(execution, "id");
    }

    static String node(Map<String, Object> execution) {
        return Fields.text(execution, "node_name");
    }

    /** Whether a whole group succeeded. The server repeats its verdict in each execution of the group. */
    static boolean succeeded(List<Map<String, Object>> group) {
        return group.stream().anyMatch(run -> Fields.text(run, "run_status").equals("success"));
    }

    /** False if there are no executions. */
    static boolean lastAttemptsSucceeded(List<Map<String, Object>> group) {
        Collection<Map<String, Object>> last = lastAttempts(group);
        return !last.isEmpty() && last.stream().allMatch(run -> Fields.flag(run, "success"));
    }

    /** The executions that were neither retried, on any node, nor replaced. The group is ordered oldest first. */
    static Collection<Map<String, Object>> lastAttempts(List<Map<String, Object>> group) {
        Map<String, Map<String, Object>> byFirstNode = new LinkedHashMap<>();
        for (Map<String, Object> run : group) {
            if (!run.containsKey("replacement")) {
                byFirstNode.put(run.containsKey("first_node") ? Fields.text(run, "first_node") : node(run), run);
            }
        }
        return byFirstNode.values();
    }

    /** The duration of the execution, up to now if it still runs. */
    static String took(Map<String, Object> execution, Instant now) {
        Optional<Instant> start = Fields.time(execution, "started_at");
        Instant end = Fields.time(execution, "finished_at").orElse(now);
        return start.filter(from -> !Fields.text(execution, "state").equals("waiting"))
                .map(from -> Duration.between(from, end))
                .map(time -> When.took(time.isNegative() ? Duration.ZERO : time))
                .orElse("-");
    }
}
