package io.dkron.cli.apply;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The planned change of one job.
 *
 * @param name of the job
 * @param kind what to do
 * @param wanted the job in the files; empty for a deletion
 * @param stored the job on the server; empty if there is none
 * @param version of the stored job; empty if there is none
 */
public record Change(
        String name, Kind kind, Optional<Checked> wanted, Optional<Definition> stored, Optional<JobVersion> version) {
    private static final String DISABLED = "disabled";

    /** The kinds of change, with the words that are printed. */
    public enum Kind {
        CREATE("created"),
        UPDATE("updated"),
        KEEP("unchanged"),
        DELETE("deleted");

        private final String done;

        Kind(String done) {
            this.done = done;
        }

        /** {@code created}. */
        public String done() {
            return done;
        }
    }

    public Change {
        Objects.requireNonNull(kind, "kind");
    }

    static Change save(Checked wanted, Optional<Definition> stored, Optional<JobVersion> version) {
        Kind kind = stored.map(now -> now.equals(wanted.definition()) ? Kind.KEEP : Kind.UPDATE)
                .orElse(Kind.CREATE);
        return new Change(wanted.source().name(), kind, Optional.of(wanted), stored, version);
    }

    /** Whether it enables a job that is disabled on the server. */
    public boolean enables() {
        return kind == Kind.UPDATE
                && Fields.flag(stored.orElseThrow().brief(), DISABLED)
                && !Fields.flag(wanted.orElseThrow().definition().brief(), DISABLED);
    }

    /** Whether it enables a job only because the file does not mention {@code disabled}. */
    public boolean enablesByOmission() {
        return enables() && !wanted.orElseThrow().source().fields().containsKey(DISABLED);
    }

    /** This change, but one that {@link #enablesByOmission} leaves the job disabled. */
    public Change keepingDisabled() {
        if (!enablesByOmission()) {
            return this;
        }
        Checked job = wanted.orElseThrow();
        Checked disabled = new Checked(
                job.source().with(DISABLED, true),
                job.definition().with(DISABLED, true),
                job.schedule(),
                job.zone(),
                job.warnings());
        return save(disabled, stored, version);
    }

    /** The pipeline whose step it saves or deletes. */
    Optional<String> pipeline() {
        return wanted.isPresent() ? wanted.get().source().pipeline() : stored.flatMap(Definition::pipeline);
    }

    /** The same change, for a job that has this version by now. */
    Change at(Optional<JobVersion> newer) {
        return new Change(name, kind, wanted, stored, newer);
    }

    List<String> storedParents() {
        return stored.map(job -> JobParents.names(job.brief())).orElse(List.of());
    }

    static Change delete(String name, Definition stored, Optional<JobVersion> version) {
        return new Change(name, Kind.DELETE, Optional.empty(), Optional.of(stored), version);
    }
}
