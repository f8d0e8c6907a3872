package io.dkron.server.rpc;

import com.google.protobuf.ByteString;
import io.dkron.agent.rpc.proto.ForwardGeneric;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.BackfillJson;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The codecs of outcomes that have no protobuf message of their own; a new outcome needs an entry here. Each travels as
 * JSON, together with a fallback for servers that do not know it. Stateless.
 */
final class GenericOutcomes {
    /**
     * @param name identifies the outcome between servers, so it can never change
     * @param fallback the closest outcome that has a protobuf message
     */
    record Codec<O extends Outcome>(
            String name,
            Class<O> type,
            Function<O, Map<String, Object>> writer,
            Function<Map<String, Object>, O> reader,
            Function<O, Outcome> fallback) {
        ForwardGeneric message(Outcome outcome) {
            return ForwardGeneric.newBuilder()
                    .setType(name)
                    .setJson(ByteString.copyFrom(Json.write(writer.apply(type.cast(outcome)))))
                    .build();
        }

        Outcome fallbackFor(Outcome outcome) {
            return fallback.apply(type.cast(outcome));
        }
    }

    private static final List<Codec<?>> ALL = List.of(
            new Codec<>("reply", Outcome.Reply.class, Outcome.Reply::body, Outcome.Reply::new, o -> new Outcome.Done()),
            new Codec<>(
                    "tasks-refused",
                    Outcome.TasksRefused.class,
                    o -> Map.of("why", o.why().name(), "reason", o.reason()),
                    in -> new Outcome.TasksRefused(
                            Outcome.TasksRefused.Why.valueOf(Json.text(in, "why")), Json.text(in, "reason")),
                    o -> new Outcome.Invalid(List.of(new Problem("", o.reason())))),
            new Codec<>(
                    "not-registered",
                    Outcome.NotRegistered.class,
                    o -> Map.of(),
                    in -> new Outcome.NotRegistered(),
                    o -> new Outcome.Invalid(List.of(new Problem("", "the worker is not registered")))),
            new Codec<>(
                    "needs-upgrade",
                    Outcome.NeedsUpgrade.class,
                    o -> Map.of("reason", o.reason()),
                    in -> new Outcome.NeedsUpgrade(Json.text(in, "reason")),
                    o -> new Outcome.Invalid(List.of(new Problem("", o.reason())))),
            new Codec<>(
                    "nodes-cordoned",
                    Outcome.NodesCordoned.class,
                    o -> Map.of("job", o.job().value()),
                    in -> new Outcome.NodesCordoned(new JobName(Json.text(in, "job"))),
                    o -> new Outcome.NoTarget(o.job())),
            new Codec<>(
                    "not-resumable",
                    Outcome.NotResumable.class,
                    o -> Map.of("reason", o.reason()),
                    in -> new Outcome.NotResumable(Json.text(in, "reason")),
                    o -> new Outcome.Invalid(List.of(new Problem("", o.reason())))),
            new Codec<>(
                    "delivered",
                    Outcome.Delivered.class,
                    o -> o.delivery().json(),
                    in -> new Outcome.Delivered(HookDelivery.read(in)),
                    o -> new Outcome.Done()),
            new Codec<>(
                    "backfill-stored",
                    Outcome.BackfillStored.class,
                    o -> Json.readObject(BackfillJson.write(o.backfill())),
                    in -> new Outcome.BackfillStored(BackfillJson.read(Json.write(in))),
                    o -> new Outcome.Done()),
            new Codec<>(
                    "backfill-planned",
                    Outcome.BackfillPlanned.class,
                    o -> o.plan().json(),
                    in -> new Outcome.BackfillPlanned(BackfillPlan.read(in)),
                    o -> new Outcome.Done()),
            new Codec<>(
                    "record-in-use",
                    Outcome.RecordInUse.class,
                    o -> Map.of("kind", o.kind(), "name", o.name(), "jobs", o.jobs()),
                    in -> new Outcome.RecordInUse(Json.text(in, "kind"), Json.text(in, "name"), Json.text(in, "jobs")),
                    o -> new Outcome.AccessRefused(o.jobs())),
            new Codec<>(
                    "record-changed",
                    Outcome.RecordChanged.class,
                    o -> Map.of("kind", o.kind(), "name", o.name()),
                    in -> new Outcome.RecordChanged(Json.text(in, "kind"), Json.text(in, "name")),
                    o -> new Outcome.RevisionMismatch(Optional.empty())),
            new Codec<>(
                    "run-queued",
                    Outcome.RunQueued.class,
                    o -> Map.of("job", o.job().value(), "id", o.id()),
                    in -> new Outcome.RunQueued(new JobName(Json.text(in, "job")), Json.text(in, "id")),
                    o -> new Outcome.Unavailable(o.id(), "the run is queued, which this server cannot show")),
            new Codec<>(
                    "queue-full",
                    Outcome.QueueFull.class,
                    o -> Map.of("job", o.job().value(), "reason", o.reason()),
                    in -> new Outcome.QueueFull(
                            new JobName(Json.text(in, "job")),
                            in.getOrDefault(
                                            "reason",
                                            "The job has reached its queue_limit, or the whole queue is full.")
                                    .toString()),
                    o -> new Outcome.CapacityExceeded("The queue is full.")),
            new Codec<>(
                    "quarantined",
                    Outcome.Quarantined.class,
                    o -> Map.of("job", o.job().value()),
                    in -> new Outcome.Quarantined(new JobName(Json.text(in, "job"))),
                    o -> new Outcome.AccessRefused("the job is quarantined")),
            new Codec<>(
                    "suspension-holds",
                    Outcome.SuspensionHolds.class,
                    o -> Map.of("job", o.job().value(), "scope", o.scope()),
                    in -> new Outcome.SuspensionHolds(new JobName(Json.text(in, "job")), Json.text(in, "scope")),
                    o -> new Outcome.Forbidden(Role.RUN, Optional.empty())),
            new Codec<>(
                    "not-queued",
                    Outcome.NotQueued.class,
                    o -> Map.of("id", o.id()),
                    in -> new Outcome.NotQueued(Json.text(in, "id")),
                    o -> new Outcome.AccessRefused("the run is not queued")),
            new Codec<>(
                    "run-lost",
                    Outcome.RunLost.class,
                    o -> Map.of("job", o.job().value()),
                    in -> new Outcome.RunLost(new JobName(Json.text(in, "job"))),
                    o -> new Outcome.NotRunning(o.job())),
            new Codec<>(
                    "alert-not-found",
                    Outcome.AlertNotFound.class,
                    o -> Map.of("job", o.job().value(), "kind", o.kind()),
                    in -> new Outcome.AlertNotFound(new JobName(Json.text(in, "job")), Json.text(in, "kind")),
                    o -> new Outcome.NotRunning(o.job())));

