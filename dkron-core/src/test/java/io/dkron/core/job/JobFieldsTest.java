package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.job.ValueSchema.Type;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What holds for every row of the table, tried with the row's example. A new field is covered without a change here. */
class JobFieldsTest {
    private static final JobJson.Reading V4 = JobJson.Reading.of(Profile.V4, name -> false);

    static Stream<JobField<?>> fields() {
        return JobFields.all().stream();
    }

    static Stream<JobField<?>> optionalFields() {
        return fields().filter(field -> field != JobFields.NAME);
    }

    @ParameterizedTest
    @MethodSource("fields")
    void theExampleIsStoredAndReturnedAsItWasSent(JobField<?> field) {
        Job job = withExampleOf(field);
        assertThat(job.definition().isSet(field)).isTrue();
        Job stored = JobJson.read(JobJson.store(job));
        assertThat(stored).isEqualTo(job);
        for (Profile dialect : List.of(Profile.V4, Profile.V1)) {
            assertThat(shown(stored, dialect)).containsEntry(field.jsonName(), field.exampleJson());
        }
    }

    @ParameterizedTest
    @MethodSource("optionalFields")
    void sendingTheDefaultEqualsOmittingTheField(JobField<?> field) {
        // A job needs a schedule or a parent.
        Map<String, Object> omitted = field == JobFields.SCHEDULE
                ? Map.of("name", "a", "parent_job", "b")
                : Map.of("name", "a", "schedule", "@daily");
        Map<String, Object> given = new LinkedHashMap<>(omitted);
        given.put(field.jsonName(), field.defaultJson());
        for (Profile dialect : List.of(Profile.V4, Profile.V1)) {
            JobJson.Reading reading = JobJson.Reading.of(dialect, name -> false);
            assertThat(JobJson.parse(Json.write(given), reading).definition())
                    .isEqualTo(JobJson.parse(Json.write(omitted), reading).definition());
        }
    }

    @Test
    void aNeedIsOnSuccessByDefault() {
        Map<String, Object> given = Map.of("name", "a", "needs", List.of(Map.of("job", "b", "on", "success")));
        Map<String, Object> omitted = Map.of("name", "a", "needs", List.of(Map.of("job", "b")));
        assertThat(JobJson.parse(Json.write(given), V4).definition())
                .isEqualTo(JobJson.parse(Json.write(omitted), V4).definition());
    }

    @ParameterizedTest
    @MethodSource("fields")
    void aPatchOfAnotherFieldKeepsTheValue(JobField<?> field) {
        JobDefinition job = withExampleOf(field).definition();
        JobDefinition patched = JobJson.merge(job(job), Json.write(Map.of("misfire_grace", "30m")), V4)
                .definition();
        assertThat(patched.get(field)).isEqualTo(job.get(field));
    }

    @ParameterizedTest
    @MethodSource("fields")
    void aValueOfAnotherTypeIsRefusedUnderTheNameOfTheField(JobField<?> field) {
        Map<String, Object> body = base();
        body.put(field.jsonName(), field.schema().type() == Type.BOOLEAN ? 1 : true);
        MalformedInputException refusal =
                Assertions.assertThrows(MalformedInputException.class, () -> JobJson.parse(Json.write(body), V4));
        assertThat(refusal.problems()).extracting(Problem::field).containsExactly(field.jsonName());
    }

    @ParameterizedTest
    @MethodSource("fields")
    void listsCanBeSortedByEveryScalarField(JobField<?> field) {
        boolean scalar =
                !List.of(Type.OBJECT, Type.ARRAY).contains(field.schema().type());
        assertThat(field.order().isPresent()).isEqualTo(scalar);
        field.order()
                .ifPresent(order -> assertThat(order.compare(
                                withExampleOf(field),
                                job(JobDefinition.named("a").build())))
                        .isNotZero());
    }

    @ParameterizedTest
    @MethodSource("fields")
    void theMemoryEstimateCountsAllTexts(JobField<?> field) {
        boolean hasTexts = field.schema().type() != Type.BOOLEAN
                && field.schema().choices().isEmpty();
        assertThat(field.footprint(withExampleOf(field).definition()) > 0).isEqualTo(hasTexts);
    }

