package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.ApiRequest;
import io.dkron.client.DkronClient;
import io.dkron.client.Execution;
import io.dkron.client.Job;
import io.dkron.client.JsonMap;
import io.dkron.core.testing.Claims;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.LoginServer;
import io.dkron.tests.support.Manual;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real applications that reach a server through nginx, with a token that may only work. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class JavaApplicationsIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String IN_BOTH_RELEASES = """
            @DkronJob(schedule = "@every 1s")
            void kept(JobRun run) throws Exception {
                write("kept", run.scheduledAt());
            }

            @DkronJob
            void slow() throws Exception {
                Files.createFile(Path.of(System.getenv("SHARED"), "begun"));
                while (!Files.exists(Path.of(System.getenv("SHARED"), "gate"))) {
                    Thread.sleep(20);
                }
            }
            """;
    private static final String FIRST = IN_BOTH_RELEASES + """
            @DkronJob(schedule = "${changed.schedule:@daily}") void changed() {}
            @DkronJob(schedule = "@every 1s") void removed() {}""";
    private static final String SECOND = IN_BOTH_RELEASES + """
            @DkronJob(schedule = "@weekly", retries = 3) void changed() {}
            @DkronJob(schedule = "@every 1s") void added() {}""";

    private static LibraryInstallation libraries;
    private static ReverseProxy proxy;
    private static DkronClient admin;

    @TempDir
    Path folder;

    private final List<Application> started = new ArrayList<>();
    private final String tokenName = "worker-" + UUID.randomUUID();
    private final Map<String, String> settings = new HashMap<>();
    private String app;

    @BeforeAll
    static void install() throws IOException {
        proxy = ReverseProxy.before(LoginServer.get().url());
        admin = DkronClient.builder(proxy.url()).token(LoginServer.admin()).build();
        libraries = new LibraryInstallation();
    }

    @AfterAll
    static void uninstall() throws IOException {
        Optional.ofNullable(proxy).ifPresent(ReverseProxy::close);
        if (libraries != null) {
            libraries.close();
        }
    }

    private void createToken(String application) {
        app = application;
        JsonMap grant = JsonMap.of(Map.of("name", tokenName, "grants", List.of("work:" + app)));
        JsonMap token =
                admin.send(ApiRequest.of("POST", "/v1/tokens").withBody(grant)).object();
        settings.putAll(Map.of(
                "DKRON_APP", app,
                "DKRON_SERVERS", proxy.url(),
                "DKRON_TOKEN", token.string("token").orElseThrow(),
                "SHARED", folder.toString()));
    }

    @AfterEach
    void cleanUp() {
        started.forEach(Application::close);
        admin.jobs().stream()
                .filter(job -> job.name().startsWith(app + "-"))
                .filter(job -> job.fields().string("parent_job").orElse("").isEmpty())
                .forEach(job -> admin.send(
                        ApiRequest.of("DELETE", "/v1/jobs/{job}", job.name()).withQuery("cascade", "true")));
        admin.send(ApiRequest.of("DELETE", "/v1/tokens/{name}", tokenName));
    }

    @Test
    void theManualsDependencyAndTenLinesRunAJobInANewProject() throws Exception {
        createToken("hello");
        List<String> jars =
                resolve(Manual.blocks("4-applications/java.md", "xml").get(0));
        Files.writeString(folder.resolve("Main.java"), Manual.javaWith("class Main"));

        Application main = java(jars, "Main.java");

        assertThat(awaitSuccess("hello", Instant.EPOCH).output()).startsWith("Hello at 20");
        main.terminate();
        main.awaitEnd();
        assertThat(workers()).isEmpty();
        assertThat(jars)
                .as("the worker and the client, and nothing that could clash")
                .hasSize(2);
        assertThatOnlyOurPackagesAreIn(jars);
    }

    @Test
    void theManualsTaskRunsWithJacksonAndDefaultSettings() throws Exception {
        createToken("task");
        List<String> jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.matches(".*/(dkron-(worker|client)|com/fasterxml/jackson/core)/.*"))
                .toList();
        Files.writeString(folder.resolve("Shop.java"), Manual.javaWith("class Shop"));

        java(jars, "Shop.java");

        assertThat(awaitSuccess("remind", Instant.EPOCH).output()).contains("order 17");
    }

    @Test
    void theManualsTestRunsWithoutTheServersClasses() throws Exception {
        createToken("tested");
        List<String> jars = resolve(
                Manual.blocks("4-applications/java.md", "xml").get(0).replace("dkron-worker", "dkron-worker-test"));
        Files.writeString(folder.resolve("Check.java"), """
                import io.dkron.worker.*; import io.dkron.worker.test.*; import java.time.*; import java.util.*;
                class Check { public static void main(String[] args) {
                    JobRegistry jobs = new JobRegistry().add("a", "*/20 * * * * *", run -> {});
                    %s
                    System.out.print(attempts.size());
                } }""".formatted(Manual.javaWith("TestWorker")));

        Application check = java(jars, "Check.java");

        check.awaitEnd();
        assertThat(check.printed()).endsWith("3");
        assertThat(jars).hasSize(3);
        assertThatOnlyOurPackagesAreIn(jars);
    }

    @Test
    void theManualsClientCreatesChangesAndRunsAJob() throws Exception {
        createToken("client");
        Path script = Files.writeString(folder.resolve("backup.sh"), "#!/bin/sh\necho backed up\n");
        Files.setAttribute(script, "unix:mode", 0700);
        List<String> jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.contains("/dkron-client/"))
                .toList();
        String example = Manual.adapted(
                Manual.javaWith("DkronClient.builder"),
                "https://dkron-1:8080",
                "http://127.0.0.1:" + Claims.port(),
                "https://dkron-2:8080",
                proxy.url(),
                "/opt/backup.sh",
                script.toString());
        Files.writeString(folder.resolve("Calls.java"), """
                import io.dkron.client.*; import java.time.*; import java.util.*;
                class Calls { public static void main(String[] args) throws Exception {
                    String token = System.getenv("TOKEN");
                    %s
                } }""".formatted(example));
        settings.put("TOKEN", LoginServer.admin());
        admin.send(ApiRequest.of("PUT", "/v1/calendars/holidays")
                .withBody(JsonMap.of(Map.of("days", List.of("2040-01-01")))));
        try {
            Application calls = java(jars, "Calls.java");
            Awaitility.await("the output")
                    .atMost(LIMIT)
                    .until(() -> calls.hasEnded() || calls.printed().contains("backed up"));
            assertThat(calls.printed()).contains("backed up");
            assertThat(admin.job("backup").orElseThrow().fields().integer("retries"))
                    .hasValue(2);
            // The example waits for the next event, and nothing says when it has subscribed.
            Awaitility.await("its end")
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        admin.run("backup");
                        return calls.hasEnded();
                    });
            assertThat(calls.awaitEnd()).as(calls.printed()).isZero();
        } finally {
            admin.delete(Job.named("backup"));
            admin.send(ApiRequest.of("DELETE", "/v1/calendars/holidays"));
        }
    }

    @Test
    void theManualsSpringApplicationRunsItsJobAndItsTask() throws Exception {
        String page = "4-applications/spring.md";
        startFromTheManual(
                Framework.SPRING_BOOT_4,
                page,
                "http://localhost:8080",
                Manual.blockWith(page, "java", "class Reminders"));
        assertThat(awaitSuccess("remind", Instant.EPOCH).output()).isEqualTo("Please pay order 17\n");
    }

    @Test
    void theManualsCdiBeanRunsItsJob() throws Exception {
        startFromTheManual(Framework.OPEN_LIBERTY, "4-applications/cdi.md", "https://dkron.example.com");
    }

    /** Builds the page's first class and first properties, starts them with nothing but a token, and runs the job. */
    private void startFromTheManual(Framework framework, String page, String printedServer, String... moreClasses)
            throws Exception {
        createToken("billing");
        settings.keySet().retainAll(List.of("DKRON_TOKEN"));
        String invoices = """
                import io.dkron.worker.*;
                import %s;
                %s""".formatted(
                        framework.isSpring()
                                ? "org.springframework.stereotype.Component"
                                : "jakarta.enterprise.context.*; import jakarta.transaction.Transactional",
                        Manual.adapted(Manual.blocks(page, "java").get(0), "…", "run.output().print(\"sent\");"));
        framework.buildAlone(
                folder,
                libraries,
                Stream.concat(Stream.of(invoices), Stream.of(moreClasses)).toList(),
                Manual.adapted(Manual.blocks(page, "properties").get(0), printedServer, proxy.url()));
        started.add(framework.start(folder.resolve("application"), settings));
        await("the job").until(() -> admin.job("billing-invoices").isPresent());
        assertThat(job("invoices").schedule()).isEqualTo("0 0 6 * * *");
        admin.run("billing-invoices");
        assertThat(awaitSuccess("invoices", Instant.EPOCH).output()).isEqualTo("sent");
    }

    private List<String> resolve(String dependency) throws Exception {
        Files.writeString(folder.resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>new</artifactId>
                <version>1</version><dependencies>%s</dependencies></project>""".formatted(libraries.use(dependency)));
        return LibraryInstallation.classPath(folder, LibraryInstallation.localRepository());
    }

    private Application java(List<String> jars, String source) throws IOException {
        started.add(new Application(folder, List.of("-cp", String.join(File.pathSeparator, jars), source), settings));
        return started.get(started.size() - 1);
    }

    private static void assertThatOnlyOurPackagesAreIn(List<String> jars) throws IOException {
        for (String jar : jars) {
            try (ZipFile zip = new ZipFile(jar)) {
                assertThat(zip.stream().map(ZipEntry::getName).filter(name -> name.endsWith(".class")))
                        .isNotEmpty()
                        .allMatch(name -> name.matches("io/dkron/(client|worker)/.*"));
            }
        }
    }

    @Test
    void springBootGoesThroughADeploymentAndARollback() throws Exception {
        deployAndRollBack(Framework.SPRING_BOOT_4);
    }

    @WholeRun
    @ParameterizedTest
    @EnumSource(names = "SPRING_BOOT_4", mode = EnumSource.Mode.EXCLUDE)
    void otherFrameworksGoThroughADeploymentAndARollback(Framework framework) throws Exception {
        deployAndRollBack(framework);
    }

    @WholeRun
    @ParameterizedTest
    @EnumSource(names = "SPRING_BOOT_3", mode = EnumSource.Mode.EXCLUDE)
    void aDeclarationThatTheServerRefusesFailsTheStart(Framework framework) throws Exception {
        createToken("invalid_" + framework.app());
        framework.build(folder, libraries, Map.of("v1", FIRST));
        settings.put("CHANGED_SCHEDULE", "0 0 25 * * *");

        Application application = start(framework, "v1");

        Awaitility.await("the start to fail").atMost(LIMIT).until(application::hasFailed);
        assertThat(application.printed()).contains("above maximum (23)");
        assertThat(admin.job(app + "-kept")).isEmpty();
    }

    @WholeRun
    @ParameterizedTest
    @EnumSource(names = {"OPEN_LIBERTY", "QUARKUS"})
    void cdiStartsTheWorkerLastAndAddsOnlyTheBeansThatAreMissing(Framework framework) throws Exception {
        createToken("beans_" + framework.app());
        framework.build(folder, libraries, Map.of("plain", CdiReleases.plain(framework), "own", CdiReleases.OWN_BEANS));
        settings.put("INVOICES_SCHEDULE", "-");

        Application plain = start(framework, "plain");
        await("the application's own start").until(() -> Files.exists(folder.resolve("begun")));
        assertThat(workers()).isEmpty();
        Files.createFile(folder.resolve("gate"));
        assertThat(awaitSuccess("client", Instant.EPOCH).output())
                .as("the client sent the token, which may only work")
                .isEqualTo("403");
        stop(plain);

        settings.put("DKRON_MODE", "local");
        Application own = start(framework, "own");
        await("a local run")
                .untilAsserted(() -> assertThat(own.printed()).containsPattern("observed=dkron.job .*our own"));
        assertThat(admin.job(app + "-local")).isEmpty();
    }

    @WholeRun
    @ParameterizedTest
    @EnumSource
    void aCommittedTaskRunsAndWithTheOutboxSurvivesAKill(Framework framework) throws Exception {
        createToken("tasks_" + framework.app());
        framework.build(folder, libraries, Map.of("v1", TaskReleases.members(framework)));
        try (OutboxDatabase database = new OutboxDatabase()) {
            settings.putAll(Map.of("INVOICES_SCHEDULE", "-", "DATABASE_URL", database.url(), "ORDER", "direct"));
            settings.put("DKRON_OUTBOX", "false");
            Application direct = start(framework, "v1");
            assertThat(awaitSuccess("deliver", Instant.EPOCH).output())
                    .as("the payload, as the application's own mapper writes it")
                    .isEqualTo(framework == Framework.QUARKUS ? "[{\"Price\":19.90}]" : "[{\"price\":19.90}]");
            stop(direct);

            String unreachable = "http://127.0.0.1:" + Claims.port();
            settings.remove("DKRON_OUTBOX");
            settings.putAll(Map.of("DKRON_SERVERS", unreachable, "ORDER", "stored"));
            Application killed = start(framework, "v1");
            await("the commit")
                    .until(() -> Files.readString(folder.resolve("placed")).contains("stored"));
            killed.kill();
            assertThat(database.rows())
                    .as("from within the transaction, and from after its commit")
                    .isEqualTo(2);

            settings.putAll(Map.of("DKRON_SERVERS", proxy.url(), "ORDER", ""));
            Instant restart = Instant.now();
            Application restarted = start(framework, "v1");
            awaitSuccess("deliver", restart);
            stop(restarted);
            assertThat(database.rows()).isZero();
        }
        assertThat(Files.readAllLines(folder.resolve("delivered"))).containsExactly("direct 19.90", "stored 19.90");
        assertThat(admin.task(app + "-deliver", "direct-rolled-back")).isEmpty();
    }

    private void deployAndRollBack(Framework framework) throws Exception {
        createToken(framework.app());
        framework.build(folder, libraries, Map.of("v1", FIRST, "v2", SECOND));
        settings.put("INVOICES_SCHEDULE", "@manually");
        Application first = start(framework, "v1");
        awaitSuccess("removed", Instant.EPOCH);
        admin.patch(app + "-changed", Map.of("disabled", true));
        List.of("invoices", "probe", "slow").forEach(method -> admin.run(app + "-" + method));
        await("the slow method").until(() -> Files.exists(folder.resolve("begun")));
        Application firstTwin = start(framework, "v1"); // only now, so that the slow method is in the first
        awaitWorkers("v1", "v1");
        awaitCalls(framework);

        Application second = start(framework, "v2");
        awaitSuccess("added", Instant.EPOCH);
        assertThat(awaitSuccess("probe", Instant.EPOCH).output()).startsWith(framework.probeOutput());
        assertThat(awaitSuccess("mail", Instant.EPOCH).output()).containsOnlyOnce("mailed 3 invoices\n");
        assertThat(admin.job(app + "-reminders-send").isPresent()).as("adopted").isEqualTo(framework.isSpring());
        if (framework.isSpring()) {
            assertThat(awaitSuccess("receipt", Instant.EPOCH).output()).contains("thanked C-1001 for 40");
        }
        assertThatRules("@weekly", 3, "removed");
        first.terminate();
        awaitWorker("v1", worker -> worker.integer("slots").orElseThrow() == 0);
        Files.createFile(folder.resolve("gate"));
        first.awaitEnd();
        assertThat(admin.executions(app + "-slow")).map(Execution::state).containsExactly("success");
        Application secondTwin = start(framework, "v2");
        awaitWorkers("v1", "v2", "v2");
        stop(firstTwin);
        awaitWorkers("v2", "v2");
        awaitCalls(framework);

        Application again = start(framework, "v1");
        awaitWorker("v1", worker -> true);
        assertThatRules("@weekly", 3, "removed");
        stop(second);
        stop(secondTwin);
        awaitSuccess("removed", Instant.now());
        assertThatRules("@daily", 0, "added");

        awaitCalls(framework);
        assertThat(job("kept").fields().integer("error_count")).hasValue(0);
        stop(again);
        for (String method : everySecond(framework)) {
            List<String> calls = Files.readAllLines(folder.resolve(method));
            assertThat(calls)
                    .as("the calls of " + method)
                    .doesNotContain("null")
                    .doesNotHaveDuplicates();
            await("one success for each call of " + method)
                    .untilAsserted(() -> assertThat(job(method).fields().integer("success_count"))
                            .hasValue(calls.size()));
        }
    }

    /** The methods that write each call to a file of their name. */
    private static List<String> everySecond(Framework framework) {
        return framework.isSpring() ? List.of("kept", "release-adopted") : List.of("kept");
    }

    private void awaitCalls(Framework framework) {
        Instant now = Instant.now();
        everySecond(framework).forEach(method -> awaitSuccess(method, now));
    }

    private static void stop(Application application) {
        application.terminate();
        application.awaitEnd();
    }

    private void assertThatRules(String schedule, int retries, String retired) {
        Job changed = job("changed");
        assertThat(changed.schedule()).isEqualTo(schedule);
        assertThat(changed.fields().integer("retries")).hasValue(retries);
        assertThat(changed.isDisabled()).as("as a person set it").isTrue();
        assertThat(job(retired).fields().object("executor_config").string("retired"))
                .contains("true");
        assertThat(job(retired).next()).isEmpty();
        assertThat(admin.executions(app + "-" + retired)).as("its history").isNotEmpty();
    }

    private Application start(Framework framework, String release) throws IOException {
        settings.putAll(Map.of("DKRON_VERSION", release, "DKRON_SHUTDOWN_TIMEOUT", "3m"));
        started.add(framework.start(folder.resolve(release), settings));
        return started.get(started.size() - 1);
    }

    private Job job(String method) {
        return admin.job(app + "-" + method).orElseThrow();
    }

    private List<JsonMap> workers() {
        return admin.send(ApiRequest.of("GET", "/v1/apps")).objects().stream()
                .filter(each -> each.string("name").orElseThrow().equals(app))
                .flatMap(each -> each.objects("workers").stream())
                .toList();
    }

    private void awaitWorkers(String... versions) {
        await("the workers")
                .untilAsserted(() -> assertThat(workers())
                        .map(worker -> worker.string("version").orElseThrow())
                        .containsExactlyInAnyOrder(versions));
    }

    private void awaitWorker(String version, Predicate<JsonMap> condition) {
        await("a worker of " + version)
                .until(() -> workers().stream()
                        .filter(worker -> worker.string("version").orElseThrow().equals(version))
                        .anyMatch(condition));
    }

    private Execution awaitSuccess(String method, Instant after) {
        String job = app + "-" + method;
        await("the job " + job).until(() -> admin.job(job).isPresent());
        Predicate<Execution> wanted =
                run -> run.isSuccess() && run.startedAt().orElseThrow().isAfter(after);
        return await("a success of " + job)
                .until(() -> admin.executions(job), runs -> runs.stream().anyMatch(wanted))
                .stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow();
    }

    private ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(250))
                .failFast(() -> started.forEach(application -> assertThat(application.hasFailed())
                        .as(application::printed)
                        .isFalse()));
    }
}
