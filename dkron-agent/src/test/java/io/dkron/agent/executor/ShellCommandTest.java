package io.dkron.agent.executor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShellCommandTest {
    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() throws ShellCommand.CannotRunException {
        SortedMap<String, String> omitted = new TreeMap<>(Map.of("command", "date"));
        SortedMap<String, String> given = new TreeMap<>(omitted);
        given.putAll(Map.of("shell", "false", "timeout", "0", "cwd", System.getProperty("user.dir")));

        assertThat(ShellCommand.of(given, "a", Map.of(), new Accounts()))
                .isEqualTo(ShellCommand.of(omitted, "a", Map.of(), new Accounts()));
    }
}
