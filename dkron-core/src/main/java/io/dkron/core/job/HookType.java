package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Choice;
import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The type of the job field {@code hook}. */
final class HookType extends FieldType<Optional<JobHook>> {
    private static final int MAX_ENTRIES = 50;
    private static final int MAX_TEXT = 500;
    private static final Pattern WRONG_ESCAPE = Pattern.compile("~(?![01])");
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key("secret", ValueSchema.TEXT, "Secret", "Name of the secret that the sender knows too. Required."),
            new Key(
                    "verify",
                    ValueSchema.oneOf(List.of(
                            new Choice("", "None chosen"),
                            new Choice("github", "GitHub signature"),
                            new Choice("standard", "Standard Webhooks signature"),
                            new Choice("token", "Token in a header"))),
                    "Verification",
                    "How the sender proves that it knows the secret. Required."),
            new Key(
                    "params",
                    ValueSchema.mapOf(ValueSchema.TEXT),
                    "Parameters from the body",
                    "For each parameter, the JSON Pointer to its value, such as /ref."),
            new Key(
                    "when",
                    ValueSchema.mapOf(ValueSchema.TEXT),
                    "Conditions",
                    "For each JSON Pointer, the value that the body must have. Other deliveries are ignored."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    HookType() {
        super(SCHEMA, Optional.empty());
    }

    @Override
    Optional<JobHook> read(Input in, String name, Optional<JobHook> fallback) {
        // The editor leaves an empty object behind when all keys were cleared.
        return in.fields().object(name).filter(object -> !object.isEmpty()).flatMap(object -> {
            String prefix = in.prefix() + name + ".";
            JsonFields fields = new JsonFields(object, KEYS, prefix, in.invalid());
            fields.unknown()
                    .forEach(key ->
                            in.invalid().add(key, "is unknown; " + name + " has secret, verify, params and when"));
            Optional<JobHook.Scheme> verify =
                    EnumLookup.find(JobHook.Scheme.values(), JobHook.Scheme::text, fields.text("verify", ""));
            in.invalid().unless(verify.isPresent(), prefix + "verify", "must be github, standard or token");
            return verify.map(scheme -> new JobHook(
                    fields.text("secret", ""),
                    scheme,
                    fields.texts("params"),
                    fields.texts(
                            "when",
                            (key, value) -> value instanceof Boolean || value instanceof JsonNumber
                                    ? value.toString()
                                    : value)));
        });
    }

    @Override
    void check(String name, Optional<JobHook> value, Problems problems) {
        value.ifPresent(hook -> {
            problems.unless(SecretUse.isName(hook.secret()), name + ".secret", "must be the name of a secret");
            if (hook.params().size() + hook.when().size() > MAX_ENTRIES) {
                problems.add(name, "must have at most " + MAX_ENTRIES + " entries in params and when");
                return;
            }
            hook.params().forEach((param, pointer) -> checkPointer(name + ".params." + param, pointer, problems));
            hook.when().forEach((pointer, wanted) -> {
                checkPointer(name + ".when." + pointer, pointer, problems);
                ScalarTypes.checkLength(name + ".when." + pointer, wanted, MAX_TEXT, problems);
            });
        });
    }

    /** A hook can give values only to the job's parameters, and must give one to each that has no default. */
    static void checkParameters(JobDefinition job, Problems problems) {
        job.get(JobFields.HOOK)
                .filter(hook -> hook.params().size() <= MAX_ENTRIES)
                .ifPresent(hook -> {
                    List<String> names = ParameterValues.names(job);
                    hook.params()
                            .keySet()
                            .forEach(name -> problems.unless(
                                    names.contains(name), "hook.params." + name, "is not among the job's params"));
                    job.get(JobFields.PARAMS)
                            .forEach(parameter -> problems.unless(
                                    parameter.defaultValue().isPresent()
                                            || hook.params().containsKey(parameter.name()),
                                    "hook.params",
                                    "must have a pointer for " + parameter.name() + ", which has no default"));
                });
    }

    private static void checkPointer(String path, String pointer, Problems problems) {
        ScalarTypes.checkLength(path, pointer, MAX_TEXT, problems);
        problems.unless(
                pointer.startsWith("/") && !WRONG_ESCAPE.matcher(pointer).find(),
                path,
                "needs a JSON Pointer such as /release/tag_name; within a key, write ~ as ~0 and / as ~1");
    }

    @Override
    void write(JsonOut json, Optional<JobHook> value, Profile profile) {
        value.ifPresentOrElse(
                hook -> json.startObject()
                        .text("secret", hook.secret())
                        .text("verify", hook.verify().text())
                        .mapOrNull("params", hook.params())
                        .mapOrNull("when", hook.when())
                        .endObject(),
                json::nothing);
    }

    @Override
    long footprint(Optional<JobHook> value) {
        return value.map(hook -> Footprint.ENTRY
                        + Footprint.text(hook.secret())
                        + Footprint.map(hook.params())
                        + Footprint.map(hook.when()))
                .orElse(0L);
    }
}