    @Test
    void aFieldThatTheOriginalLacksIsOmittedUnlessSet() {
        List<JobField<?>> all = JobFields.all();
        for (JobField<?> field : all.subList(all.indexOf(JobFields.EXPECT) + 1, all.size())) {
            assertThat(field.isOmittedByDefault()).as("%s is omitted", field).isTrue();
        }
        assertThat(all.indexOf(JobFields.EXPECT)).as("new rows go at the end").isEqualTo(33);
    }

    @Test
    void noNameIsUsedTwiceInAResponseOrInTheStore() {
        assertThat(JobJson.properties())
                .extracting(JobProperty::jsonName)
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(JobRecord.STATE_FIELDS)
                .allMatch(name -> name.matches("[a-z][a-z0-9_]*"));
    }

    @Test
    void aFieldThatIsSetToItsDefaultEqualsOneThatWasNeverSet() {
        JobDefinition plain = JobDefinition.named("a").build();
        JobDefinition reset = plain.with()
                .lostAfter("1h")
                .build()
                .with()
                .lostAfter("")
                .retry(RetryPolicy.NONE)
                .build();
        assertThat(reset).isEqualTo(plain).hasSameHashCodeAs(plain);
        assertThat(plain.with().name(new JobName("b")).build()).isNotEqualTo(plain);
    }

    @Test
    void aPatchReplacesAFixedKeyWhateverItsCase() {
        Job job = withExampleOf(JobFields.EXPECT);
        byte[] patch = Json.write(Map.of("Expect", Map.of("Longest", "3h")));
        assertThat(JobJson.merge(job, patch, V4).definition().expect().longest())
                .isEqualTo("3h");
    }

    @Test
    void anErrorNamesTheEmptyChoice() {
        Map<String, Object> body = base();
        body.put("overlap", "never");

        assertThatThrownBy(() -> JobJson.parse(Json.write(body), V4))
                .hasMessageContaining("must be empty, skip, queue_one");
    }

    /** A valid job to which each example can be added. */
    private static Map<String, Object> base() {
        return new LinkedHashMap<>(Map.of("name", "a", "schedule", "0 0 3 * * *", "starts_at", "2030-01-01T00:00:00Z"));
    }

    private static Job withExampleOf(JobField<?> field) {
        Map<String, Object> body = base();
        if (field == JobFields.JOIN_PERIOD) {
            body.put("parent_job", "b");
        } else if (field == JobFields.OVERLAP_SCOPE) {
            body.put("overlap", "queue");
        } else if (field == JobFields.WHEN) {
            body.put("parent_job", "b");
            body.put("params", JobFields.PARAMS.exampleJson());
        } else if (field == JobFields.FOR_EACH) {
            body.put("parent_job", "extract");
        } else if (field == JobFields.WORKSPACE || field == JobFields.ON_FAILURE) {
            body.putAll(Map.of(
                    "name",
                    "a-b",
                    "executor",
                    "shell",
                    "tags",
                    Map.of("role", "db:1"),
                    "metadata",
                    Map.of(PipelineHead.KEY, "a"),
                    "needs",
                    List.of(Map.of("job", "a-c", "on", "failure"))));
        } else if (field == JobFields.AFTER_PREVIOUS) {
            body.putAll(Map.of(
                    "executor", PipelineHead.EXECUTOR, "metadata", Map.of(PipelineHead.KEY, "a"), "overlap", "queue"));
        }
        body.put(field.jsonName(), field.exampleJson());
        JobJson.Parsed parsed = JobJson.parse(Json.write(body), V4);
        assertThat(parsed.warnings()).isEmpty();
        return job(parsed.definition());
    }

    private static Job job(JobDefinition definition) {
        return new Job(definition, JobState.created("u", Instant.EPOCH));
    }

    private static Map<String, Object> shown(Job job, Profile dialect) {
        return Json.readObject(JobJson.write(job, List.of(), dialect));
    }
}
