package io.dkron.core.situation;

import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One statement about a job.
 *
 * @param code its cause, for programs; public API
 * @param details further fields in the API, such as the ids that a page links to. They are only written: no
 *     explanation depends on them
 */
public record SituationReason(SituationState state, String code, String message, Map<String, Object> details) {

    SituationReason(SituationState state, String code, String message) {
        this(state, code, message, Map.of());
    }

    /** For a state that has only one cause. */
    SituationReason(SituationState state, String message) {
        this(state, state.text().replace('_', '-'), message);
    }

    SituationReason with(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(details);
        more.put(name, value instanceof Instant ? value.toString() : value);
        return new SituationReason(state, code, message, Collections.unmodifiableMap(more));
    }

    SituationReason followedBy(String sentence) {
        return new SituationReason(state, code, message + " " + sentence, details);
    }

    SituationReason withDetailsOf(SituationReason other) {
        Map<String, Object> more = new LinkedHashMap<>(details);
        more.putAll(other.details);
        return new SituationReason(state, code, message, Collections.unmodifiableMap(more));
    }

    SituationReason withOptional(String name, Optional<?> value) {
        return value.map(present -> with(name, present)).orElse(this);
    }

    /** As text, since JavaScript would round the number. */
    SituationReason withGroup(long group) {
        return with("group", Long.toString(group));
    }

    SituationReason withAdvice(String advice) {
        return with("advice", advice);
    }

    /** Writes the reasons into an open object, after the state and the message of the first one. */
    public static JsonOut write(JsonOut json, List<SituationReason> reasons) {
        json.text("state", reasons.get(0).state.text())
                .text("message", reasons.get(0).message)
                .name("reasons")
                .startArray();
        for (SituationReason each : reasons) {
            json.startObject()
                    .text("state", each.state.text())
                    .text("code", each.code)
                    .text("message", each.message);
            each.details.forEach((name, value) -> json.name(name).value(value));
            json.endObject();
        }
        return json.endArray();
    }
}
