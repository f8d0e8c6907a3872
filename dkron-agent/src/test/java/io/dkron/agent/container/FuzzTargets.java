package io.dkron.agent.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.hook.HookPayloadReader;
import io.dkron.core.hook.HookRequest;
import io.dkron.core.hook.HookVerifier;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.job.SecretValues;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.schedule.BoundSchedule;
import io.dkron.core.schedule.JobZone;
import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleDoubts;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.ScheduleText;
import io.dkron.core.schedule.WrittenSchedule;
import io.dkron.core.text.Re2;
import io.dkron.core.text.StepBudget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The targets of {@code tools/fuzz}. A parser may refuse its input, but must not hang or throw anything undeclared. The
 * class is in this package because two of the parsers are not public.
 */
public final class FuzzTargets {
    private static final Instant NOW = Instant.parse("2030-03-31T00:59:59.5Z"); // Berlin's clocks are about to change
    private static final List<Instant> TIMES =
            List.of(NOW, Instant.parse("0001-01-01T00:00:00Z"), Instant.parse("9999-12-31T00:00:00Z"));

    /** Inputs with several parts have one part a line. */
    private static final Map<String, Target> TARGETS = Map.of(
            "schedules",
                    target(
                            FuzzTargets::schedule,
                            "0 */5 1-3,7 ? JAN-MAR Monday",
                            "TZ=Australia/Lord_Howe ~ 30 2 L,15W,LW,L-3 * 5L,FRI#2",
                            "0 0 * * SAT-7",
                            "@every 1h30m1.5s",
                            "CRON_TZ=UTC @Daily",
                            "@at 2031-01-02 03:04:05.6+01:00",
                            "@after 2031-01-02T03:04:05Z <P1DT2H"),
            "results", target(FuzzTargets::result, "a=1\nA=ü\n\nb<<END\nx\ny\nEND\n"),
            "parameters",
                    target(
                            FuzzTargets::parameters,
                            "{\"a\":{\"pattern\":\"[a-z]+\",\"min\":1,\"default\":\"x\"}}\n{\"a\":\"b\"}\nsh -c 'x' ${param:a}",
                            "{\"a\":{\"type\":\"integer\",\"min\":-1,\"max\":9}}\n{\"a\":5}\nhttp://h/${param:a}?b=${secret:s}",
                            "{\"a\":{\"type\":\"date\",\"max\":\"2031-01-02\"}}\n{\"a\":\"2030-01-02\"}\n[\"b: ${param:a}\"]",
                            "{\"a\":{\"type\":\"choice\",\"values\":[\"x\",1]},\"b\":{\"type\":\"boolean\"}}\n{\"b\":true}\nx"),
            "patterns",
                    target(
                            FuzzTargets::pattern,
                            "(?i)[a-z\\x{C0}-\\x{FFFF} ]+\nZoë",
                            "^(?P<n>ab|a\\pL{2,9}?)*\\Q.\\E[^[:alpha:]\\d]\\b$\nab.-"),
            "webhooks",
                    target(
                            FuzzTargets::webhook,
                            "/a/0/b~1\n1901149199\n{\"on\":true,\"a\":[{\"b/\":\"\\u00fc\"},1.5e3,null]}",
                            "/zen\nBearer c2VjcmV0\npayload=%7B%22zen%22:1,%22hook_id%22:2%7D"),
            "tar", target(FuzzTargets::tar, TarReaderTest.ARCHIVE),
            "logs", target(FuzzTargets::log, "\1\0\0\0\0\0\0\0302030-01-02T03:04:05.6Z a\3\0\0\0\0\0\0\2no"));

    private static final Target CHOSEN = Objects.requireNonNull(
            TARGETS.get(System.getProperty("target", "")), "choose one of the targets " + TARGETS.keySet());

    private interface Parser {
        void parse(byte[] input) throws IOException, EngineException;
    }

    private record Target(Parser parser, List<String> seeds) {}

    private FuzzTargets() {}

    /** Called once by Jazzer, before it reads the corpus. */
    public static void fuzzerInitialize() throws IOException {
        for (String seed : CHOSEN.seeds()) {
            Files.writeString(Path.of("corpus", "seed" + seed.hashCode()), seed);
        }
    }

    /** Called by Jazzer with each input. */
    public static void fuzzerTestOneInput(byte[] input) {
        try {
            CHOSEN.parser().parse(input);
        } catch (InvalidInputException | IOException | EngineException refusal) {
            check(refusal.getMessage() != null, "a refusal has a reason");
        }
    }

