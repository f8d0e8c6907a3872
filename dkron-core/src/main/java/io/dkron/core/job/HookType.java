package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Choice;
import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The type of the job field {@code hook}. */
final class HookType extends FieldType<Optional<JobHook>> {
    private static final int MAX_ENTRIES = 50;
    private static final int MAX_TEXT = 500;
    private static final Duration MAX_DEDUPE = Duration.ofHours(24); // the leader remembers no request for longer
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w.-]{1,100}");
    private static final Pattern WRONG_ESCAPE = Pattern.compile("~(?![01])");
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key(
                    "secret",
                    ValueSchema.TEXT.format("secret"),
                    "Secret",
                    "Name of the secret that the sender knows too. Required."),
            new Key(
                    "verify",
                    ValueSchema.oneOf(List.of(
                            new Choice("", "None chosen"),
                            new Choice("github", "GitHub, Gitea or Bitbucket signature"),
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
                    ValueSchema.mapOf(ValueConditionType.VALUES),
                    "Conditions",
                    "For each JSON Pointer or header:NAME, the values that may be there. Other deliveries are ignored. Headers are not signed."),
            new Key(
                    "dedupe",
                    ValueSchema.DURATION,
                    "Equal bodies count once for",
                    "Only for a token without an Idempotency-Key; at most 24h. Empty: each delivery starts a run."),
            new Key(
                    "accept_skipped",
                    ValueSchema.of(ValueSchema.Type.BOOLEAN),
                    "Accept skipped deliveries",
                    "Answers 202 instead of 409 if the job cannot run. GitLab disables a webhook after four errors."));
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
                    .forEach(key -> in.invalid().add(key, "is unknown; " + name + " has " + String.join(", ", KEYS)));
            Optional<JobHook.Scheme> verify =
                    EnumLookup.find(JobHook.Scheme.values(), JobHook.Scheme::text, fields.text("verify", ""));
            in.invalid().unless(verify.isPresent(), prefix + "verify", "must be github, standard or token");
            return verify.map(scheme -> new JobHook(
                    fields.text("secret", ""),
                    scheme,
                    fields.texts("params"),
                    ValueConditionType.read(fields, "when", MAX_ENTRIES),
                    GoDuration.daysAsHours(fields.text("dedupe", "").strip()),
                    fields.bool("accept_skipped", false)));
        });
    }

    @Override
    void check(String name, Optional<JobHook> value, Problems problems) {
        value.ifPresent(hook -> {
            problems.unless(SecretUse.isName(hook.secret()), name + ".secret", "must be the name of a secret");
            if (!hook.dedupe().isEmpty()) {
                checkDedupe(name + ".dedupe", hook, problems);
            }
            if (hook.params().size() + hook.when().allowed().size() > MAX_ENTRIES) {
                problems.add(name, "must have at most " + MAX_ENTRIES + " entries in params and when");
                return;
            }
            hook.params().forEach((param, pointer) -> checkPointer(name + ".params." + param, pointer, problems));
            hook.when().allowed().keySet().forEach(key -> checkCondition(name + ".when." + key, key, problems));
            ValueConditionType.checkValues(name + ".when", hook.when(), MAX_TEXT, problems);
        });
    }

    private static void checkDedupe(String path, JobHook hook, Problems problems) {
        boolean inRange = hook.dedupeWindow()
                .filter(window -> !window.isNegative() && window.compareTo(MAX_DEDUPE) <= 0)
                .isPresent();
        ScalarTypes.checkLength(path, hook.dedupe(), MAX_TEXT, problems);
        problems.unless(inRange, path, "must be a duration from 0s to 24h, such as 5m")
                .unless(
                        hook.verify() == JobHook.Scheme.TOKEN,
                        path,
                        "dedupe applies only to verify: token, since a signed delivery could be replayed");
    }

    private static void checkCondition(String path, String key, Problems problems) {
        if (key.startsWith("/")) {
            checkPointer(path, key, problems);
        } else {
            problems.unless(
                    JobHook.headerOf(key).filter(HEADER_NAME.asMatchPredicate()).isPresent(),
                    path,
                    "needs a JSON Pointer such as /action, or a header such as header:X-GitHub-Event");
        }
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
                hook -> {
                    json.startObject()
                            .text("secret", hook.secret())
                            .text("verify", hook.verify().text())
                            .mapOrNull("params", hook.params());
                    writeCondition(json.name("when"), hook.when());
                    // Only if set, so that the stored form of other hooks stays the same.
                    if (!hook.dedupe().isEmpty()) {
                        json.text("dedupe", hook.dedupe());
                    }
                    if (hook.acceptSkipped()) {
                        json.bool("accept_skipped", true);
                    }
                    json.endObject();
                },
                json::nothing);
    }

    /** A single value is written as text, which is the only form that clients and servers of 1.0.0 read. */
    private static void writeCondition(JsonOut json, ValueCondition when) {
        Map<String, Object> written = when.json();
        written.replaceAll(
                (_, values) -> values instanceof List<?> list && list.size() == 1 ? list.getFirst() : values);
        json.value(written.isEmpty() ? Json.NULL : written);
    }

    @Override
    long footprint(Optional<JobHook> value) {
        return value.map(hook -> Footprint.ENTRY
                        + Footprint.text(hook.secret())
                        + Footprint.text(hook.dedupe())
                        + Footprint.map(hook.params())
                        + ValueConditionType.footprintOf(hook.when()))
                .orElse(0L);
    }
}
