package io.dkron.cli.upgrade;

import io.dkron.cli.client.Fields;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which advice applies to the objects that the API of 1.0.0 returns, and collects their names. Does no I/O. */
final class UpgradeFindings {
    static final String CHECKED_VERSION = "1.0.0";

    private static final Set<String> REQUESTS = Set.of("http", "grpc", "kafka", "nats", "rabbitmq", "gcppubsub");
    private static final Set<String> CONTAINERS = Set.of("docker", "kubernetes");

    private final Map<UpgradeAdvice, SortedSet<String>> names = new EnumMap<>(UpgradeAdvice.class);

    Map<UpgradeAdvice, SortedSet<String>> all() {
        return Collections.unmodifiableMap(names);
    }

    void add(UpgradeAdvice advice, String name, boolean applies) {
        if (applies) {
            names.computeIfAbsent(advice, _ -> new TreeSet<>()).add(name);
        }
    }

    /** A single server makes a key for itself, and nodes on loopback need one only with a login. */
    void checkMembers(List<Map<String, Object>> all, boolean hasKey, boolean hasLogin) {
        List<Map<String, Object>> members = all.stream()
                .filter(member -> !Fields.text(member, "statusText").equals("left"))
                .toList();
        for (Map<String, Object> member : members) {
            String name = Fields.text(member, "Name");
            boolean isLocal = Fields.text(member, "Addr").matches("127\\..*|::1|0:0:0:0:0:0:0:1");
            add(UpgradeAdvice.NO_CLUSTER_KEY, name, !hasKey && members.size() > 1 && (hasLogin || !isLocal));
            add(
                    UpgradeAdvice.OLDER_NODE,
                    name,
                    Fields.text(Fields.object(member, "Tags"), "dkron_version").equals("1.0.0-SNAPSHOT"));
        }
    }

    void checkAccount(String name, Map<String, Object> account) {
        boolean hasNodeLimit = !Fields.object(account, "nodes").isEmpty();
        List<Grant> edits = Fields.strings(account, "grants").stream()
                .flatMap(text -> Grant.parse(text).stream())
                .filter(grant -> grant.role().covers(Role.EDIT))
                .toList();
        add(
                UpgradeAdvice.LIMITED_EDITOR,
                name,
                !edits.isEmpty() && (hasNodeLimit || edits.stream().noneMatch(Grant::unrestricted)));
    }

    void checkJobs(List<Map<String, Object>> jobs) {
        Set<String> pipelines = jobs.stream()
                .map(job -> Fields.text(Fields.object(job, "metadata"), PipelineHead.KEY))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
        pipelines.forEach(name -> add(UpgradeAdvice.PIPELINE, name, true));
        for (Map<String, Object> job : jobs) {
            String name = Fields.text(job, "name");
            add(UpgradeAdvice.PIPELINE_NAME, name, pipelines.contains(name));
            add(UpgradeAdvice.VERSION_TAG, name, selectsByVersion(Fields.object(job, "tags")));
            add(UpgradeAdvice.OVERLAP, name, !Fields.text(job, "overlap").isEmpty());
            add(
                    UpgradeAdvice.JOIN_BY_PERIOD,
                    name,
                    !Fields.text(job, "join_period").isEmpty());
            Map<String, Object> hook = Fields.object(job, "hook");
            add(
                    UpgradeAdvice.REPEATED_DELIVERY,
                    name,
                    Fields.text(hook, "verify").equals("token")
                            && Fields.text(hook, "dedupe").isEmpty());
            checkTimes(name, job);
        }
    }

    private static boolean selectsByVersion(Map<String, Object> tags) {
        return Stream.of("version", "dkron_version")
                .anyMatch(key -> Fields.text(tags, key).startsWith(CHECKED_VERSION));
    }

    private void checkTimes(String name, Map<String, Object> job) {
        if (duration(job, "timeout").isPresent()) {
            String executor = Fields.text(job, "executor");
            Map<String, Object> config = Fields.object(job, "executor_config");
            add(
                    UpgradeAdvice.REQUEST_TIMEOUT,
                    name,
                    REQUESTS.contains(executor)
                            && Fields.text(config, "timeout").isEmpty());
            add(
                    UpgradeAdvice.START_TIMEOUT,
                    name,
                    CONTAINERS.contains(executor)
                            && Fields.text(config, "start_timeout").isEmpty());
        }
        Duration first = duration(job, "retry_delay").orElse(Duration.ZERO);
        add(
                UpgradeAdvice.RETRY_DELAY,
                name,
                first.compareTo(duration(job, "retry_max_delay").orElse(first)) > 0);
    }

    private static Optional<Duration> duration(Map<String, Object> job, String field) {
        return GoDuration.parse(Fields.text(job, field)).filter(Duration::isPositive);
    }

    void checkExecutions(Map<String, Object> job, List<Map<String, Object>> executions) {
        String name = Fields.text(job, "name");
        boolean hasFollowers = !Fields.list(job, "dependent_jobs").isEmpty();
        Map<String, Map<String, String>> resultsByGroup = new HashMap<>();
        for (Map<String, Object> execution : executions) {
            if (!Fields.flag(execution, "success")) {
                continue;
            }
            Map<String, String> result = Fields.texts(execution, "result");
            boolean wasCut =
                    Fields.strings(execution, "processor_errors").stream().anyMatch(line -> line.startsWith("result:"));
            add(
                    UpgradeAdvice.INVALID_RESULT,
                    name,
                    wasCut || result.values().stream().anyMatch(value -> value.contains("***")));
            if (hasFollowers && !result.isEmpty()) {
                Map<String, String> first =
                        resultsByGroup.computeIfAbsent(Fields.number(execution, "group"), _ -> result);
                add(UpgradeAdvice.DIFFERING_RESULTS, name, !first.equals(result));
            }
        }
    }

    /** @param page a page of the job's successful tasks */
    void checkTasks(String job, Map<String, Object> page) {
        add(
                UpgradeAdvice.FAILED_TASKS,
                job,
                !Fields.number(Fields.object(page, "counts"), "failed").equals("0"));
        List<Map<String, Object>> tasks = Fields.objects(Fields.list(page, "tasks"));
        add(UpgradeAdvice.INVALID_RESULT, job, tasks.stream().anyMatch(task -> Fields.flag(task, "result_omitted")));
    }
}