    private static void schedule(byte[] input) {
        FiveFields fiveFields = FiveFields.values()[input.length % 2];
        String text = WrittenSchedule.plain(new String(input, UTF_8), "job", fiveFields);
        var unused = ScheduleDoubts.isBackwards(text);
        Schedule schedule = ScheduleParser.parse(text, "job", fiveFields).orThrow();
        check(!ScheduleText.describe(schedule).isBlank(), "a schedule has a description");
        check(!ScheduleDoubts.of(text).contains(""), "a warning has a text");
        for (Instant after : TIMES) {
            BoundSchedule bound = BoundSchedule.of(schedule, JobZone.SERVER, ZoneId.of("Europe/Berlin"), after);
            bound.next(after).ifPresent(next -> {
                check(next.isAfter(after), "the next firing is later");
                check(bound.newest(after, next, 2).equals(List.of(next)), "count and next agree");
            });
        }
    }

    private static void result(byte[] input) {
        Map<String, String> values = ResultValues.parse(input).values();
        check(ResultValues.of(values).values().equals(values), "parsed values are valid");
        check(Json.read(Json.write(values)).equals(values), "values can be stored");
        ResultValues masked = ResultValues.parse(input, new SecretValues(Map.of("db", "a=bc\n\u00e9/\"x"), ""));
        masked.values()
                .forEach((key, value) -> check(!key.contains("a=bc") && !value.contains("a=bc"), "secrets are masked"));
    }

    /** Declarations, values, and a text that refers to them. */
    private static void parameters(byte[] input) {
        String[] parts = parts(input);
        String key = parts[2].startsWith("http") ? "url" : parts[2].startsWith("[") ? "headers" : "command";
        JobDefinition job = job(Map.of(
                "name",
                "a",
                "schedule",
                "@manually",
                "params",
                Json.read(parts[0]),
                "executor",
                key.equals("command") ? "shell" : "http",
                "executor_config",
                Map.of(key, parts[2])));
        var values =
                ParameterValues.resolve(job, Json.object(Json.read(parts[1]))).orThrow();
        check(ParameterValues.forAttempt(job, values).problems().isEmpty(), "accepted values can run");
    }

    /** An expression and a text. */
    private static void pattern(byte[] input) {
        String[] parts = parts(input);
        StepBudget budget = new StepBudget(1_000_000);
        Re2.compile(parts[0], 2_000, budget, why -> {})
                .filter(expression -> expression.match(parts[1], budget) == Re2.Result.MATCH)
                .ifPresent(expression ->
                        check(expression.find(parts[1], budget) != Re2.Result.NO_MATCH, "a match is found"));
    }

    /** A JSON Pointer, the value of all headers, and a body. */
    private static void webhook(byte[] input) {
        String[] parts = parts(input);
        Map<String, Object> fields = Map.of(
                "secret", "s", "verify", "github", "params", Map.of("a", parts[0]), "when", Map.of("/on", "true"));
        JobDefinition job = job(Map.of(
                "name",
                "a",
                "schedule",
                "@manually",
                "executor",
                "shell",
                "executor_config",
                Map.of("command", "true"),
                "params",
                Map.of("a", Map.of()),
                "hook",
                fields));
        // Cut from the bytes, so that a body can be invalid UTF-8.
        byte[] body = (new String(input, ISO_8859_1) + "\n\n").split("\n", 3)[2].getBytes(ISO_8859_1);
        for (JobHook.Scheme scheme : JobHook.Scheme.values()) {
            HookVerifier.verify(scheme, "c2VjcmV0", new HookRequest(name -> Optional.of(parts[1]), body), NOW);
        }
        if (HookPayloadReader.read(
                        job.get(JobFields.HOOK).orElseThrow(), new HookRequest(name -> Optional.of(parts[1]), body))
                instanceof HookPayloadReader.Payload.Run run) {
            ParameterValues.resolve(job, run.params()).orThrow();
        }
    }

    private static void tar(byte[] input) throws IOException, EngineException {
        TarReader.firstFile(new ByteArrayInputStream(input), 100)
                .ifPresent(file -> check(file.length <= 100, "the limit holds"));
    }

    private static void log(byte[] input) throws IOException, EngineException {
        InputStream log = new ByteArrayInputStream(input);
        LogPosition at = LogPosition.BEGINNING;
        for (Optional<LogFrame> frame = LogFrame.read(log); frame.isPresent(); frame = LogFrame.read(log)) {
            LogPosition next = at.after(frame.get());
            check(next.isAfter(at), "each frame advances the position");
            at = next;
        }
    }

    private static Target target(Parser parser, String... seeds) {
        return new Target(parser, List.of(seeds));
    }

    private static String[] parts(byte[] input) {
        return (new String(input, UTF_8) + "\n\n").split("\n", -1);
    }

    private static JobDefinition job(Map<String, Object> fields) {
        return JobJson.parse(Json.write(fields), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }

    private static void check(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError("broken rule: " + rule);
        }
    }
}
