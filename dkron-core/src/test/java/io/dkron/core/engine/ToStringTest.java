package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobParameter;
import io.dkron.core.job.SecretValues;
import io.dkron.core.job.Tally;
import io.dkron.core.json.ResponseBody;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Stored;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds every event, effect and outcome, and each record in them, with a marker in every text that is not listed as
 * loggable. If a new record fails, give it a {@code toString}, or list its text if that can never hold a command, a
 * variable, a parameter, an output or a secret.
 */
class ToStringTest {
    private static final String MARKER = "tulip4711";

    /** Components of any record, or of the named one. */
    private static final Set<String> LOGGABLE = Set.of("""
            id uid jobUid requestId clusterId name node key keys kind reason journal journals cause by startedBy
            address backfill chain executor host jobs version
            Acknowledgement.note Alert.text BackfillRequest.from BackfillRequest.to Claim.runs CommitLost.refused
            Cursor.stopped Deployment.digest Deployment.methods ExecutionRead.failure StoreFormat.text Grant.scope
            Handover.detail JobName.value LeaderRecord.nonce Log.message Member.executors Member.journalId Member.tags
            NodeLimit.tags Note.action Notification.error Notified.error Notified.remark Origin.caller Origin.client
            Origin.login Poll.cancelling Poll.running Processed.errors ReadOutput.run StepReason.code Subject.headline
            Used.token WorkerRequest.app WorkerRequest.worker Follow.after KeyQuota.holder Notified.backlog
             SuspensionHolds.scope NotRepeatable.execution StepReason.note
            StartBackfill.continues Deployment.taskMethods ShownFailures.origin DayRecord.start DayRecord.undone DayRecord.others
            TaskResult.execution TaskRequestLog.digests TaskRequestLog.signatures
            TaskResult.chainRun ItemSummary.source Workspace.place ChainStep.workspace PreviousDayDone.queueId Register.volume
            Offered.deleteWorkspaces
            """.split("\\s+"));

    private static final JobDefinition JOB = Bench.manual("a")
            .executorConfig(new TreeMap<>(Map.of("command", MARKER, "env", "A=" + MARKER)))
            .processors(Map.of("plugin", new TreeMap<>(Map.of("token", MARKER))))
            .build();

    /** For types that are no records, or whose constructor refuses arbitrary values. */
    private static final List<Object> SAMPLES = List.of(
            1,
            1L,
            true,
            Bench.START,
            Duration.ofSeconds(1),
            ZoneOffset.UTC,
            new UUID(1, 2),
            OptionalInt.empty(),
            OptionalLong.empty(),
            OptionalDouble.empty(),
            MARKER.getBytes(StandardCharsets.UTF_8),
            JOB,
            Tally.NONE,
            Limits.NONE,
            ExecutionState.FAILED,
            BackfillPlan.of(List.of()),
            new BackfillDraft(
                    "a",
                    new Problems().orValue(() -> BackfillPlan.of(List.of())),
                    new Problems().orValue(() -> new TreeMap<>(Map.of("a", MARKER)))),
            RecordSet.empty(List.of()),
            new ResponseBody.Converted(Map.of("a", MARKER)),
            new Batch().put("k", MARKER.getBytes(StandardCharsets.UTF_8)),
            OutputTail.whole(MARKER.getBytes(StandardCharsets.UTF_8)),
            new SecretValues(Map.of("db", MARKER), ""),
            RecordChange.of(
                            StoredKinds.SECRETS,
                            "db",
                            Optional.of(new Secret("db", MARKER, "k", List.of(), Bench.START, "")))
                    .onlyIf(Optional.of(MARKER), false));

    private final Set<String> printed = new TreeSet<>();

    @ParameterizedTest
    @ValueSource(
            classes = {Event.class, Effect.class, Outcome.class, Secret.class, JobParameter.class, RunResult.class})
    void noValuePrintsTheMarker(Class<?> root) {
        values(root, MARKER);

        assertThat(printed)
                .isNotEmpty()
                .filteredOn(text -> text.contains(MARKER))
                .isEmpty();
    }

    @Test
    void aNewRecordThatLeaksIsFound() {
        record Leaking(Optional<Map<String, String>> env) {}

        values(Leaking.class, MARKER);

        assertThat(printed).anyMatch(text -> text.contains(MARKER));
    }

    /** One value of the type, or one for each case of a sealed type. */
    private List<?> values(Type type, String text) {
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        if (raw == String.class || raw == Object.class) {
            return List.of(text);
        } else if (raw == Problem.class) { // it quotes the input for its sender, so what contains it must hide it
            return List.of(new Problem("params.a", MARKER));
        }
        Class<?> boxed = MethodType.methodType(raw).wrap().returnType();
        List<Object> samples = SAMPLES.stream().filter(boxed::isInstance).toList();
        samples.forEach(sample -> printed.add(sample.toString()));
        if (!samples.isEmpty()) {
            return samples;
        } else if (raw.isEnum()) {
            return List.of(raw.getEnumConstants()[0]);
        } else if (raw.isSealed()) {
            return Stream.of(raw.getPermittedSubclasses())
                    .flatMap(each -> values(each, text).stream())
                    .toList();
        } else if (type instanceof ParameterizedType generic) {
            return List.of(container(raw, generic.getActualTypeArguments(), text));
        }
        assertThat(raw.isRecord()).as("%s needs a sample", raw).isTrue();
        return List.of(newRecord(raw));
    }

    private Object container(Class<?> raw, Type[] arguments, String text) {
        List<?> items = values(arguments[arguments.length - 1], text);
        if (raw == Optional.class) {
            return Optional.of(items.get(0));
        } else if (raw == Stored.class) {
            return new Stored<>(items.get(0), 1);
        } else if (Map.class.isAssignableFrom(raw)) {
            return new TreeMap<>(Map.of(values(arguments[0], "a").get(0), items.get(0)));
        }
        return Set.class.isAssignableFrom(raw) ? new TreeSet<>(items) : items;
    }

    private Object newRecord(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        Object[] arguments = components.stream()
                .map(each -> values(each.getGenericType(), isLoggable(each) ? "a" : MARKER)
                        .get(0))
                .toArray();
        try {
            Object value = type.getDeclaredConstructor(
                            components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(arguments);
            printed.add(value.toString());
            return value;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " needs a sample", e);
        }
    }

    private static boolean isLoggable(RecordComponent component) {
        return LOGGABLE.contains(component.getName())
                || LOGGABLE.contains(component.getDeclaringRecord().getSimpleName() + "." + component.getName());
    }
}
