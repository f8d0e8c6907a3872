package io.dkron.core.worker;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.Digests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the declarations of an application, and refuses all that would reach beyond it. For one use. */
final class DeploymentReader {
    /** Listed by name, so that a new field of jobs is not declarable by accident. */
    static final Set<String> DECLARABLE = Set.of("""
            name displayname description links owner
            schedule timezone starts_at expires_at jitter disabled exclude only on_excluded every_weeks
            concurrency overlap overlap_scope queue_limit queue_timeout misfire misfire_limit misfire_grace lost_after
            timeout retries retry_delay retry_max_delay retry_backoff retry_jitter retry_on on_lost suspend_after notify_on
            expect params join join_period join_newest round_starts_with parent_job needs when allow_failure chain_timeout
            pools keep tasks
            for_each workspace on_failure after_previous
            """.split("\\s+"));

    private static final int DIGEST_BYTES = 16;

    private final String app;
    private final Problems problems;
    private final SortedMap<String, Object> byMethod = new TreeMap<>();
    private final Map<JobName, JobDefinition> jobs = new LinkedHashMap<>();
    private final Map<JobName, String> paths = new HashMap<>();

    DeploymentReader(String app, Problems problems) {
        this.app = app;
        this.problems = problems;
    }

    Deployment read(String version, List<Object> declarations) {
        for (int i = 0; i < declarations.size(); i++) {
            String path = "jobs[" + i + "]";
            if (declarations.get(i) instanceof Map) {
                declaration(Json.object(declarations.get(i)), path + ".");
            } else {
                problems.add(path, "must be an object, not " + Json.kind(declarations.get(i)));
            }
        }
        byte[] canonical = Json.write(List.of(version, byMethod));
        return new Deployment(digest(canonical), version, parentsFirst(), byMethod.keySet(), canonical.length);
    }

    private void declaration(Map<String, Object> sent, String path) {
        String method = sent.get("name") instanceof String name ? name : "";
        Problems own = new Problems();
        WorkerTarget.checkMethod(method, path + "name", own);
        own.unless(byMethod.put(method, sorted(sent)) == null, path + "name", "is declared twice");
        if (!own.isEmpty()) {
            problems.addAll(own.list());
            return;
        }
        WorkerTarget target = new WorkerTarget(app, method);
        paths.put(target.declaredJob(), path);
        Map<String, Object> stated = new LinkedHashMap<>(sent);
        Object pipeline = stated.remove("pipeline");
        Map<String, Object> fields = declarable(stated, path);
        if (pipeline != null && pipeline != Json.NULL) {
            joinPipeline(method, pipeline.toString(), fields, path);
        }
        definition(target, fields, path).ifPresent(job -> jobs.put(job.name(), job));
    }

    /** The declaration that has the pipeline's name is its head, with the same default for overlap as in a file. */
    private void joinPipeline(String method, String pipeline, Map<String, Object> fields, String path) {
        fields.put("metadata", Map.of(PipelineHead.KEY, app + "-" + pipeline));
        if (method.equals(pipeline)) {
            fields.put("executor", PipelineHead.EXECUTOR);
            if (Stream.of("tasks", "concurrency", "parent_job", "needs").noneMatch(fields::containsKey)) {
                fields.putIfAbsent("overlap", Overlap.QUEUE.text());
            }
        } else {
            problems.unless(
                    PipelineHead.isStepName(method, pipeline),
                    path + "pipeline",
                    "must be the job's own name, for the head, or what the name of the step begins with, before a -");
        }
    }

    private Map<String, Object> declarable(Map<String, Object> sent, String path) {
        Map<String, Object> fields = new LinkedHashMap<>();
        sent.forEach((name, value) -> {
            if (JobFields.named(name).isEmpty()) {
                problems.add(path + name, "is no field of a job");
            } else if (!DECLARABLE.contains(name)) {
                problems.add(path + name, "cannot be declared in code; set it on the job, where it stays");
            } else if (value != Json.NULL) {
                fields.put(name, value);
            }
        });
        if (fields.get("pools") instanceof Map<?, ?> pools) {
            problems.unless(
                    pools.keySet().stream().map(Object::toString).allMatch(this::isOwnPool),
                    path + "pools",
                    "may name only the pool " + app + " and pools that start with " + app + "-");
        }
        return fields;
    }

    private boolean isOwnPool(String pool) {
        return pool.equals(app) || pool.startsWith(app + "-");
    }

    private Optional<JobDefinition> definition(WorkerTarget target, Map<String, Object> fields, String path) {
        fields.put("name", target.declaredJob().value());
        fields.putIfAbsent("executor", WorkerTarget.EXECUTOR);
        fields.put("executor_config", target.config());
        if (!fields.containsKey("parent_job") && !fields.containsKey("needs")) {
            fields.putIfAbsent("schedule", "@manually");
        }
        try {
            return Optional.of(JobJson.parse(Json.write(fields), JobJson.Reading.of(Profile.V4, name -> false))
                    .definition());
        } catch (InvalidInputException e) {
            e.problems().forEach(problem -> problems.add(path + problem.field(), problem.message()));
            return Optional.empty();
        }
    }

    private List<JobDefinition> parentsFirst() {
        List<JobDefinition> ordered = new ArrayList<>();
        Set<JobName> done = new HashSet<>();
        jobs.values().forEach(job -> visit(job, new HashSet<>(), done, ordered));
        return ordered;
    }

    private void visit(JobDefinition job, Set<JobName> followers, Set<JobName> done, List<JobDefinition> ordered) {
        if (done.contains(job.name())) {
            return;
        }
        followers.add(job.name());
        String field = paths.get(job.name()) + (job.parent().isPresent() ? "parent_job" : "needs");
        for (JobName parent : job.parents()) {
            if (!paths.containsKey(parent)) {
                problems.add(field, "must name a job of these declarations in full, as " + app + "-METHOD");
            } else if (followers.contains(parent)) {
                problems.add(field, "makes a cycle through " + parent);
            } else if (jobs.containsKey(parent)) {
                visit(jobs.get(parent), followers, done, ordered);
            }
        }
        followers.remove(job.name());
        done.add(job.name());
        ordered.add(job);
    }

    private static Object sorted(Object value) {
        if (value instanceof Map<?, ?> map) {
            SortedMap<String, Object> sorted = new TreeMap<>();
            map.forEach((key, inner) -> sorted.put(key.toString(), sorted(inner)));
            return sorted;
        }
        return value instanceof List<?> list
                ? list.stream().map(DeploymentReader::sorted).toList()
                : value;
    }

    private static String digest(byte[] canonical) {
        return Digests.hex(canonical, DIGEST_BYTES);
    }
}
