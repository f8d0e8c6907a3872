package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts jobs from and to JSON, for the API and for the store. Stateless, safe from any thread.
 *
 * <p>Jobs from clients are checked completely: one exception reports all wrong fields, in the order of the fields.
 */
public final class JobJson {
    /** The check of a backup stops after so many errors. */
    public static final int MOST_FAULTS = 1_000;

    private static final Set<String> COMPUTED =
            Stream.of(ComputedField.values()).map(ComputedField::jsonName).collect(Collectors.toUnmodifiableSet());

    private JobJson() {}

    /** Names of the fields that a client can set, in the order of the API's documentation. */
    public static List<String> definedFields() {
        return JobFields.names();
    }

    /** Names of the fields that the server computes; ignored if a client sends them. */
    public static Set<String> computedFields() {
        return COMPUTED;
    }

    /** All fields of a job, in the order in which dialect v4 returns them. */
    public static List<JobProperty> properties() {
        return JobWriter.V4;
    }

    /**
     * A job from a client.
     *
     * @param warnings likely mistakes that are accepted with a warning
     * @param counters the counters to restore; empty unless this is a restore
     */
    public record Parsed(JobDefinition definition, List<JobWarning> warnings, Optional<Counters> counters) {
        public Parsed {
            Objects.requireNonNull(definition, "definition");
            Objects.requireNonNull(counters, "counters");
            warnings = List.copyOf(warnings);
        }
    }

    /** The computed fields that a restore takes from a backup. */
    public record Counters(
            long successCount,
            long errorCount,
            Optional<Instant> lastSuccess,
            Optional<Instant> lastError,
            JobStatus status) {}

    /**
     * How to read a job.
     *
     * @param dialect {@link Profile#V4} or {@link Profile#V1}: determines the rules for names and for schedules of five
     *     fields
     * @param restore whether to read the counters
     * @param pathName the job's name if the body contains none
     * @param stored whether a job of this name exists; such names are always valid, since older versions had other
     *     rules
     */
    public record Reading(Profile dialect, boolean restore, Optional<String> pathName, Predicate<String> stored) {
        public static Reading of(Profile dialect, Predicate<String> stored) {
            return new Reading(dialect, false, Optional.empty(), stored);
        }

        public Reading named(String name) {
            return new Reading(dialect, restore, Optional.of(name), stored);
        }

        public Reading restoring() {
            return new Reading(dialect, true, pathName, stored);
        }
    }

    /**
     * Reads one job from a client.
     *
     * @throws MalformedInputException if the body is not a JSON object or a field has a wrong type; also reports fields
     *     that break a rule
     * @throws InvalidInputException if fields only break rules
     */
    public static Parsed parse(byte[] body, Reading reading) {
        return new JobReader(Json.object(Json.readSent(body)), "", reading).read();
    }

    /**
     * Applies a JSON merge patch (RFC 7396) to a job.
     *
     * @throws InvalidInputException as {@link #parse}
     */
    public static Parsed merge(Job current, byte[] patch, Reading reading) {
        byte[] before = write(current, List.of(), Profile.V4);
        Map<String, Object> changes = withExactNames(Json.object(Json.readSent(patch)));
        Parsed parsed = new JobReader(
                        merged(Json.readObject(before), changes),
                        "",
                        reading.named(current.name().value()))
                .read(JobRules.unclear(current.definition()));
        ImpliedValues.checkPatch(current.definition(), parsed.definition(), changes.keySet());
        return parsed;
    }

