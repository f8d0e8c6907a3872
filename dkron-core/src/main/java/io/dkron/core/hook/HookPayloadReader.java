package io.dkron.core.hook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonPointer;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.problem.MalformedInputException;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides from the headers and the body of an authentic delivery whether it asks for a run, and with which values. Pure. */
public final class HookPayloadReader {
    private static final String FORM_FIELD = "payload=";

    /** What a body asks for. */
    public sealed interface Payload {
        /** @param params JSON values by parameter, not checked yet; without those that the body lacks */
        record Run(Map<String, Object> params) implements Payload {
            @Override
            public String toString() {
                return "Run[" + params.size() + " parameters]";
            }
        }

        record NoRun(HookDelivery.Result result, String reason) implements Payload {
            @Override
            public String toString() {
                return "NoRun[" + result + "]";
            }
        }
    }

    private HookPayloadReader() {}

    public static Payload read(JobHook hook, HookRequest request) {
        return firstUnmet(
                        hook,
                        key -> JobHook.headerOf(key).isPresent(),
                        key -> JobHook.headerOf(key).flatMap(request::header))
                .orElseGet(() -> readBody(hook, request.body()));
    }

    /** A value that is missing meets no condition, also none with {@code not}. */
    private static Optional<Payload> firstUnmet(
            JobHook hook, Predicate<String> keys, Function<String, Optional<String>> valueAt) {
        return hook.when().allowed().entrySet().stream()
                .filter(condition -> keys.test(condition.getKey())
                        && valueAt.apply(condition.getKey())
                                .filter(condition.getValue()::contains)
                                .isEmpty())
                .findFirst()
                .map(condition -> new Payload.NoRun(
                        HookDelivery.Result.IGNORED,
                        condition.getKey()
                                + (condition.getValue().negated() ? " is missing or " : " is not ")
                                + condition.getValue().listed().stream()
                                        .map(value -> '"' + value + '"')
                                        .collect(Collectors.joining(" or "))));
    }

    private static Payload readBody(JobHook hook, byte[] body) {
        boolean github = hook.verify() == JobHook.Scheme.GITHUB;
        Object json;
        try {
            json = Json.readSent(github ? withoutForm(body) : body);
        } catch (MalformedInputException | IllegalArgumentException e) {
            return !hook.readsBody()
                    ? new Payload.Run(Map.of())
                    : new Payload.NoRun(HookDelivery.Result.INVALID, "the body is not JSON: " + e.getMessage());
        }
        // GitHub sends this when a webhook is created. The header that names the event is not signed.
        if (github && at(json, "/zen").isPresent() && at(json, "/hook_id").isPresent()) {
            return new Payload.NoRun(HookDelivery.Result.IGNORED, "a ping from GitHub");
        }
        Optional<Payload> ignored = firstUnmet(
                hook,
                key -> JobHook.headerOf(key).isEmpty(),
                key -> at(json, key)
                        .filter(value -> !(value instanceof Map || value instanceof List))
                        .map(Object::toString));
        if (ignored.isPresent()) {
            return ignored.get();
        }
        Map<String, Object> params = new TreeMap<>();
        hook.params().forEach((name, pointer) -> at(json, pointer).ifPresent(value -> params.put(name, value)));
        // The leader checks the values; this only keeps large ones from travelling there.
        return Json.write(params).length > ParameterValues.MAX_BYTES
                ? new Payload.NoRun(
                        HookDelivery.Result.INVALID,
                        "params must have at most " + ParameterValues.MAX_BYTES + " bytes together")
                : new Payload.Run(params);
    }

    /** By default GitHub sends the JSON as the only field of a form. */
    static byte[] withoutForm(byte[] body) {
        String text = new String(body, UTF_8);
        return text.startsWith(FORM_FIELD)
                ? URLDecoder.decode(text.substring(FORM_FIELD.length()), UTF_8).getBytes(UTF_8)
                : body;
    }

    /** Empty if there is nothing, or {@code null}. */
    private static Optional<Object> at(Object json, String pointer) {
        Object value = json;
        for (JsonPointer rest = JsonPointer.compile(pointer); !rest.matches(); rest = rest.tail()) {
            if (value instanceof Map<?, ?> object) {
                value = object.get(rest.getMatchingProperty());
            } else if (value instanceof List<?> array
                    && rest.mayMatchElement()
                    && rest.getMatchingIndex() < array.size()) {
                value = array.get(rest.getMatchingIndex());
            } else {
                return Optional.empty();
            }
        }
        return Optional.ofNullable(value).filter(found -> found != Json.NULL);
    }
}
