package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CappedFieldWarningsTest {
    private static List<String> warnings(String fields) {
        String json = "{'name':'a','schedule':'@manually'," + fields + "}";
        Problems warnings = new Problems();
        CappedFieldWarnings.of(
                JobJson.parse(json.replace('\'', '"').getBytes(UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
                        .definition(),
                warnings);
        return warnings.list().stream().map(Problem::message).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'retries':1,'retry_delay':'5m','retry_max_delay':'1m' | retry_max_delay (1m) is below retry_delay, so each delay is 5m",
                "'retries':1,'retry_delay':'1s','retry_max_delay':'0s' | retry_max_delay (0s) is below retry_delay",
                "'retries':3,'retry_delay':'10s','retry_backoff':3,'retry_max_delay':'60s' | cuts the delays that retry_backoff gives",
                "'retries':2,'retry_delay':'5m','retry_max_delay':'5m','retry_backoff':3 | (5m) cuts the delays",
                "'timeout':'5m','executor':'http','executor_config':{'timeout':'30'} | executor_config.timeout (30s) cuts timeout (5m)",
                "'timeout':'1m','executor':'shell','executor_config':{'timeout':'2m'} | timeout (1m) cuts executor_config",
                "'timeout':'1h','expect':{'longest':'2h'} | before expect.longest (2h)",
                "'tasks':{'parallel':50,'limit':20} | cuts tasks.parallel to 20"
            })
    void aValueThatIsCutIsNamed(String fields, String warning) {
        assertThat(warnings(fields)).singleElement().asString().contains(warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'retries':1,'retry_delay':'5m'",
                "'retries':3,'retry_delay':'10s','retry_backoff':3",
                "'retries':5,'tasks':{},'retry_backoff':3",
                "'timeout':'5m','executor':'http'",
                "'retries':10",
                "'retries':25,'tasks':{'limit':5}",
                "'retries':10,'retry_delay':'1m'",
                "'retries':2,'retry_delay':'10s','retry_backoff':3",
                "'retries':9,'retry_delay':'10s','retry_backoff':3,'retry_max_delay':'10m'",
                "'retries':2147483647,'retry_delay':'5m','retry_backoff':3,'retry_max_delay':''",
                "'timeout':'10s','executor':'http'",
                "'timeout':'5m','executor':'http','executor_config':{'timeout':'0'}",
                "'timeout':'5m','executor':'grpc','executor_config':{'timeout':'300'}",
                "'timeout':'2h','executor':'shell','expect':{'longest':'1h'}"
            })
    void anOrdinaryJobGetsNone(String fields) {
        assertThat(warnings(fields)).isEmpty();
    }
}
