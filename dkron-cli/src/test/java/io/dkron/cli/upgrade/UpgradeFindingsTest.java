package io.dkron.cli.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.client.Answer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings that need several nodes. {@code UpgradeCheckIT} has the others. */
class UpgradeFindingsTest {
    private final UpgradeFindings findings = new UpgradeFindings();

    @ParameterizedTest
    @CsvSource({
        "10.0.0.2, alive, false, false, true",
        "10.0.0.2, alive, true, true, false",
        "10.0.0.2, left, false, true, false",
        "127.0.0.2, alive, false, false, false",
        "127.0.0.2, failed, false, true, true"
    })
    void aClusterNeedsAKeyOnANetworkOrWithALogin(
            String address, String state, boolean key, boolean login, boolean needs) {
        String members = "[{'Name': 'a', 'Addr': '%1$s'}, {'Name': 'b', 'Addr': '%1$s', 'statusText': '%2$s'}]";

        findings.checkMembers(objects(members.formatted(address, state)), key, login);

        assertThat(findings.all().containsKey(UpgradeAdvice.NO_CLUSTER_KEY)).isEqualTo(needs);
    }

    @Test
    void onlyResultsOfOneRunOfAParentMustBeEqual() {
        String executions =
                "[{'success': true, 'group': 1, 'result': {'a': '1'}}, {'success': true, 'group': %d, 'result': {'a': '2'}}]";
        List<Map<String, Object>> jobs = objects(
                "[{'name': 'one-run', 'dependent_jobs': ['x']}, {'name': 'two-runs', 'dependent_jobs': ['x']}, {'name': 'last'}]");

        findings.checkExecutions(jobs.get(0), objects(executions.formatted(1)));
        findings.checkExecutions(jobs.get(1), objects(executions.formatted(2)));
        findings.checkExecutions(jobs.get(2), objects(executions.formatted(1)));

        assertThat(findings.all().get(UpgradeAdvice.DIFFERING_RESULTS)).containsExactly("one-run");
    }

    private static List<Map<String, Object>> objects(String json) {
        return new Answer(200, Map.of(), json.replace('\'', '"').getBytes(UTF_8)).objects();
    }
}
