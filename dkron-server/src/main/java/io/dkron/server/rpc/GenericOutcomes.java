package io.dkron.server.rpc;

import com.google.protobuf.ByteString;
import io.dkron.agent.rpc.proto.ForwardGeneric;
import io.dkron.core.backfill.BackfillJson;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.engine.Outcome;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The codecs of outcomes that have no protobuf message of their own; a new one needs an entry here, unless it is a {@link io.dkron.core.engine.DescribedRefusal}. Each travels as
 * JSON. Stateless.
 */
final class GenericOutcomes {
    /** @param name identifies the outcome between servers, so it can never change */
    record Codec<O extends Outcome>(
            String name,
            Class<O> type,
            Function<O, Map<String, Object>> writer,
            Function<Map<String, Object>, O> reader) {
        ForwardGeneric message(Outcome outcome) {
            return ForwardGeneric.newBuilder()
                    .setType(name)
                    .setJson(ByteString.copyFrom(Json.write(writer.apply(type.cast(outcome)))))
                    .build();
        }
    }

    private static final List<Codec<?>> SUCCESSES = List.of(
            new Codec<>("reply", Outcome.Reply.class, Outcome.Reply::body, Outcome.Reply::new),
            new Codec<>(
                    "delivered",
                    Outcome.Delivered.class,
                    o -> o.delivery().json(),
                    in -> new Outcome.Delivered(HookDelivery.read(in))),
            new Codec<>(
                    "backfill-stored",
                    Outcome.BackfillStored.class,
                    o -> Json.readObject(BackfillJson.write(o.backfill())),
                    in -> new Outcome.BackfillStored(BackfillJson.read(Json.write(in)))),
            new Codec<>(
                    "backfill-planned",
                    Outcome.BackfillPlanned.class,
                    o -> o.plan().json(),
                    in -> new Outcome.BackfillPlanned(BackfillPlan.read(in))),
            new Codec<>(
                    "run-queued",
                    Outcome.RunQueued.class,
                    o -> Map.of("job", o.job().value(), "id", o.id()),
                    in -> new Outcome.RunQueued(new JobName(Json.text(in, "job")), Json.text(in, "id"))));

    private static final List<Codec<?>> ALL =
            Stream.concat(SUCCESSES.stream(), RefusalCodecs.all()).toList();

    private GenericOutcomes() {}

    /** Empty if the outcome has a protobuf message. */
    static Optional<Codec<?>> codec(Outcome outcome) {
        return ALL.stream().filter(codec -> codec.type().isInstance(outcome)).findFirst();
    }

    /** @throws IllegalArgumentException for an unknown outcome */
    static Outcome read(ForwardGeneric message) {
        return ALL.stream()
                .filter(codec -> codec.name().equals(message.getType()))
                .findFirst()
                .<Outcome>map(codec ->
                        codec.reader().apply(Json.readObject(message.getJson().toByteArray())))
                .orElseThrow(() -> new IllegalArgumentException("unknown kind of outcome: " + message.getType()));
    }
}
