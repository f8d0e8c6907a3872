package io.dkron.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinQueryTest {
    @Test
    void quotesSurviveTheListAndTheWayIntoTheContainer() {
        String typed = "provider=k8s label_selector=\"app=dkron, tier in (a,b)\" namespace=jobs,10.0.0.1";
        Settings first = Settings.from(List.of(SettingSource.environment(Map.of("DKRON_RETRY_JOIN", typed))))
                .orThrow();
        Settings second = Settings.from(
                        name -> Optional.ofNullable(first.toProperties().get(name)))
                .orThrow();
        assertThat(second.joinAddresses()).containsExactly(new HostPort("10.0.0.1", 8946));
        assertThat(second.joinQueries())
                .containsExactly(new JoinQuery(
                        JoinQuery.Provider.K8S,
                        Map.of("label_selector", "app=dkron, tier in (a,b)", "namespace", "jobs")));
        assertThat(second.toString()).doesNotContain("tier");
    }

    @ParameterizedTest
    @CsvSource({
        "provider=linode api_token=hush, linode is not supported",
        "provider=aws secret_access_key=hush, needs tag_key and tag_value",
        "provider=gce tag=hush, has no key tag",
        "provider=gce tag_value=a hush, double quotes",
        "provider=gce tag_value=\"hush, double quotes",
        "provider=aws tag_key=a tag_value=b service=ecs, only ec2",
        "provider=gce tag_value=a tag_value=hush, twice"
    })
    void aMistakeIsNamedWithoutValues(String text, String reason) {
        assertThatThrownBy(() -> JoinQuery.parse(text))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hush");
    }
}
