package io.dkron.server.rpc;

import io.dkron.core.engine.DescribedRefusal;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.lang.reflect.RecordComponent;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives the form of each {@link DescribedRefusal} between servers from its record. Stateless. */
final class RefusalCodecs {
    private RefusalCodecs() {}

    static Stream<GenericOutcomes.Codec<?>> all() {
        return Stream.of(Outcome.class.getPermittedSubclasses())
                .filter(DescribedRefusal.class::isAssignableFrom)
                .map(type -> of(type.asSubclass(Outcome.class)));
    }

    private static <O extends Outcome> GenericOutcomes.Codec<O> of(Class<O> type) {
        return new GenericOutcomes.Codec<>(
                type.getSimpleName().replaceAll("\\B[A-Z]", "-$0").toLowerCase(Locale.ROOT),
                type,
                RefusalCodecs::write,
                fields -> read(type, fields));
    }

    private static Map<String, Object> write(Outcome refusal) {
        Map<String, Object> fields = new TreeMap<>();
        try {
            for (RecordComponent component : refusal.getClass().getRecordComponents()) {
                fields.put(
                        component.getName(),
                        component.getAccessor().invoke(refusal).toString());
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + refusal.getClass(), e);
        }
        return fields;
    }

    private static <O> O read(Class<O> type, Map<String, Object> fields) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = Stream.of(components)
                .map(each -> value(each.getType(), Json.text(fields, each.getName())))
                .toArray();
        try {
            return type.getConstructor(
                            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("not a valid " + type.getSimpleName(), e);
        }
    }

    private static Object value(Class<?> type, String text) {
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants())
                    .filter(constant -> constant.toString().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("not a " + type.getSimpleName() + ": " + text));
        }
        return type == JobName.class ? new JobName(text) : text;
    }
}
