package io.dkron.tests.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.OpenApiValidator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The check that the tests' client applies to every response does notice differences. */
class OpenApiValidatorIT {
    private static List<String> differences(String path, int status, String type, String body) {
        return OpenApiValidator.ofThisBuild().differences("GET", path, status, type, body.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/jobs/a?pretty | 200 | application/json         | {"name":"a","colour":"red"}  | colour
            /v1/jobs/a        | 200 | application/json         | {"name":"a","retries":"2"}   | /retries
            /v1/jobs/a        | 200 | application/json         | {"name":"a","owner":null}    | /owner
            /v1/jobs/a        | 200 | application/json         | {"name":"a","next":"today"}  | /next
            /v1/busy          | 200 | application/json         | [{"state":"asleep"}]         | /0/state
            /v1/jobs/a        | 202 | application/json         | {"name":"a"}                 | no such status
            /v1/jobs/a        | 200 | text/plain               | a                            | no such media type
            /v1/jobs/a        | 404 | application/problem+json | {"status":"404"}             | /status
            /v1/colours       | 200 | application/json         | []                           | no such operation
            """)
    void aDifferenceIsNamed(String path, int status, String type, String body, String named) {
        assertThat(differences(path, status, type, body))
                .singleElement()
                .asString()
                .contains(named);
    }

    @Test
    void anEmptyMapWithinAFieldMayBeNull() {
        assertThat(differences("/v1/jobs/a", 200, "application/json", "{\"name\":\"a\",\"hook\":{\"params\":null}}"))
                .isEmpty();
    }
}
