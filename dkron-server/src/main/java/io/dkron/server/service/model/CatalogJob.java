package io.dkron.server.service.model;

import io.dkron.core.job.Footprint;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Profile;
import io.dkron.core.store.Fingerprint;
import io.dkron.core.store.ParsedJob;
import io.dkron.server.service.memory.JsonRoom;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A job in the catalog, with its dependents. Its content never changes. Its JSON is written on request; the first one
 * is kept, in its dialect, if there is room. Safe for many threads.
 */
public final class CatalogJob {
    private final List<JobName> dependents;
    private final JsonRoom room;
    private volatile Job job;
    private volatile Optional<Kept> kept = Optional.empty();
    private final Fingerprint source;
    private final long footprint;
    private boolean replaced;

    private record Kept(Profile profile, byte[] json) {}

    CatalogJob(ParsedJob read, List<JobName> dependents, JsonRoom room) {
        this.job = read.job();
        this.source = read.source();
        this.dependents = List.copyOf(dependents);
        this.room = room;
        this.footprint = Footprint.of(job.definition());
    }

    public Job job() {
        return job;
    }

    ParsedJob parsed() {
        return new ParsedJob(job, source);
    }

    /** How many bytes of memory the job takes. */
    public long footprint() {
        return footprint;
    }

    /** Its dependents, in the order in which they were added. */
    public List<JobName> dependents() {
        return dependents;
    }

    /** The job as compact JSON in this dialect. The caller must not change the array. */
    public byte[] json(Profile profile) {
        Optional<Kept> known = kept;
        if (known.isPresent() && known.get().profile() == profile) {
            return known.get().json();
        }
        byte[] json = JobJson.write(job, dependents, profile);
        keep(new Kept(profile, json));
        return json;
    }

    /** As {@link #json(Profile)}, without the dependents that are not visible. */
    public byte[] json(Profile profile, Predicate<JobName> visible) {
        List<JobName> shown = dependents.stream().filter(visible).toList();
        return shown.size() == dependents.size() ? json(profile) : JobJson.write(job, shown, profile);
    }

    private synchronized void keep(Kept made) {
        if (!replaced && kept.isEmpty() && room.take(made.json().length)) {
            kept = Optional.of(made);
        }
    }

    /** Another object has replaced this one in the catalog: frees the room of its JSON. */
    synchronized void replaced() {
        replaced = true;
        kept.ifPresent(known -> room.give(known.json().length));
        kept = Optional.empty();
    }

    /** Uses this object in place of its own if both are equal, so that memory holds only one of them. */
    void share(Job other) {
        if (job != other && job.equals(other)) {
            job = other;
        }
    }

    @Override
    public String toString() {
        return "CatalogJob[" + job.name() + "]";
    }
}
