package io.dkron.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.container.LogCopier;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.SecretValues;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodLogsTest {
    private record FileSink(Path file, List<String> losses) implements RunContext.OutputSink {
        @Override
        public void write(byte[] bytes, int offset, int length) {
            throw new AssertionError("the copier writes to the file");
        }

        @Override
        public void lost(String why) {
            losses.add(why);
        }
    }

    private final Map<String, String> logs = new HashMap<>(Map.of(
            "fetch", "2027-01-01T10:00:00Z one\n2027-01-01T10:00:01Z no line feed",
            "main", "2027-01-01T10:00:02Z two\n"));
    private final Path folder;
    private final FileSink output;
    private boolean maySkip = true;

    PodLogsTest(@TempDir Path folder) {
        this.folder = folder;
        this.output = new FileSink(folder.resolve("output"), new ArrayList<>());
    }

    private void copy(boolean follow, String... containers) throws IOException, ApiException {
        try (PodLogs pod = new PodLogs(
                List.of(containers),
                (container, following) -> {
                    if (!logs.containsKey(container)) {
                        throw new ApiException(500, "HTTP status 500");
                    }
                    return new ByteArrayInputStream(logs.get(container).getBytes(StandardCharsets.UTF_8));
                },
                follow,
                maySkip ? Optional.of(output::lost) : Optional.empty())) {
            new LogCopier(output, folder, new SecretValues(Map.of(), "")).copy(pod, !follow);
        }
    }

    @Test
    void eachContainersLinesAreCopiedOnceAndInOrder() throws Exception {
        copy(true, "fetch");
        copy(true, "fetch", "main");
        copy(false, "fetch", "main");

        assertThat(output.file()).hasContent("one\nno line feed\ntwo\n");
        assertThat(output.losses()).isEmpty();
    }

    @Test
    void aRemovedLogOfAnInitContainerIsNamedAndSkipped() throws Exception {
        logs.put("fetch", "unable to retrieve container logs for containerd://1");

        copy(false, "fetch", "main");

        assertThat(output.file()).hasContent("two\n");
        assertThat(output.losses()).singleElement().asString().contains("init container fetch");
    }

    @Test
    void aRefusedLogOfAnInitContainerIsSkippedOnlyIfTheMachineServesTheLastOne() throws Exception {
        logs.remove("fetch");
        String main = logs.remove("main");
        assertThatThrownBy(() -> copy(false, "fetch", "main")).isInstanceOf(ApiException.class);
        assertThat(output.losses()).isEmpty();

        logs.put("main", main);
        copy(false, "fetch", "main");

        assertThat(output.file()).hasContent("two\n");
        assertThat(output.losses()).singleElement().asString().contains("init container fetch", "500");
    }

    @Test
    void anInitContainersLogThatComesLateStillBeginsTheOutput() throws Exception {
        maySkip = false;
        String init = logs.remove("fetch");
        assertThatThrownBy(() -> copy(true, "fetch", "main")).isInstanceOf(ApiException.class);
        logs.put("fetch", "unable to retrieve container logs for containerd://1");
        assertThatThrownBy(() -> copy(true, "fetch", "main")).hasMessageContaining("unable to retrieve");

        logs.put("fetch", init);
        copy(false, "fetch", "main");

        assertThat(output.file()).hasContent("one\nno line feed\ntwo\n");
        assertThat(output.losses()).isEmpty();
    }

    @Test
    void aRemovedLogOfTheLastContainerFailsTheReading() {
        logs.put("main", "unable to retrieve container logs for containerd://2");

        assertThatThrownBy(() -> copy(false, "fetch", "main")).hasMessageContaining("unable to retrieve");
    }
}
