package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The declarations of parameters, their values, and where a job may refer to them. */
class ParametersTest {
    private static final String HOSTILE = "a 'b' \"c\" $(touch x) `y` \\ ${secret:x} ${param:n}\n&d=/?#";
    private static final String USUAL = """
            {"s": {"type": "string", "pattern": "(?s).*", "default": "x"}, "n": {"type": "integer", "default": 1},
             "free": {"default": ""}}""";

    private static Validated<JobDefinition> parse(
            String params, String schedule, String executor, Map<String, String> config) {
        Map<String, Object> job = Map.of(
                "name",
                "a",
                "schedule",
                schedule,
                "params",
                Json.read(params),
                "executor",
                executor,
                "executor_config",
                config);
        try {
            return new Validated.Valid<>(JobJson.parse(Json.write(job), JobJson.Reading.of(Profile.V4, name -> false))
                    .definition());
        } catch (InvalidInputException e) {
            return new Validated.Invalid<>(e.problems());
        }
    }

    private static Validated<JobDefinition> declaring(String params) {
        return parse(params, "@manually", "shell", Map.of("command", "true"));
    }

    private static Validated<JobDefinition> command(String command) {
        return parse(USUAL, "@manually", "shell", Map.of("command", command));
    }

    private static Validated<JobDefinition> request(String key, String text) {
        return parse(USUAL, "@manually", "http", Map.of(key, text));
    }

    private static List<String> lines(List<Problem> problems) {
        return problems.stream().map(p -> p.field() + " " + p.message()).toList();
    }

    private static List<String> refusals(Validated<JobDefinition> job, Map<String, ?> given) {
        assertThat(job.problems()).isEmpty();
        return lines(ParameterValues.resolve(job.orThrow(), given).problems());
    }

