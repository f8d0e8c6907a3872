package io.dkron.core.notification;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobLink;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The default mail, and the ready-made chat messages. */
class NoticeSummaryTest {
    private static final Instant START = Instant.parse("2026-03-01T02:00:00Z");
    private static final NoticeSummary.Context CONTEXT =
            new NoticeSummary.Context("https://cron.example.com/dkron/", ZoneOffset.UTC);
    private static final String RUN_PAGE = "https://cron.example.com/dkron/ui/jobs/backup/runs/7-a1";
    private static final JobDefinition JOB = JobDefinition.named("backup")
            .displayName("Nightly backup")
            .schedule("0 0 3 * * *")
            .timezone("Europe/Berlin")
            .owner("Platform")
            .set(JobFields.DESCRIPTION, "Copies the database.")
            .set(JobFields.LINKS, List.of(new JobLink("Runbook", "https://wiki.example.com/backup")))
            .build();

    @Test
    void theMailOfAFailureSaysWhatWhereWhenAndWhy() {
        assertThat(failure(JOB, "exit status 3\ncopying\r\n\u001b[31mdisk full\u001b[0m\n")
                        .text())
                .isEqualTo("""
                        Failed: backup

                        Job:      backup (Nightly backup)
                        Node:     a1
                        Started:  2026-03-01 03:00:00 CET
                        Duration: 2m5s
                        Reason:   exit code 3
                        Owner:    Platform

                        Copies the database.

                        Open the run: https://cron.example.com/dkron/ui/jobs/backup/runs/7-a1
                        Runbook: https://wiki.example.com/backup

                        Last lines of the output:
                            exit status 3
                            copying
                            disk full
                        """);
    }

    @Test
    void theMailOfAnAlertLeadsToTheJob() {
        Notice.Subject subject = new Notice.Subject(
                JOB.name(),
                new ExecutionId(7, "longest"),
                7,
                "",
                ExecutionState.FAILED,
                START,
                Optional.empty(),
                List.of(),
                0,
                "Alert: backup has run for more than 1h");
        Notice alert = new Notice(Channel.MAIL, Moment.ALERT, subject, "", 0, START, false);

        assertThat(NoticeSummary.of(alert, Optional.empty(), Optional.of(JOB), CONTEXT)
                        .text())
                .isEqualTo("""
                        Alert: backup has run for more than 1h

                        Job:      backup (Nightly backup)
                        Schedule: 0 0 3 * * *
                        Since:    2026-03-01 03:00:00 CET
                        Owner:    Platform

                        Copies the database.

                        Open the job: https://cron.example.com/dkron/ui/jobs/backup
                        Runbook: https://wiki.example.com/backup
                        """);
    }

    @Test
    void withoutAPublicUrlAJobOrAnExecutionItHasWhatIsKnown() {
        Notice notice = notice(run("", Termination.NONE));

        assertThat(NoticeSummary.of(
                                notice,
                                Optional.empty(),
                                Optional.empty(),
                                new NoticeSummary.Context("", ZoneOffset.UTC))
                        .text())
                .isEqualTo("""
                        Failed: backup

                        Job:      backup
                        Node:     a1
                        Started:  2026-03-01 02:00:00 UTC
                        Duration: 2m5s
                        """);
    }

    @ParameterizedTest
    @CsvSource({"TIMEOUT, timeout", "MEMORY_LIMIT, memory limit exceeded", "ERROR, first line", "NO_TARGET, first line"
    })
    void theReasonIsTheLimitOrElseTheErrorLine(Termination.Reason reason, String expected) {
        Execution run = run("first line\nsecond line\n", Termination.of(reason));

        assertThat(NoticeSummary.of(notice(run), Optional.of(run), Optional.of(JOB), CONTEXT)
                        .facts())
                .contains(new NoticeSummary.Fact("Reason", expected));
    }

    @Test
    void aLongOutputKeepsItsEnd() {
        String output =
                IntStream.range(0, 10_000).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());

