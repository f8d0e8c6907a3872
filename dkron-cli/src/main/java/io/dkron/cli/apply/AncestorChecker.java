package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Applies the rules that depend on the jobs above a job, as the plan leaves them. The server knows only the stored ones. */
final class AncestorChecker {
    private static final Set<String> GRAPH_FIELDS = Set.of("name", "parent_job", "needs", "join_period", "timezone");
    private static final ScheduleTimetables TIMETABLES =
            new ScheduleTimetables(ZoneOffset.UTC); // each root gets a zone

    private final ApiClient api;
    private final Map<String, Checked> files = new HashMap<>();
    private final Map<JobName, Optional<Job>> jobs = new HashMap<>();

    AncestorChecker(ApiClient api, List<Change> plan) {
        this.api = api;
        plan.forEach(change -> change.wanted().ifPresent(job -> files.put(change.name(), job)));
    }

    List<Problem> problems(Change save) {
        Checked wanted = save.wanted().orElseThrow();
        Map<String, Object> fields = wanted.definition().brief();
        if (!FollowerFields.areIn(fields)) {
            return List.of();
        }
        JobDefinition job = find(new JobName(save.name())).orElseThrow().definition();
        if (hasHiddenAncestor(job)) {
            return FollowerFields.inherits(fields)
                            && !save.storedParents().containsAll(wanted.source().parents())
                    ? List.of(new Problem("params", "inherit needs the role read for all jobs above this one"))
                    : List.of();
        }
        PipelineGraph graph =
                new PipelineGraph(this::find, each -> TIMETABLES.of(each.definition(), Instant.EPOCH, Map.of()));
        return job.isSet(JobFields.JOIN_PERIOD)
                        && job.timezone().isEmpty()
                        && graph.sharedZone(job.parents()).isEmpty()
                ? List.of(new Problem(
                        "timezone", "is required for join_period, since the parents are in different time zones"))
                : List.of();
    }

    private boolean hasHiddenAncestor(JobDefinition job) {
        return Lineage.reachable(
                        job.parents(),
                        name -> find(name)
                                .map(above -> above.definition().parents())
                                .orElse(List.of()))
                .stream()
                .anyMatch(name -> find(name).isEmpty());
    }

    private Optional<Job> find(JobName name) {
        return jobs.computeIfAbsent(name, any -> read(name.value()));
    }

    private Optional<Job> read(String name) {
        Checked inFile = files.get(name);
        if (inFile != null) {
            return Optional.of(graphNode(inFile.definition().brief(), inFile::zone));
        }
        return api.find(Call.get(Call.job(name, ""))).map(answer -> graphNode(answer.object(), () -> storedZone(name)));
    }

    private String storedZone(String name) {
        return Fields.text(
                api.ask(Call.get(Call.job(name, "/schedule?count=1"))).object(), "timezone");
    }

    private static Job graphNode(Map<String, Object> job, Supplier<String> zone) {
        Map<String, Object> fields = new HashMap<>(job);
        fields.keySet().retainAll(GRAPH_FIELDS);
        if (JobParents.names(job).isEmpty()) {
            fields.put("timezone", zone.get());
        }
        return JobJson.read(Json.write(fields));
    }
}
