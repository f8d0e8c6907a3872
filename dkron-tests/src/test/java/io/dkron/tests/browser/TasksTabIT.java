package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The tab Tasks of a job's page. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class TasksTabIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String JOB = "/v1/jobs/tab-tasks";

    private final DkronProcess server = SharedServer.get();
    private final Api api = server.api();
    private final Visitor visitor = new Visitor(server.url());

    @TempDir
    Path files;

    /** A job with open tasks cannot be deleted. */
    @AfterEach
    void cleanUp() {
        visitor.close();
        await().atMost(TIMEOUT).until(() -> {
            Stream.of("cancel-scheduled", "cancel-failed")
                    .forEach(change -> api.post(JOB + "/task-changes", "{\"change\":\"" + change + "\"}"));
            return api.delete(JOB).status() != 409;
        });
    }

    private void add(String tasks) {
        Assertions.assertThat(api.post(JOB + "/tasks", "[" + tasks.replace('\'', '"') + "]")
                        .status())
                .isEqualTo(200);
    }

    private void awaitCount(String state, int count) {
        await().atMost(TIMEOUT)
                .until(() ->
                        api.get(JOB + "/tasks").json().at("/counts/" + state).asInt() == count);
    }

    private String state(String key) {
        return api.get(JOB + "/tasks/" + key).json().path("state").asText();
    }

    private void confirm(String question) {
        assertThat(visitor.at("dialog")).containsText(question);
        visitor.at("dialog button[type=submit]").click();
    }

    @Test
    void tasksAreFoundRetriedAddedAndCancelled() throws IOException {
        ObjectNode job = Api.shell(
                "tab-tasks",
                "@manually",
                "echo $DKRON_TASK_KEY $(cat $DKRON_PAYLOAD); echo never >$DKRON_RETRY; test -e " + files + "/mended");
        job.put("retries", 3);
        job.putObject("tags");
        job.putObject("tasks");
        api.post("/v1/jobs", job.toString());
        add("{'key':'mail-a','payload':'<i>refused</i>'},{'key':'mail-b','payload':'<i>refused</i>'},"
                + "{'key':'mail+c','payload':'no address'}");
        add(IntStream.rangeClosed(1, 51)
                .mapToObj(i -> "{'key':'later-" + i + "','in':'" + i + "h'}")
                .collect(Collectors.joining(",")));
        awaitCount("failed", 3);

        visitor.open("/ui/jobs/tab-tasks");
        assertThat(visitor.at(".schedule-words")).hasText("when a task is due, or when started by hand");
        assertThat(visitor.at(".history a[href*='task=mail-a']")).hasText("mail-a");
        visitor.at(".tabs >> text=Tasks").click();
        assertThat(visitor.at(".situation")).containsText("Tasks: 51 scheduled, 3 failed.");
        findAFailedTask();
        retryOneGroupAndDiscardTheOther();
        addATaskThatWaits();
        pageAndCancelAll();
        deleteTheEndedTasks();
        runATaskNowThatRefusesItsRetry();
        visitor.heardNoComplaint();
    }

    @Test
    void discardingLeavesATaskThatFailedWhileTheDialogWasOpen() {
        ObjectNode job = Api.shell("tab-tasks", "@manually", "test $DKRON_TASK_KEY = good");
        job.putObject("tags");
        job.putObject("tasks");
        api.post("/v1/jobs", job.toString());
        add("{'key':'shown'}");
        awaitCount("failed", 1);
        add("{'key':'good'}");
        awaitCount("success", 1);
        visitor.open("/ui/jobs/tab-tasks?tab=tasks&state=failed");
        assertThat(visitor.at(".job-head .chip").first()).hasText("failed");
        visitor.at(".task-failures .task-bar button").last().click();

        add("{'key':'later'}");
        awaitCount("failed", 2);
        confirm("Discard 1 failed task?");

        awaitCount("cancelled", 1);
        await().atMost(TIMEOUT).until(() -> !api.get(JOB + "/tasks").json().has("under_way"));
        Assertions.assertThat(state("later")).isEqualTo("failed");

        visitor.open("/ui/jobs/tab-tasks?tab=tasks&task=later");
        visitor.at(".task-found").getByText("Discard").click();
        api.post(JOB + "/tasks?replace", "[{\"key\":\"later\",\"in\":\"1h\"}]");
        confirm("Discard 1 failed task?");
        assertThat(visitor.at(".note.is-failed")).containsText("has changed meanwhile");
        Assertions.assertThat(state("later")).isEqualTo("scheduled");
    }

    private void findAFailedTask() {
        visitor.page.getByLabel("Key of a task").fill("mail+c");
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.at(".task-found")).containsText("Payload\"no address\"");
        visitor.findsItAccessible();

        visitor.at(".task-found dd a").click();
        assertThat(visitor.at("dk-run .log")).containsText("no address");
        visitor.at("dk-run a:has-text('mail+c')").click();
        assertThat(visitor.at(".task-found .chip")).hasText("failed");
    }

    private void retryOneGroupAndDiscardTheOther() throws IOException {
        visitor.at(".task-counts [data-state=failed]").click();
        Locator groups = visitor.at(".task-failures li");
        assertThat(groups).containsText(new String[] {"\u2026 \"<i>refused</i>\"", "no address"});
        visitor.findsItAccessible();
        visitor.photograph("tasks");
        Files.createFile(files.resolve("mended"));
        groups.first().getByText("Retry").click();
        confirm("Retry 2 failed tasks?");
        awaitCount("success", 2);

        assertThat(groups).hasCount(1);
        groups.getByText("Discard").click();
        confirm("Discard 1 failed task?");
        assertThat(visitor.at(".task-found .chip")).hasText("cancelled");
        Assertions.assertThat(Stream.of("mail-a", "mail-b", "mail%2Bc").map(this::state))
                .containsExactly("success", "success", "cancelled");
    }

    private void addATaskThatWaits() {
        api.post(JOB + "/toggle");
        visitor.at("button:text-is('Add task')").click();
        visitor.at("dialog input").first().fill("by-hand");
        visitor.at("dialog textarea").fill("{\"id\": 12345678901234567890}");
        visitor.at("dialog button[type=submit]").click();

        assertThat(visitor.at(".task-found pre")).containsText("\"id\": 12345678901234567890");
        assertThat(visitor.at(".situation"))
                .containsText(Pattern.compile("Due tasks are waiting.*: the job is disabled"));
        assertThat(visitor.at(".task-age [data-since]")).hasCount(1);
        Assertions.assertThat(api.get("/metrics").text())
                .contains("dkron_job_tasks{job_name=\"tab-tasks\",state=\"scheduled\"} 52");
    }

    private void pageAndCancelAll() {
        visitor.at(".task-counts [data-state=scheduled]").click();
        assertThat(visitor.at("#h-task-list")).hasText("Scheduled tasks");
        visitor.at("text=Next page").click();
        assertThat(visitor.at(".task-list tbody a")).hasText(new String[] {"later-50", "later-51"});
        visitor.page.setViewportSize(390, 844);
        visitor.page.reload();
        assertThat(visitor.at(".task-list tbody a")).hasText(new String[] {"later-50", "later-51"});
        visitor.needsNoSidewaysScrolling();

        visitor.at("button:text-is('Cancel all')").click();
        confirm("Cancel 52 scheduled tasks?");
        assertThat(visitor.at(".task-counts [data-state=cancelled] strong")).hasText("53");
    }

    /** With no task open: the page would ask for it after its deletion, and the browser reports each 404. */
    private void deleteTheEndedTasks() {
        visitor.page.setViewportSize(1280, 800);
        visitor.open("/ui/jobs/tab-tasks?tab=tasks");
        visitor.at(".task-counts [data-state=success]").click();
        assertThat(visitor.at("#h-task-list")).containsText("Successful");
        visitor.photograph("tasks-ended");
        visitor.at("button:text-is('Delete all ended')").click();
        confirm("Delete 55 ended tasks?");
        awaitCount("success", 0);
        awaitCount("cancelled", 0);
    }

    private void runATaskNowThatRefusesItsRetry() throws IOException {
        Files.delete(files.resolve("mended"));
        api.post(JOB + "/toggle");
        add("{'key':'mail-a','in':'72h'}");
        visitor.open("/ui/jobs/tab-tasks?tab=tasks&task=mail-a");
        visitor.at(".task-found button:text-is('Run now')").click();
        confirm("Run 1 scheduled task now?");
        awaitCount("failed", 1);
        Assertions.assertThat(
                        api.get(JOB + "/tasks/mail-a").json().path("attempts").asInt())
                .isEqualTo(1);

        visitor.at(".task-found dd a").click();
        assertThat(visitor.at("dk-run")).containsText("none, this failure is final");
        visitor.photograph("run-final");
    }
}