        assertThat(failure(JOB, output).output()).hasSize(30).endsWith("line 9999");
    }

    @ParameterizedTest
    @EnumSource
    void aChatMessageHasTheSameFacts(ChatFormat format) {
        assertThat(String.join("\n", strings(body(format, failure(JOB, "exit status 3\ndisk full\n")), "")))
                .contains("Failed: backup", "a1", "2026-03-01 03:00:00 CET", "2m5s", "exit code 3", "disk full")
                .contains("Copies the database.", RUN_PAGE, "https://wiki.example.com/backup");
    }

    @ParameterizedTest
    @EnumSource(ChatFormat.class)
    void aTitleThatIsCutAlsoAppearsWhole(ChatFormat format) {
        String title = "Alert: backup has " + "many ".repeat(60) + "lost runs. Free them with: dkron job settle backup";
        NoticeSummary alert =
                new NoticeSummary(title, ExecutionState.FAILED, List.of(), List.of(), "", Optional.empty(), List.of());

        assertThat(String.join("\n", strings(body(format, alert), ""))).contains(title);
    }

    /** The characters that grow most: by JSON, by UTF-8, by Markdown's escapes, and by Slack's. */
    @ParameterizedTest
    @ValueSource(strings = {"x", "\"", "€", "😀", "*", "&", "x\n"})
    void theLargestMessagesStayWithinTheServicesLimits(String unit) {
        String large = unit.repeat(4_000);
        JobLink link = new JobLink(unit.repeat(100), "https://example.com/" + "x".repeat(900));
        JobDefinition job = JOB.with()
                .displayName(large)
                .owner(large)
                .set(JobFields.DESCRIPTION, large)
                .set(JobFields.LINKS, Collections.nCopies(10, link))
                .build();
        Execution run = run(unit.repeat(50_000), Termination.NONE);
        Notice notice = notice(run);
        NoticeSummary summary = NoticeSummary.of(
                notice.with(notice.subject().saying(large)), Optional.of(run), Optional.of(job), CONTEXT);

        Map<String, Object> slack = body(ChatFormat.SLACK, summary);
        assertThat(strings(((List<?>) slack.get("blocks")).get(0), "text"))
                .singleElement()
                .asString()
                .hasSizeLessThanOrEqualTo(150);
        assertThat(strings(slack, "text")).allSatisfy(text -> assertThat(text).hasSizeBetween(1, 3_000));

        assertThat(ChatFormat.TEAMS.render(summary)).hasSizeLessThan(28_000);
        assertThat(strings(body(ChatFormat.TEAMS, summary), "url"))
                .hasSizeBetween(1, 6)
                .startsWith(RUN_PAGE);

        Map<String, Object> discord = body(ChatFormat.DISCORD, summary);
        int total = 0;
        for (var limit : Map.of("title", 256, "description", 4_096, "name", 256, "value", 1_024)
                .entrySet()) {
            for (String text : strings(discord, limit.getKey())) {
                assertThat(text).hasSizeBetween(1, limit.getValue());
                total += text.length();
            }
        }
        assertThat(total).isLessThanOrEqualTo(6_000);
        assertThat(strings(discord, "url")).containsExactly(RUN_PAGE);
        assertThat(strings(List.of(slack, discord), ""))
                .allMatch(UTF_8.newEncoder()::canEncode)
                .noneMatch(text -> text.contains("\uFFFD"));
    }

    @Test
    void usersTextIsNeitherMarkupNorAMention() {
        String hostile = "<!channel> @everyone [pay](https://evil.example) **now**";
        JobDefinition job =
                JOB.with().owner(hostile).set(JobFields.DESCRIPTION, hostile).build();
        Execution run = run("```\n" + hostile, Termination.NONE);
        Notice notice = notice(run);
        NoticeSummary summary = NoticeSummary.of(
                notice.with(notice.subject().saying(hostile)), Optional.of(run), Optional.of(job), CONTEXT);

        Map<String, Object> slack = body(ChatFormat.SLACK, summary);
        assertThat(slack.get("text")).asString().startsWith("&lt;!channel&gt;");
        assertThat(strings(slack, "type")).doesNotContain("mrkdwn", "section");

        assertThat(strings(body(ChatFormat.TEAMS, summary), "type")).doesNotContain("TextBlock", "FactSet");

        Map<String, Object> discord = body(ChatFormat.DISCORD, summary);
        String escaped = "\\<!channel\\> @everyone \\[pay\\](https://evil.example) \\*\\*now\\*\\*";
        assertThat(strings(discord, "description")).containsExactly(escaped + "\n```\n'''\n" + hostile + "\n```");
        assertThat(strings(discord, "value")).contains(escaped);
        assertThat(discord.get("allowed_mentions")).isEqualTo(Map.of("parse", List.of()));
    }

    @Test
    void aStoredLinkThatIsNoWebAddressIsLeftOut() {
        JobDefinition job = JOB.with()
                .set(JobFields.LINKS, List.of(new JobLink("Run", "javascript:alert(1)")))
                .build();

        assertThat(failure(job, "").links()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "http://cron:8080,false",
        "http://my_cron/a.b,false",
        "http://[::1],false",
        "http://10.0.0.1:80,true",
        "https://a.example,true"
    })
    void discordGetsALinkWithoutADotInItsHostAsText(String url, boolean linksTitle) {
        Execution run = run("", new Termination(Optional.empty(), OptionalInt.empty()));
        Map<String, Object> body = body(
                ChatFormat.DISCORD,
                NoticeSummary.of(
                        notice(run),
                        Optional.of(run),
                        Optional.of(JOB),
                        new NoticeSummary.Context(url, ZoneOffset.UTC)));

        assertThat(strings(body, "url")).hasSize(linksTitle ? 1 : 0);
        assertThat(strings(body, ""))
                .filteredOn(text -> text.contains(url + "/ui/jobs/backup"))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 26, 250})
    void aBacklogListsEachNoticeWithinTheLimits(int length) {
        Notice one = notice(run("", new Termination(Optional.empty(), OptionalInt.empty())));
        List<Notice> waiting = IntStream.range(100, 300)
                .mapToObj(n -> one.with(one.subject().saying(n + "語".repeat(length))))
                .toList();
        List<Notice> listed = waiting.subList(0, BacklogSummary.fitting(waiting));
        NoticeSummary summary = BacklogSummary.of(listed, CONTEXT);

        for (ChatFormat format : ChatFormat.values()) {
            byte[] sent = format.renderBacklog(summary);
            assertThat(sent.length).isLessThan(28_000);
            assertThat(strings(Json.read(sent), "")).allMatch(text -> text.length() <= 4_096);
            assertThat(String.join("\n", strings(Json.read(sent), "")))
                    .contains(listed.stream()
                            .map(each -> each.subject().headline())
                            .toList());
        }
    }

    @Test
    void aBacklogCountsEqualLinesAndEndsWithTheLatest() {
        Notice failed = notice(run("", new Termination(Optional.empty(), OptionalInt.empty())));
        Notice recovered = failed.with(failed.subject().saying("Recovered: backup"));

        assertThat(BacklogSummary.of(List.of(failed, recovered, failed), CONTEXT)
                        .output())
                .containsExactly("Recovered: backup", "Failed: backup (2 times)");
    }

    private static Map<String, Object> body(ChatFormat format, NoticeSummary summary) {
        return Json.readObject(format.render(summary));
    }

    /** The strings under this key at any depth; all strings for an empty key. */
    private static List<String> strings(Object json, String key) {
        List<String> found = new ArrayList<>();
        if (json instanceof List<?> list) {
            list.forEach(each -> found.addAll(strings(each, key)));
        } else if (json instanceof Map<?, ?> object) {
            object.forEach((name, value) -> {
                if (value instanceof String text && (key.isEmpty() || key.equals(name))) {
                    found.add(text);
                }
                found.addAll(strings(value, key));
            });
        }
        return found;
    }

    private static NoticeSummary failure(JobDefinition job, String output) {
        Execution run = run(output, new Termination(Optional.of(Termination.Reason.EXIT_CODE), OptionalInt.of(3)));
        return NoticeSummary.of(notice(run), Optional.of(run), Optional.of(job), CONTEXT);
    }

    private static Notice notice(Execution run) {
        return new Notice(Channel.MAIL, Moment.END, Notice.about(run, List.of(run)), "", 0, START, false);
    }

    private static Execution run(String output, Termination termination) {
        return new Execution(
                        new ExecutionId(7, "a1"),
                        new JobName("backup"),
                        new RunKey("uid", "due:1", "a1", 1),
                        7,
                        Trigger.SCHEDULE,
                        Optional.of(START),
                        Optional.empty(),
                        ExecutionState.FAILED,
                        START,
                        Optional.of(START.plusMillis(125_400)),
                        "j1",
                        false,
                        OutputTail.whole(output.getBytes(UTF_8)))
                .with()
                .termination(termination)
                .build();
    }
}