    /**
     * Reads a backup, which is an array of jobs, one job at a time. The exception reports the wrong fields of all jobs,
     * such as {@code jobs[3].schedule}. The check stops after {@value #MOST_FAULTS} errors.
     *
     * @param read called for each job after it was read, whether it is valid or not
     * @param each receives the jobs in their order, up to the first invalid one
     * @throws InvalidInputException as {@link #parse}; the jobs that {@code each} received must then be discarded
     */
    public static void readBackup(InputStream body, Reading reading, Runnable read, Consumer<Parsed> each) {
        List<Problem> problems = new ArrayList<>();
        boolean[] malformed = new boolean[1];
        Json.readArray(body, (index, element) -> {
            read.run();
            String at = "jobs[" + index + "]";
            if (problems.size() >= MOST_FAULTS) {
                problems.add(new Problem(at, "and the jobs after it were not checked: there are too many errors"));
                throw refused(problems, malformed[0]);
            }
            if (!(element instanceof Map)) {
                problems.add(new Problem(at, "must be an object, not " + Json.kind(element)));
                malformed[0] = true;
                return;
            }
            Optional<Parsed> parsed = Optional.empty();
            try {
                parsed = Optional.of(new JobReader(Json.object(element), at + ".", reading.restoring()).read());
            } catch (InvalidInputException e) { // the final exception reports the problems of all jobs
                problems.addAll(e.problems());
                malformed[0] |= e instanceof MalformedInputException;
            }
            if (problems.isEmpty()) {
                parsed.ifPresent(each);
            }
        });
        if (!problems.isEmpty()) {
            throw refused(problems, malformed[0]);
        }
    }

    private static InvalidInputException refused(List<Problem> problems, boolean malformed) {
        return malformed ? new MalformedInputException(problems) : new InvalidInputException(problems);
    }

    /** The job as JSON; {@code dependents} are the jobs that follow it, in the order in which they were added. */
    public static byte[] write(Job job, List<JobName> dependents, Profile profile) {
        return Json.render(json -> write(json, job, dependents, profile));
    }

    /** As {@link #write}, at the end of {@code out}, which is neither flushed nor closed. */
    public static void append(OutputStream out, Job job, List<JobName> dependents, Profile profile) {
        try (JsonOut json = Json.writer(out)) {
            write(json, job, dependents, profile);
        }
    }

    /** As {@link #write}, as the next value of {@code json}. */
    public static void write(JsonOut json, Job job, List<JobName> dependents, Profile profile) {
        if (profile == Profile.STORE) {
            JobRecord.write(json, job, false);
        } else {
            JobWriter.writeFields(json.startObject(), job, dependents, profile);
            json.endObject();
        }
    }

    /** The stored form. */
    public static byte[] store(Job job) {
        return write(job, List.of(), Profile.STORE);
    }

    /** A shorter stored form, for a job with a long history. */
    public static byte[] storePacked(Job job) {
        return Json.render(json -> JobRecord.write(json, job, true));
    }

    /**
     * Reads the stored form, ours or that of Dkron 1.x. The latter lacks some fields, which get their defaults, and its
     * {@code next} is ignored.
     *
     * @throws InvalidInputException if the bytes are not a job
     */
    public static Job read(byte[] stored) {
        return JobRecord.read(stored);
    }

    /** Renames fields and their fixed keys that differ only in case. If both spellings exist, the exact one wins. */
    private static Map<String, Object> withExactNames(Map<String, Object> patch) {
        Map<String, Object> renamed = withExactNames(patch, JobFields.names());
        for (JobField<?> field : JobFields.all()) {
            if (renamed.get(field.jsonName()) instanceof Map<?, ?> inner) {
                renamed.put(
                        field.jsonName(),
                        withExactNames(Json.object(inner), field.schema().keyNames()));
            }
        }
        return renamed;
    }

    private static Map<String, Object> withExactNames(Map<String, Object> object, List<String> known) {
        Map<String, Object> renamed = new LinkedHashMap<>();
        object.forEach((name, value) -> {
            String lower = name.toLowerCase(Locale.ROOT);
            renamed.put(known.contains(lower) && !object.containsKey(lower) ? lower : name, value);
        });
        return renamed;
    }

    private static Map<String, Object> merged(Map<String, Object> target, Map<String, Object> patch) {
        Map<String, Object> result = new LinkedHashMap<>(target);
        patch.forEach((name, value) -> {
            if (value == Json.NULL) {
                result.remove(name);
            } else if (value instanceof Map) {
                Object inner = result.get(name);
                result.put(name, merged(inner instanceof Map ? Json.object(inner) : Map.of(), Json.object(value)));
            } else {
                result.put(name, value);
            }
        });
        return result;
    }
}
