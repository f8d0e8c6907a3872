package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.ContainerKeys;
import io.dkron.core.job.ContainerConfig.Volume;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerConfigTest {
    private static final String DIGEST = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private static JobDefinition saved(Map<String, ?> config, Map<String, ?> params) {
        byte[] job = Json.write(Map.of(
                "name",
                "a",
                "schedule",
                "@manually",
                "executor",
                "docker",
                "executor_config",
                config,
                "params",
                params));
        return JobJson.parse(job, JobJson.Reading.of(Profile.V4, name -> false)).definition();
    }

    @Test
    void sharedMemoryMustFitIntoTheMemoryLimit() {
        assertThat(ContainerConfig.parse(Map.of("image", "a", "shm_size", "1GB", "mem_limit", "1GB"))
                        .orThrow()
                        .sharedMemory())
                .hasValue(1 << 30);
        assertThat(KubernetesConfig.parse(Map.of("image", "a", "shm_size", "2Gi", "mem_limit", "1Gi"))
                        .problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.field() + " " + problem.message())
                        .startsWith("shm_size must be at most mem_limit"));
    }

    @ParameterizedTest
    @CsvSource({
        "alpine, alpine, latest, docker.io",
        "team/app:1.2, team/app, 1.2, docker.io",
        "localhost/app, localhost/app, latest, localhost",
        "reg.example.com:5000/a/b, reg.example.com:5000/a/b, latest, reg.example.com:5000",
        "'[::1]:5000/a:7@" + DIGEST + "', '[::1]:5000/a', " + DIGEST + ", '[::1]:5000'"
    })
    void anImageHasARegistryAndAVersion(String text, String repository, String version, String registry) {
        ImageReference image = ImageReference.parse(text).orElseThrow();

        assertThat(image).isEqualTo(new ImageReference(repository, version));
        assertThat(image.registry()).isEqualTo(registry);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "image|''",
                "image|oci-archive:/etc/image.tar",
                "image|a/../../containers/json?",
                "image|Alpine",
                "command|a > b",
                "shell|perhaps",
                "init|perhaps",
                "volumes|../named:/data",
                "volumes|/a:/b:shared",
                "volumes|/a:/b:ro,rw",
                "volumes|/a:/b,ro",
                "volumes|/a:/b,",
                "volumes|/a:/b,/c:/b",
                "cwd|relative",
                "user|a b",
                "mem_limit|much",
                "shm_size|much",
                "shm_size|0",
                "cpus|0",
                "cpus|1e9",
                "pull|often",
                "start_timeout|0s",
                "env_secrets|no-variable",
                "registry_secret|a b",
                "privileged|true"
            })
    void aWrongValueIsNamedButAPluginsJobWithItIsStillSaved(String key, String value) {
        Map<String, String> config = new TreeMap<>(Map.of("image", "alpine"));
        config.put(key, value);

        assertThat(ContainerConfig.parse(config).problems())
                .extracting(Problem::field)
                .containsExactly(key);
        assertThat(saved(config, Map.of()).executorConfig()).isEqualTo(config);
    }

    @Test
    void eachKeyIsDescribed() {
        assertThat(ContainerKeys.all())
                .extracting(ConfigKey::name)
                .containsExactlyInAnyOrderElementsOf(ContainerConfig.KEYS);
    }

    @Test
    void theKeysOfDkronProAreRead() {
        ContainerConfig config = ContainerConfig.parse(Map.of(
                        "image", "alpine", "command", "echo \"a b\"", "env", "A=1,B=2", "volumes", "/a:/b, /c:/d:ro"))
                .orThrow();

        assertThat(config.command()).containsExactly("echo", "a b");
        assertThat(config.env()).containsExactly(Map.entry("A", "1"), Map.entry("B", "2"));
        assertThat(config.volumes()).containsExactly(new Volume("/a", "/b", true), new Volume("/c", "/d", false));
    }

    @Test
    void volumesHaveNamesAndOptionsAsInDockerRun() {
        assertThat(ContainerConfig.parse(Map.of("image", "alpine", "volumes", "/a:/b:ro,z,ro:/c:Z,rw,cache:/d"))
                        .orThrow()
                        .volumes())
                .containsExactly(
                        new Volume("/a", "/b", false, "z"),
                        new Volume("ro", "/c", true, "Z"),
                        new Volume("cache", "/d", true));
    }

    @Test
    void variablesMayBeAnObjectAndATextReachesAPluginUnchanged() {
        String text = "{\"A\":\"1,B=2\"}";

        assertThat(saved(Map.of("env", text), Map.of()).executorConfig()).containsEntry("env", text);
        assertThat(ShellEnv.parse(saved(Map.of("env", Json.read(text)), Map.of())
                        .executorConfig()
                        .get("env")))
                .isEqualTo(List.of(Map.entry("A", "1,B=2")));
    }

    @Test
    void aParameterCannotBecomeTheScriptOfAShellInTheEntrypoint() {
        Map<String, ?> params = Map.of("n", Map.of("type", "integer"));

        assertThat(saved(Map.of("entrypoint", "report", "command", "-c ${param:n}"), params)
                        .executor())
                .isEqualTo("docker");
        assertThatThrownBy(() -> saved(Map.of("entrypoint", "sh", "command", "-c ${param:n}"), params))
                .hasMessageContaining("would run the value as code");
    }

    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() {
        Map<String, String> given = Map.of(
                "image",
                "alpine:latest",
                "command",
                "date",
                "shell",
                "false",
                "pull",
                "missing",
                "start_timeout",
                "5m");
        assertThat(ContainerConfig.parse(given).orThrow())
                .isEqualTo(ContainerConfig.parse(Map.of("image", "alpine", "command", "date"))
                        .orThrow());
    }
}