    private GenericOutcomes() {}

    /** Empty if the outcome has a protobuf message. */
    static Optional<Codec<?>> codec(Outcome outcome) {
        return ALL.stream().filter(codec -> codec.type().isInstance(outcome)).findFirst();
    }

    /** Empty for an outcome of a later version. */
    static Optional<Outcome> read(ForwardGeneric message) {
        return ALL.stream()
                .filter(codec -> codec.name().equals(message.getType()))
                .findFirst()
                .map(codec ->
                        codec.reader().apply(Json.readObject(message.getJson().toByteArray())));
    }

    /** What an outcome means as the response to this command. An older leader sends only the fallbacks. */
    static Outcome meaning(Event.Command command, Outcome outcome) {
        if (command instanceof Event.AcknowledgeAlert alert && outcome instanceof Outcome.NotRunning) {
            return new Outcome.AlertNotFound(alert.job(), alert.kind().text());
        }
        if (command instanceof Event.ChangeRecord record && record.change().kind() == StoredKinds.CALENDARS) {
            String kind = record.change().kind().name();
            if (outcome instanceof Outcome.AccessRefused used) {
                return new Outcome.RecordInUse(kind, record.change().name(), used.reason());
            }
            if (outcome instanceof Outcome.RevisionMismatch) {
                return new Outcome.RecordChanged(kind, record.change().name());
            }
        }
        return outcome;
    }
}
