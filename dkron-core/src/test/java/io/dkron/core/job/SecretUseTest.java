package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretUseTest {
    private static final SecretValues VALUES = new SecretValues(Map.of("db", "a&b \"c\"/é", "hook", "https://x/y"), "");

    private static Map<String, String> filled(String... config) {
        TreeMap<String, String> map = new TreeMap<>();
        for (int i = 0; i < config.length; i += 2) {
            map.put(config[i], config[i + 1]);
        }
        return RequestTemplate.filled("http", map, VALUES, Map.of());
    }

    @Test
    void aValueFitsTheTextThatItStandsIn() {
        assertThat(filled("url", "${secret:hook}/z?p=${secret:db}"))
                .containsEntry("url", "https://x/y/z?p=a%26b%20%22c%22%2F%C3%A9");
        assertThat(filled("headers", "[\"Authorization: Bearer ${secret:db}\"]"))
                .containsEntry("headers", "[\"Authorization: Bearer a&b \\\"c\\\"/é\"]");
        assertThat(filled("body", "p=${secret:db} ${secret:none}", "method", "${secret:db}"))
                .containsEntry("body", "p=a&b \"c\"/é ${secret:none}")
                .containsEntry("method", "${secret:db}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        http://ann:${secret:s}@x/           | a@b/c#d:e | http://ann:a%40b%2Fc%23d%3Ae@x/
        http://a@b.c:${secret:s}@x/         | 50%off    | http://a@b.c:50%25off@x/
        http://ann:${secret:s}@x/           | a%40b     | http://ann:a%40b@x/
        http://${secret:s}@x/               | ann:a:/   | http://ann:a%3A%2F@x/
        http://${secret:s}/@ann             | x:80/y    | http://x:80/y/@ann
        a://u:${secret:s}@x,a://${secret:s}@y | /       | a://u:%2F@x,a://%2F@y
        """)
    void userAndPasswordOfAUrlAreEncoded(String url, String secret, String expected) {
        SecretValues values = new SecretValues(Map.of("s", secret), "");
        assertThat(RequestTemplate.filled("http", new TreeMap<>(Map.of("url", url)), values, Map.of()))
                .containsEntry("url", expected);
    }

    @Test
    void theValuesOfAFormAreEncodedButNotASecretThatIsTheForm() {
        String form = "[\"content-type: application/x-www-form-urlencoded; charset=UTF-8\"]";
        assertThat(filled("headers", form, "body", "a=1&p=${secret:db}&q=x${secret:hook}"))
                .containsEntry("body", "a=1&p=a%26b%20%22c%22%2F%C3%A9&q=xhttps%3A%2F%2Fx%2Fy");
        assertThat(filled("headers", form, "body", "a=1&${secret:db}")).containsEntry("body", "a=1&a&b \"c\"/é");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a%26b%20%22c%22/%C3%A9", "a&b+%22c%22%2f%c3%a9", "%61&b \"c\"/é", "https%3A//x/y"})
    void partlyEncodedSecretsAreMasked(String text) {
        assertThat(VALUES.masked("5% " + text + "%2")).isEqualTo("5% ***%2");
    }

    @Test
    void anHttpJobWithoutExpectCodeGetsAWarning() {
        assertThat(doubts("http", Map.of("url", "http://x/", "method", "GET")))
                .singleElement()
                .asString()
                .contains("no expectCode", "500");
        assertThat(doubts("http", Map.of("url", "http://x/", "method", "GET", "expectCode", "2xx")))
                .isEmpty();
    }

    @Test
    void wrongReferencesAreNamed() {
        Problems problems = new Problems();
        SecretUse.check("shell", Map.of("env", "A=1", "env_secrets", "A=db,b.c=db,D=a b"), problems);
        SecretUse.check("grpc", Map.of("body", "{\"a\":\"${secret:}\"}"), problems);
        SecretUse.check("http", Map.of("url", "http://x/${HOME}"), problems);
        assertThat(problems.list())
                .extracting(Problem::message)
                .containsExactly(
                        "\"a b\" cannot be the name of a secret",
                        "A is in env too; leave it out there",
                        "\"b.c\" cannot be the name of a variable: use letters, digits and underscores",
                        "\"\" cannot be the name of a secret");
    }

    @Test
    void referencesThatNothingReplacesAreDoubted() {
        Map<String, String> command = Map.of("command", "psql ${secret:db}", "shell", "true");
        Map<String, String> call = Map.of(
                "url", "http://x/${secret:db}", "method", "GET", "expectCode", "2xx", "expectBody", "${secret:db}");
        assertThat(doubts("shell", command))
                .containsExactly(
                        "nothing replaces ${secret:…} in command: a process gets secrets in variables, by env_secrets");
        assertThat(doubts("http", call))
                .containsExactly(
                        "nothing replaces ${secret:…} in expectBody: secrets can stand in url, headers, body, signingSecret and previousSigningSecret");
    }

    private static List<String> doubts(String executor, Map<String, String> config) {
        JobDefinition job = JobDefinition.named("a")
                .schedule("@manually")
                .executor(executor)
                .executorConfig(config)
                .build();
        return JobRules.doubts(job, name -> true).stream().map(Problem::message).toList();
    }

    @Test
    void whatIsMissingSaysWhy() {
        Map<String, String> config = Map.of("env_secrets", "A=db,B=more");
        assertThat(SecretUse.missing("shell", config, VALUES).orElseThrow()).contains("does not have the secret more");
        assertThat(SecretUse.missing("shell", config, new SecretValues(Map.of(), "no key")))
                .contains("no key");
        assertThat(SecretUse.missing("shell", Map.of("command", "true"), SecretValues.NONE))
                .isEmpty();
    }

    @Test
    void textsAreMaskedHoweverTheyWereWritten() {
        assertThat(VALUES.masked("p=a&b \"c\"/é or a&b \\\"c\\\"/é at a%26b%20%22c%22%2F%C3%A9"))
                .isEqualTo("p=*** or *** at ***");
        assertThat(VALUES.toString()).isEqualTo("[db, hook]");
    }
}
