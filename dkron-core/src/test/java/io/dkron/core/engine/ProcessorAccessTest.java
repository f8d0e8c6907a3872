package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessorAccessTest {
    private static final String LIMITED = "edit@dkron_server=any:billing-*";

    private final Bench bench = Bench.led();

    @ParameterizedTest
    @CsvSource({
        "files, log_dir, dkron.data",
        "files, log_dir, /var/log/dkron/../../lib/dkron",
        "files, log_dir, ' '",
        "files, file_mode, 0666",
        "syslog, address, unix:///run/other.sock",
        "syslog, ca_file, dkron.data/ca.pem",
        "fluent, host, logs.example",
        "fluent, port, 8080",
        "plugin, tag, any"
    })
    void onlyAnEditorWithoutLimitsChoosesADestination(String processor, String key, String value) {
        JobDefinition.Builder job = job(processor, key + "=" + value);
        String field = "processors." + processor + "." + key;

        assertThat(refusedFields(LIMITED, job, false)).containsExactly(field);
        assertThat(refusedFields(LIMITED, job, true)).containsExactly(field);
        assertThat(refusedFields("edit@team=billing", job, false)).containsExactly(field);
        assertThat(refusedFields("read", job, true)).isEmpty();
        assertThat(refusedFields("edit", job, false)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"files, log_dir=", "log, forward=true", "syslog, tag=a", "fluent, ack=false", "plugin, forward=true"})
    void aLimitedEditorUsesDefaultDestinations(String processor, String setting) {
        assertThat(refusedFields(LIMITED, job(processor, setting), false)).isEmpty();
    }

    @Test
    void aLimitedEditorKeepsOrRemovesAStoredDestinationButCannotChangeIt() {
        bench.save(job("fluent", "host=logs", "port=1"));

        assertThat(refusedFields(
                        LIMITED, job("fluent", "host=logs", "port=1", "tag=a").owner("anna"), false))
                .isEmpty();
        assertThat(refusedFields(LIMITED, job("fluent", "host=logs", "port=2"), false))
                .isNotEmpty();
        assertThat(refusedFields(LIMITED, job("fluent", "port=1"), false)).isNotEmpty();
        assertThat(refusedFields(LIMITED, job("fluent"), false)).isEmpty();
    }

    private static JobDefinition.Builder job(String processor, String... settings) {
        TreeMap<String, String> config = new TreeMap<>();
        Stream.of(settings).map(text -> text.split("=", 2)).forEach(pair -> config.put(pair[0], pair[1]));
        return Bench.manual("billing-1")
                .tags(new TreeMap<>(Map.of("team", "billing")))
                .processors(Map.of(processor, config));
    }

    private List<String> refusedFields(String grant, JobDefinition.Builder job, boolean dryRun) {
        Request request =
                bench.request().by(new Caller("anna", List.of(Grant.parse(grant).orElseThrow())));
        bench.step(new Event.Save(bench.now, request, job.build(), List.of(), Condition.NONE, false, dryRun));
        Outcome outcome = bench.answer(request);
        return outcome.done()
                ? List.of()
                : ((Outcome.Invalid) outcome)
                        .problems().stream().map(Problem::field).toList();
    }
}
