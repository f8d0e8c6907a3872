package io.dkron.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MisspeltVariablesTest {
    @ParameterizedTest
    @CsvSource({
        "DKRON_REQUIRE_LOGINS, DKRON_REQUIRE_LOGIN",
        "DKRON_REQUIRELOGIN, DKRON_REQUIRE_LOGIN",
        "DKRON_require-login, DKRON_REQUIRE_LOGIN",
        "DKRON_ENCRPYT, DKRON_ENCRYPT",
        "DKRON_BACKUPS_DIRS, DKRON_BACKUP_DIR"
    })
    void aNearMissNamesTheSettingButNotTheValue(String variable, String meant) {
        assertThat(MisspeltVariables.find(Map.of(variable, "hunter2")))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.field()).isEqualTo(variable);
                    assertThat(problem.message()).contains(meant).doesNotContain("hunter2");
                });
    }

    @Test
    void theServiceLinksOfKubernetesDoNoHarm() {
        Map<String, String> links = new HashMap<>();
        for (String service : List.of("DKRON", "DKRON_API", "DKRON_SERVER", "DKRON_HTTPS", "DKRON_RPC", "DKRON_UI")) {
            links.put(service + "_PORT", "tcp://10.0.0.1:8080");
            links.put(service + "_PORT_8080_TCP", "tcp://10.0.0.1:8080");
            links.put(service + "_PORT_8080_TCP_PORT", "8080");
            links.put(service + "_PORT_8080_TCP_ADDR", "10.0.0.1");
            links.put(service + "_PORT_8080_TCP_PROTO", "tcp");
            links.put(service + "_SERVICE_HOST", "10.0.0.1");
            links.put(service + "_SERVICE_PORT", "8080");
            links.put(service + "_SERVICE_PORT_HTTP", "8080");
        }
        assertThat(MisspeltVariables.find(links)).isEmpty();
    }

    @Test
    void settingsAndTheVariablesOfClientsRunsAndUsersAreAccepted() {
        Map<String, String> environment = new HashMap<>(Map.of("DKRON_REQUIRE_LOGINS", ""));
        List.of(Setting.values()).forEach(setting -> environment.put(setting.variable(), "x"));
        String others = "ADDR TOKEN TOKEN_FILE SERVERS APP APP_VERSION CLIENT_CERT_FILE CLIENT_KEY_FILE JAVA_OPTS MODE"
                + " OUTBOX JOB RETRY RESULT ATTEMPT TRIGGER PAYLOAD RUN_ID TASK_KEY FROM_PASSWORD TO_PASSWORD"
                + " STORE_PASSWORD SHUTDOWN_TIMEOUT VERSION DB_PASSWORD USER HOME";
        List.of(others.split(" ")).forEach(name -> environment.put("DKRON_" + name, "x"));
        assertThat(MisspeltVariables.find(environment)).isEmpty();
    }
}