    private static SortedMap<String, String> filled(Map<String, String> config) {
        SecretValues secrets = new SecretValues(Map.of("x", "${param:n}\"", "base", "https://h/v1"), "");
        return RequestTemplate.filled("http", new TreeMap<>(config), secrets, Map.of("s", HOSTILE, "n", "-5"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"1a": {}}                                        | params.1a is not a valid name
        {"a-b": {}, "A_b": {}}                            | params.A_b and a-b would both be DKRON_PARAM_A_B
        {"a": {"type": "float"}}                          | params.a.type must be string, integer
        {"a": {"maximum": 1}}                             | params.a.maximum is unknown
        {"a": {"pattern": "(?=x)"}}                       | params.a.pattern is not an RE2 expression
        {"a": {"pattern": "(a{1000}){1000}"}}             | params.a.pattern is too large
        {"a": {"type": "date", "pattern": "x"}}           | params.a.pattern is only for the type string
        {"a": {"type": "integer", "min": 1.5}}            | params.a.min must be an integer
        {"a": {"type": "integer", "min": 2, "max": 1}}    | params.a.max must not be below min
        {"a": {"type": "integer", "max": 1, "default": 2}}| params.a.default must be at most 1, not 2
        {"a": {"type": "boolean", "max": 1}}              | params.a.max is only for the types
        {"a": {"min": -1}}                                | params.a.min is a length
        {"a": {"type": "choice"}}                         | params.a.values must list 1 to 200 values
        {"a": {"type": "choice", "values": ["x", "x"]}}   | params.a.values must not list a value twice
        {"a": {"values": ["x"]}}                          | params.a.values is only for the type choice
        {"a": {"default": []}}                            | params.a.default must be a string, a number or a boolean
        """)
    void aWrongDeclarationIsRefused(String params, String problem) {
        assertThat(lines(declaring(params).problems()))
                .singleElement()
                .asString()
                .startsWith(problem);
    }

    @Test
    void declarationsKeepTheirOrderAndGetTheirTypes() {
        JobDefinition job = declaring("""
                {"z": {"type": "integer", "default": "5", "max": "9"}, "a": {"type": "boolean", "default": "true"},
                 "m": {"type": "choice", "values": [1, 2], "default": 1}}""").orThrow();
        byte[] json = JobJson.write(new Job(job, JobState.created("u", Instant.EPOCH)), List.of(), Profile.V4);
        assertThat(new String(json, StandardCharsets.UTF_8))
                .contains("\"params\":{\"z\":{\"type\":\"integer\",\"default\":5,\"max\":9},"
                        + "\"a\":{\"type\":\"boolean\",\"default\":true},"
                        + "\"m\":{\"type\":\"choice\",\"default\":\"1\",\"values\":[\"1\",\"2\"]}}");
    }

    @Test
    void aScheduledJobNeedsAllDefaults() {
        assertThat(lines(parse("{\"a\":{}}", "@daily", "shell", Map.of()).problems()))
                .singleElement()
                .asString()
                .startsWith("params.a.default is required");
    }

    @Test
    void allWrongValuesAreReportedAtOnce() {
        Validated<JobDefinition> job = declaring("""
                {"n": {"type": "integer", "max": 9}, "big": {"type": "integer"}, "b": {"type": "boolean"},
                 "d": {"type": "date"}, "e": {"type": "date", "min": "2026-01-01"}, "c": {"type": "choice", "values": ["x"]},
                 "p": {"pattern": "[a-z]+"}, "l": {"max": 2}, "z": {}, "o": {}, "missing": {}}""");
        Map<String, Object> given = Json.object(Json.read("""
                {"n": 10, "big": 9007199254740992, "b": "yes", "d": "2026-02-30", "e": "2025-12-31", "c": "y", "p": "a\\n",
                 "l": "abc", "z": "\\u0000", "o": {}, "missing": null, "other": 1}"""));
        assertThat(ParameterValues.resolve(job.orThrow(), given).problems())
                .extracting(Problem::field)
                .containsExactlyInAnyOrderElementsOf(
                        given.keySet().stream().map(name -> "params." + name).toList());
    }

    @Test
    void valuesStayAsTheyAreAndDefaultsFillTheRest() {
        assertThat(ParameterValues.resolve(declaring(USUAL).orThrow(), Map.of("s", HOSTILE))
                        .orThrow())
                .isEqualTo(Map.of("s", HOSTILE, "n", "1", "free", ""));
        assertThat(refusals(declaring(USUAL), Map.of("free", "x".repeat(16 << 10))))
                .singleElement()
                .asString()
                .startsWith("params must have at most 16384 bytes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${param:s} x",
                "/bin/${param:s}",
                "sh -c ${param:s}",
                "/bin/bash -ec 'echo ${param:n}'",
                "bash -o pipefail -c 'echo $1' _ ${param:s}",
                "sudo -u ann env A=1 dash -c \"echo ${param:s}\"",
                "sh -c 'echo ${par''am:s}'",
                "su ann --command=${param:s}",
                "flock /tmp/lock -c ${param:s}",
                "bash ${param:s}",
                "echo ${param:unknown}",
                "echo ${param:s"
            })
    void aReferenceThatCouldRunAsCodeOrNamesNothingIsRefused(String command) {
        assertThat(command(command).problems()).extracting(Problem::field).containsExactly("executor_config.command");
    }

    @ParameterizedTest
    @ValueSource(strings = {"head -c ${param:n} f", "bash -e deploy.sh -c ${param:s}", "echo --a='${param:s}'"})
    void anArgumentIsAcceptedWithoutWarnings(String command) {
        assertThat(command(command).problems()).isEmpty();
        assertThat(JobRules.doubts(command(command).orThrow(), executor -> true))
                .isEmpty();
    }

    @Test
    void aShellGetsVariablesOnly() {
        assertThat(lines(parse(USUAL, "@manually", "shell", Map.of("shell", "true", "command", "echo ${param:n}"))
                        .problems()))
                .singleElement()
                .asString()
                .endsWith("write \"$DKRON_PARAM_N\"");
    }

    @Test
    void aStringInACommandNeedsAPatternAndIsNoOption() {
        assertThat(command("echo $\\{param:free}").problems())
                .extracting(Problem::field)
                .containsExactly("params.free.pattern");
        assertThat(refusals(command("echo ${param:s} ${param:n}"), Map.of("s", "-rf", "n", "-1", "free", "-x")))
                .singleElement()
                .asString()
                .startsWith("params.s must not begin with -");
    }

    @Test
    void inAJobWithoutParametersAReferenceIsText() {
        Validated<JobDefinition> job =
                parse("null", "@daily", "shell", Map.of("shell", "true", "command", "echo ${param:0:2}"));
        assertThat(job.problems()).isEmpty();
        Problems doubts = new Problems();
        ParameterUse.doubts(job.orThrow(), doubts);
        assertThat(doubts.list())
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .endsWith("the job has no params");
    }

    @Test
    void aValueStaysOneWordAndIsNotReadAgain() {
        assertThat(ParameterUse.words(List.of("${param:n}", "<${param:s}>"), Map.of("s", HOSTILE, "n", "1")))
                .containsExactly("${param:n}", "<" + HOSTILE + ">");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        url     | ${param:s}
        url     | https://${param:s}/x
        url     | https:/${param:s}/x
        url     | https://h${param:s}
        url     | https://h:${param:n}/x
        url     | https://${param:s}@h/x
        url     | ${secret:base}${param:s}
        url     | //${param:s}/x
        headers | ["host: ${param:s}"]
        headers | ["${param:s}: x"]
        body    | {"a": ${param:s}}
        """)
    void aParameterCannotChooseTheHostOrTheStructureOfARequest(String key, String text) {
        assertThat(request(key, text).problems()).extracting(Problem::field).containsExactly("executor_config." + key);
    }

    @Test
    void valuesThatARequestCannotCarryAreRefused() {
        assertThat(refusals(request("headers", "[\"A: ${param:s}\"]"), Map.of("s", "x\r\nB: y")))
                .hasSize(1);
        assertThat(refusals(
                        request("url", "${secret:base}/${param:s}?q=${param:free}"), Map.of("s", "..", "free", "..")))
                .singleElement()
                .asString()
                .startsWith("params.s must not be . or ..");
    }

    @Test
    void aRequestCarriesValuesAndSecretsUnchanged() {
        String encoded = SecretValues.encoded(HOSTILE);
        assertThat(filled(Map.of("url", "${secret:base}/${param:s}?q=${param:s}")))
                .containsEntry("url", "https://h/v1/" + encoded + "?q=" + encoded);
        String json = filled(Map.of("body", "{\"s\": \"${param:s}\", \"n\": ${param:n}, \"x\": \"${secret:x}\"}"))
                .get("body");
        assertThat(Json.object(Json.read(json)))
                .isEqualTo(Map.of("s", HOSTILE, "n", Json.read("-5"), "x", "${param:n}\""));
        assertThat(filled(Map.of(
                        "headers",
                        "[\"Content-Type: application/x-www-form-urlencoded\"]",
                        "body",
                        "a=${param:s}&b=1")))
                .containsEntry("body", "a=" + encoded + "&b=1");
        assertThat(filled(Map.of("body", "${param:s}", "method", "${param:s}")))
                .isEqualTo(Map.of("body", HOSTILE, "method", "${param:s}"));
    }
}
