package io.dkron.jaxrs.api.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobWarning;
import io.dkron.core.problem.Problem;
import io.dkron.core.processor.Processor;
import io.dkron.jaxrs.api.backup.BackupDoubts;
import io.dkron.server.service.cluster.Installed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WarningsTest {
    private static final ConfigKey COMMAND = new ConfigKey("command", true, false, "");
    private static final ConfigKey TIMEOUT = new ConfigKey("time_limit", false, false, "");
    private static final Offers OFFERS = new Offers(
            List.of(
                    new Installed("noop", List.of(), List.of("n1")),
                    new Installed("shell", List.of(COMMAND, TIMEOUT), List.of("n1"))),
            List.of(
                    new Installed("log", List.of(Processor.FORWARD), List.of("n1")),
                    new Installed("files", List.of(COMMAND, Processor.FORWARD), List.of("n1"))),
            new ClusterWarnings(List.of(ClusterWarningsTest.node(MemberStatus.ALIVE, Map.of())), "", true));

    private static List<String> of(JobDefinition definition, String... unknown) {
        Optional<Instant> next =
                Optional.of(Instant.EPOCH).filter(n -> !definition.schedule().endsWith("30 2 *"));
        List<JobWarning> slips = Stream.of(unknown)
                .map(text -> new JobWarning(new Problem("wat", text), text))
                .toList();
        return Warnings.messages(Warnings.of(new JobJson.Parsed(definition, slips, Optional.empty()), next, OFFERS));
    }

    @Test
    void eachWarningNamesItsField() {
        JobDefinition job = JobDefinition.named("a")
                .schedule("0 0 0 30 2 *")
                .executor("http")
                .ownerEmail("nobody")
                .executorConfig(Map.of("url", "http://a:b@localhost/", "timeout", "soon", "body", "${param:x}"))
                .build();
        assertThat(Warnings.of(new JobJson.Parsed(job, List.of(), Optional.empty()), Optional.empty(), OFFERS))
                .extracting(Problem::field)
                .containsOnly(
                        "owner_email",
                        "executor",
                        "executor_config.method",
                        "executor_config.timeout",
                        "executor_config.expectCode",
                        "executor_config.body",
                        "executor_config.url",
                        "schedule");
    }

    private static JobDefinition job(String schedule) {
        return JobDefinition.named("a").schedule(schedule).executor("noop").build();
    }

    @Test
    void eachDoubtIsToldOnce() {
        assertThat(of(job("@hourly"))).isEmpty();
        assertThat(of(job("*/5 * * * *"))).singleElement().asString().contains("five fields");
        assertThat(of(job("0 0 0 30 2 *"))).containsExactly("schedule 0 0 0 30 2 * will never fire");
        assertThat(of(job("@hourly"), "unknown field wat")).containsExactly("unknown field wat");
    }

    @Test
    void whatIsNotToFireIsNotSaidToNeverFire() {
        JobDefinition never = job("0 0 0 30 2 *");
        assertThat(of(never.with().disabled(true).build())).isEmpty();
        assertThat(of(job("@manually"))).isEmpty();
    }

    @Test
    void aKeyThatNobodyLooksAtIsToldWithTheNearestOne() {
        JobDefinition shell = job("@daily")
                .with()
                .executor("shell")
                .executorConfig(new TreeMap<>(Map.of("command", "date", "timelimit", "5s", "x", "")))
                .build();

        assertThat(of(shell))
                .containsExactly(
                        "unknown field executor_config.timelimit; did you mean time_limit?",
                        "unknown field executor_config.x");
        assertThat(of(shell.with().executor("noop").build())).isEmpty();
        assertThat(of(shell.with().executor("shel").build()))
                .containsExactly("no live member has executor shel", "executor shel; did you mean shell?");
    }

    @Test
    void processorsAndTheirKeysAreLookedAtToo() {
        JobDefinition job = job("@daily")
                .with()
                .processors(Map.of("files", new TreeMap<>(Map.of("comand", "x", "forward", "true"))))
                .build();
        JobDefinition others = job.with()
                .processors(Map.of("log", new TreeMap<>(Map.of("forwrd", "true", "other", "x"))))
                .build();

        assertThat(of(job)).containsExactly("unknown field processors.files.comand; did you mean command?");
        assertThat(of(others)).containsExactly("unknown field processors.log.forwrd; did you mean forward?");
        assertThat(of(job.with().processors(Map.of("file", new TreeMap<>())).build()))
                .containsExactly("no processor file is installed; did you mean files?");
    }

    @Test
    void aBackupIsLookedAtAsAWhole() {
        BackupDoubts doubts = new BackupDoubts(OFFERS);
        JobDefinition wrong = job("@daily").with().executor("nop").build();
        for (int i = 0; i < 25; i++) {
            doubts.look(new JobJson.Parsed(wrong, List.of(), Optional.empty()));
        }

        assertThat(doubts.warnings())
                .hasSize(20)
                .startsWith(
                        "job a: no live member has executor nop",
                        "job a: executor nop; did you mean noop?",
                        "job a occurs more than once: the last one counts")
                .endsWith("and 55 more warnings");
        assertThatThrownBy(doubts::refuseSlips).hasMessageStartingWith("jobs[1].name: is the same as in jobs[0]");
    }
}
