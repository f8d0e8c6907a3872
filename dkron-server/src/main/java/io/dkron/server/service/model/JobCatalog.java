package io.dkron.server.service.model;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.store.ParsedJob;
import io.dkron.server.service.memory.JsonRoom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * All jobs in memory, ordered by name, as the newest commits left them. One thread changes it, many read it. A reader
 * never sees half of a job, but may see one job of a commit before another.
 */
public final class JobCatalog {
    private final ConcurrentSkipListMap<JobName, CatalogJob> jobs = new ConcurrentSkipListMap<>();

    /** The same jobs, for look-ups, which are slow in the ordered map. */
    private final Map<JobName, CatalogJob> index = new ConcurrentHashMap<>();
    /** Dependents by parent, in the order in which they were added; used by the changing thread only. */
    private final Map<JobName, Set<JobName>> children = new HashMap<>();

    private final JsonRoom room;

    private volatile int size;
    private volatile long footprint; // set by the changing thread only

    JobCatalog() {
        this(JsonRoom.ofHeap());
    }

    JobCatalog(JsonRoom room) {
        this.room = room;
    }

    /** The job of that name. A map look-up. */
    public Optional<CatalogJob> find(JobName name) {
        return Optional.ofNullable(index.get(name));
    }

    /** All jobs by name; a live view. */
    public Collection<CatalogJob> all() {
        return jobs.values();
    }

    /** All jobs in any order, which is faster; a live view. */
    public Collection<CatalogJob> unordered() {
        return index.values();
    }

    public int size() {
        return size;
    }

    /** How many bytes of memory all jobs take together, see {@link io.dkron.core.job.Footprint}. */
    public long footprint() {
        return footprint;
    }

    /** The jobs that match the query. */
    public JobPage list(JobQuery query) {
        if (query.isPlain() && query.end() < size) { // a page costs nothing for the jobs behind it
            return new JobPage(
                    size,
                    jobs.values().stream()
                            .limit(query.end())
                            .skip(query.start())
                            .toList());
        }
        if (query.isPlain()) {
            return page(new ArrayList<>(jobs.values()), query);
        }
        List<CatalogJob> found = new ArrayList<>();
        for (CatalogJob job : jobs.values()) {
            if (query.matches(job.job())) {
                found.add(job);
            }
        }
        // By name already, and sorting is stable: that breaks ties.
        query.order().ifPresent(order -> found.sort(Comparator.comparing(CatalogJob::job, order)));
        return page(found, query);
    }

    /** Replaces everything. Unchanged jobs keep their entries. */
    void reset(List<ParsedJob> all) {
        children.clear();
        for (ParsedJob read : all) {
            read.job()
                    .definition()
                    .parents()
                    .forEach(parent -> attach(parent, read.job().name()));
        }
        for (ParsedJob read : all) {
            if (!isCurrent(read)) {
                store(read);
            }
        }
        if (index.size() > all.size()) {
            retain(all.stream().map(read -> read.job().name()).collect(Collectors.toSet()));
        }
        size = index.size();
    }

    private boolean isCurrent(ParsedJob read) {
        CatalogJob known = index.get(read.job().name());
        return known != null
                && known.job() == read.job()
                && known.parsed().source().equals(read.source())
                && known.dependents().equals(dependents(read.job().name()));
    }

    private void retain(Set<JobName> names) {
        jobs.values().removeIf(known -> {
            boolean gone = !names.contains(known.job().name());
            if (gone) {
                index.remove(known.job().name());
                footprint -= known.footprint();
                known.replaced();
            }
            return gone;
        });
    }

    /** Takes a new or changed job. */
    void put(ParsedJob read) {
        Job job = read.job();
        CatalogJob before = index.get(job.name());
        List<JobName> old =
                before == null ? List.of() : before.job().definition().parents();
        List<JobName> parents = job.definition().parents();
        if (!old.equals(parents)) {
            old.stream().filter(p -> !parents.contains(p)).forEach(p -> detach(p, job.name()));
            parents.forEach(p -> attach(p, job.name()));
        }
        store(read);
        if (!old.equals(parents)) {
            old.forEach(this::refresh);
            parents.forEach(this::refresh);
        }
        size = before == null ? size + 1 : size;
    }

    /** Removes a job. */
    void remove(JobName name) {
        CatalogJob before = jobs.remove(name);
        index.remove(name);
        if (before != null) {
            footprint -= before.footprint();
            before.replaced();
            size--;
            before.job().definition().parents().forEach(parent -> {
                detach(parent, name);
                refresh(parent);
            });
        }
    }

    /**
     * Uses these objects in place of equal ones, so that the catalog and this node's engine share them. For any thread.
     */
    void share(Collection<Job> equal) {
        for (Job job : equal) {
            find(job.name()).ifPresent(known -> known.share(job));
        }
    }

    private void store(ParsedJob read) {
        Job job = read.job();
        CatalogJob stored = new CatalogJob(read, dependents(job.name()), room);
        index.put(job.name(), stored);
        CatalogJob before = jobs.put(job.name(), stored);
        footprint += stored.footprint();
        if (before != null) {
            footprint -= before.footprint();
            before.replaced();
        }
    }

    private List<JobName> dependents(JobName parent) {
        return List.copyOf(children.getOrDefault(parent, Set.of()));
    }

    private void refresh(JobName name) {
        find(name).ifPresent(known -> store(known.parsed()));
    }

    private void attach(JobName parent, JobName child) {
        children.computeIfAbsent(parent, p -> new LinkedHashSet<>()).add(child);
    }

    private void detach(JobName parent, JobName child) {
        Set<JobName> all = children.get(parent);
        if (all != null && all.remove(child) && all.isEmpty()) {
            children.remove(parent);
        }
    }

    private static JobPage page(List<CatalogJob> found, JobQuery query) {
        int start = Math.min(query.start(), found.size());
        int end = Math.max(start, Math.min(query.end(), found.size()));
        return new JobPage(found.size(), found.subList(start, end));
    }
}
