package io.dkron.cli.apply;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobParents;
import io.dkron.cli.file.JobSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares the jobs in files with those on the server, and plans the changes. Changes nothing itself. For one use. */
public final class Planner {
    private final ApiClient api;
    private final Map<String, Optional<Stored>> read = new HashMap<>();

    /** A job on the server. */
    private record Stored(Definition definition, Optional<String> etag, List<String> parents, List<String> dependents) {
        static Stored of(Answer answer) {
            Map<String, Object> job = answer.object();
            return new Stored(
                    Definition.of(job),
                    answer.header("ETag"),
                    JobParents.names(job),
                    Fields.strings(job, "dependent_jobs"));
        }
    }

    public Planner(ApiClient api) {
        this.api = api;
    }

    /**
     * The changes in the order in which to make them: first saves, parents before their dependents; then deletions,
     * dependents before their parents.
     *
     * @param jobs the jobs in the files
     * @param pruned delete jobs with these labels that are in none of the files; empty to delete none
     * @throws JobFileException if the parents form a cycle, or if a job's parent would be deleted
     */
    public List<Change> plan(List<Checked> jobs, Map<String, String> pruned) {
        List<Checked> ordered =
                new JobOrder(jobs, name -> stored(name).map(Stored::parents).orElse(List.of())).ordered();
        List<Change> changes = new ArrayList<>();
        for (Checked job : ordered) {
            Optional<Stored> now = stored(job.source().name());
            changes.add(Change.save(job, now.map(Stored::definition), now.flatMap(Stored::etag)));
        }
        if (!pruned.isEmpty()) {
            changes.addAll(deletions(jobs, pruned));
        }
        return changes;
    }

    private Optional<Stored> stored(String name) {
        return read.computeIfAbsent(
                name, n -> api.find(Call.get(Call.job(n, ""))).map(Stored::of));
    }

    private List<Change> deletions(List<Checked> jobs, Map<String, String> pruned) {
        Map<String, Checked> files = new LinkedHashMap<>();
        jobs.forEach(job -> files.put(job.source().name(), job));
        String filter = pruned.entrySet().stream()
                .map(label -> Call.encoded("metadata[" + label.getKey() + "]") + "=" + Call.encoded(label.getValue()))
                .collect(Collectors.joining("&"));
        Set<String> going = new HashSet<>();
        api.each(Call.get("/v1/jobs?" + filter), job -> {
            // Check the labels again: if the server ignored the filter, we would delete all jobs.
            boolean labelled = Fields.texts(job, "metadata").entrySet().containsAll(pruned.entrySet());
            String name = Fields.text(job, "name");
            if (labelled && !files.containsKey(name)) {
                going.add(name);
            }
        });
        refuseOrphans(going, files);
        List<Change> deletions = new ArrayList<>();
        Set<String> placed = new HashSet<>();
        going.stream().sorted().forEach(name -> delete(name, going, placed, deletions));
        return deletions;
    }

    private void refuseOrphans(Set<String> going, Map<String, Checked> files) {
        List<Fault> faults = new ArrayList<>();
        for (Checked job : files.values()) {
            JobSource source = job.source();
            source.parents().stream()
                    .filter(going::contains)
                    .forEach(parent -> faults.add(source.parentFault(
                            parent,
                            parent + " would be deleted by --prune; add it to the files, or choose another parent")));
        }
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
        for (String name : going.stream().sorted().toList()) {
            for (String dependent : dependents(name)) {
                if (!going.contains(dependent) && !files.containsKey(dependent)) {
                    throw new IllegalStateException("--prune would delete " + name + ", the parent of " + dependent
                            + ", which has no such label and is in none of the files; change or delete " + dependent
                            + " first");
                }
            }
        }
    }

    /** Plans to delete the dependents of a job, then the job. */
    private void delete(String name, Set<String> going, Set<String> placed, List<Change> deletions) {
        if (!placed.add(name)) {
            return;
        }
        for (String dependent : dependents(name)) {
            if (going.contains(dependent)) {
                delete(dependent, going, placed, deletions);
            }
        }
        stored(name).ifPresent(now -> deletions.add(Change.delete(name, now.definition(), now.etag())));
    }

    private List<String> dependents(String name) {
        return stored(name).map(Stored::dependents).orElse(List.of());
    }
}
