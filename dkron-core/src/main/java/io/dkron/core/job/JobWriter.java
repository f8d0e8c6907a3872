package io.dkron.core.job;

import static io.dkron.core.job.ComputedField.DEPENDENT_JOBS;
import static io.dkron.core.job.ComputedField.ERROR_COUNT;
import static io.dkron.core.job.ComputedField.ID;
import static io.dkron.core.job.ComputedField.LAST_ERROR;
import static io.dkron.core.job.ComputedField.LAST_SUCCESS;
import static io.dkron.core.job.ComputedField.MISSED_COUNT;
import static io.dkron.core.job.ComputedField.NEXT;
import static io.dkron.core.job.ComputedField.RECENT;
import static io.dkron.core.job.ComputedField.SKIPPED_COUNT;
import static io.dkron.core.job.ComputedField.STATUS;
import static io.dkron.core.job.ComputedField.SUCCESS_COUNT;

import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes the fields of a job in the order of a profile. The order and the use of null are Dkron's. Stateless. */
final class JobWriter {
    /** All fields, in the order of dialect v4. */
    static final List<JobProperty> V4 = v4();

    private static final List<JobProperty> V1 = V4.stream()
            .filter(field -> !List.of(ID, MISSED_COUNT, SKIPPED_COUNT, RECENT).contains(field))
            .toList();

    // A stored job begins with the fields of Dkron 1.x, so that both versions can read each other's data.
    private static final List<JobProperty> STORE = Stream.concat(
                    V1.stream().filter(field -> field != DEPENDENT_JOBS && isOfDkron1(field)),
                    V1.stream().filter(field -> !isOfDkron1(field)))
            .toList();

    private JobWriter() {}

    private static List<JobProperty> v4() {
        List<JobProperty> fields = new ArrayList<>(JobFields.all());
        fields.add(0, ID);
        fields.addAll(
                fields.indexOf(JobFields.DISABLED), List.of(SUCCESS_COUNT, ERROR_COUNT, LAST_SUCCESS, LAST_ERROR));
        fields.add(fields.indexOf(JobFields.PARENT_JOB), DEPENDENT_JOBS);
        fields.addAll(fields.indexOf(JobFields.EPHEMERAL), List.of(STATUS, NEXT));
        fields.addAll(List.of(MISSED_COUNT, SKIPPED_COUNT, RECENT));
        return List.copyOf(fields);
    }

    private static boolean isOfDkron1(JobProperty inV1) {
        return !(inV1 instanceof JobField<?> field) || field.presence() == JobField.Presence.ALWAYS;
    }

    /** Writes the fields into an object that the caller starts and ends. */
    static void writeFields(JsonOut json, Job job, List<JobName> dependents, Profile profile) {
        List<JobProperty> fields = switch (profile) {
            case V4 -> V4;
            case V1 -> V1;
            case STORE -> STORE;
        };
        for (int i = 0; i < fields.size(); i++) {
            JobProperty property = fields.get(i);
            if (property instanceof JobField<?> field) {
                field.write(json, job.definition(), profile);
            } else {
                computed(json, (ComputedField) property, job, dependents, profile);
            }
        }
    }

    private static JsonOut computed(
            JsonOut json, ComputedField field, Job job, List<JobName> dependents, Profile profile) {
        String name = field.jsonName();
        JobState state = job.state();
        return switch (field) {
            case ID -> json.text(name, job.name().value());
            case SUCCESS_COUNT -> json.number(name, state.successCount());
            case ERROR_COUNT -> json.number(name, state.errorCount());
            case LAST_SUCCESS -> last(json, name, state.lastSuccess(), profile);
            case LAST_ERROR -> last(json, name, state.lastError(), profile);
            case DEPENDENT_JOBS -> json.textsOrNull(name, dependents);
            case STATUS -> json.text(name, (profile == Profile.STORE ? state.status() : JobHealth.status(job)).text());
            case NEXT -> json.timeOrZero(name, state.next());
            case MISSED_COUNT -> json.number(name, state.missedCount());
            case SKIPPED_COUNT -> json.number(name, state.skippedCount());
            case RECENT -> recent(json.name(name), job);
        };
    }

    private static JsonOut last(JsonOut json, String name, Optional<Instant> time, Profile profile) {
        return profile == Profile.V4 ? json.timeOrNull(name, time) : json.timeOrZero(name, time);
    }

    private static JsonOut recent(JsonOut json, Job job) {
        JobState s = job.state();
        json.startArray();
        for (int i = 0; i < s.recent().size(); i++) {
            RecentGroup group = s.recent().get(i);
            group.write(json.startObject());
            // Not a field of the job: older commands take any that they do not know for a part of the definition.
            long missed = JobHealth.missedAfter(job, i);
            if (missed > 0) {
                json.number("missed_after", missed);
            }
            json.endObject();
        }
        return json.endArray();
    }
}
