package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InheritedEnvironmentTest {
    @Test
    void whatTheNodeHasStaysAndWhatIsMissingIsAdded() {
        Map<String, String> bare = new HashMap<>(Map.of("PATH", "/bin"));
        new InheritedEnvironment(Optional.empty(), "").apply(bare);
        assertThat(bare)
                .containsEntry("HOME", System.getProperty("user.home"))
                .containsEntry("USER", System.getProperty("user.name"))
                .containsEntry("LOGNAME", System.getProperty("user.name"))
                .containsEntry("SHELL", "/bin/sh")
                .containsEntry("PATH", "/bin")
                .hasSize(5);
        Map<String, String> full = Map.of("HOME", "/h", "USER", "u", "LOGNAME", "l", "SHELL", "s", "LC_ALL", "de_DE");
        Map<String, String> kept = new HashMap<>(full);
        new InheritedEnvironment(Optional.empty(), "").apply(kept);
        assertThat(kept).isEqualTo(full);
    }

    @Test
    void aNodeThatAJobStartedDoesNotPassOnTheVariablesOfThatRun() {
        Map<String, String> environment = new HashMap<>(
                Map.of("DKRON_PARAM_LIMIT", "5", "DKRON_FROM_A_ROWS", "1", "DKRON_RESULT", "/r", "DKRON_ADDR", "a"));
        environment.putAll(Map.of("DKRON_TASK_KEY", "k", "DKRON_TASK_ID", "1", "DKRON_PAYLOAD", "/p"));
        new InheritedEnvironment(Optional.empty(), "").apply(environment);
        assertThat(environment.keySet())
                .filteredOn(name -> name.startsWith("DKRON_"))
                .containsExactly("DKRON_ADDR");
    }

    @Test
    void jobsGetTheLocaleThatTheNodeWasStartedWith() {
        Map<String, String> environment = new HashMap<>(Map.of("LC_ALL", "C.UTF-8", "LANG", "de_DE"));
        new InheritedEnvironment(Optional.of("POSIX"), "").apply(environment);
        assertThat(environment).containsEntry("LC_ALL", "POSIX").containsEntry("LANG", "de_DE");
        new InheritedEnvironment(Optional.of(""), "").apply(environment);
        assertThat(environment).doesNotContainKey("LC_ALL").containsEntry("LANG", "de_DE");
    }

    @Test
    void secretsOfTheNodeAreNotInheritedInAnySpelling() {
        Map<String, String> node = Map.of(
                "DKRON_ENCRYPT",
                "a",
                "dkron.mail-password",
                "b",
                "app.mode",
                "c",
                "DKRON_SERVER",
                "true",
                "PATH",
                "/bin");
        Map<String, String> environment = new HashMap<>(node);
        new InheritedEnvironment(Optional.empty(), "").apply(environment);
        assertThat(environment)
                .containsKeys("app.mode", "DKRON_SERVER", "PATH")
                .doesNotContainKeys("DKRON_ENCRYPT", "dkron.mail-password");
    }
}
