package io.dkron.tests.libraries;

import static io.dkron.tests.libraries.LibraryInstallation.LIBRARIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Manual;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's command deploys the libraries to a folder, and a project that has no other repository uses them. They get
 * another version than the project's, so a pom that ignores the flag for that fails the test.
 */
@WholeRun
class PublishedLibrariesIT {
    private static final String VERSION = "0.9.0-company";
    private static final String COPY = """
            cd "$0" && tar -c --exclude=target pom.xml .mvn liberty dkron-!(tests) dkron-tests/pom.xml | tar -x -C "$1"
            """;

    @TempDir
    static Path folder;

    private static Path repository;
    private static List<String> jars;

    @BeforeAll
    static void deployAndResolve() throws Exception {
        repository = folder.resolve("repository");
        deploy(Files.createDirectory(folder.resolve("checkout")));
        jars = resolve(Files.createDirectory(folder.resolve("consumer")));
    }

    /** From a copy, because other tests are reading the jars of this checkout. */
    private static void deploy(Path copy) throws Exception {
        Command.run("bash", "-O", "extglob", "-c", COPY, Distribution.root().toString(), copy.toString());
        String command = Manual.blockWith("development/building.md", "sh", " deploy ")
                .replaceFirst("mvn", "-Dmaven.install.skip -Drevision=" + VERSION)
                .replaceFirst("https://\\S+", repository.toUri().toString());
        LibraryInstallation.maven(copy, command.split("[\\s\\\\]+"));
    }

    /** Offline, without mirrors, and into an empty local repository. Only the plug-in comes from this build's. */
    private static List<String> resolve(Path project) throws Exception {
        String dependencies = LIBRARIES.stream()
                .map(name ->
                        "<dependency><groupId>io.dkron</groupId><artifactId>" + name + "</artifactId></dependency>")
                .collect(Collectors.joining());
        Files.writeString(project.resolve("settings.xml"), "<settings/>");
        Files.writeString(project.resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>new</artifactId>
                <version>1</version>%s<dependencies>%s</dependencies>
                <repositories><repository><id>company</id><url>%s</url></repository></repositories>
                <pluginRepositories><pluginRepository>
                    <id>plugins</id><url>%s</url><releases><checksumPolicy>ignore</checksumPolicy></releases>
                </pluginRepository></pluginRepositories></project>""".formatted(
                        Manual.blockWith("development/building.md", "xml", "dkron-bom")
                                .replaceFirst("<version>[^<]+", "<version>" + VERSION),
                        dependencies,
                        repository.toUri(),
                        LibraryInstallation.localRepository().toUri()));
        return LibraryInstallation.classPath(
                project,
                project.resolve("local"),
                "--offline",
                "-Daether.offline.protocols=file",
                "--settings=settings.xml",
                "--global-settings=settings.xml");
    }

    @Test
    void onlyTheLibrariesAndABomOfThemAreDeployed() throws IOException {
        List<String> artifacts = new ArrayList<>(LIBRARIES);
        artifacts.add("dkron-bom");

        assertThat(repository.resolve("io/dkron").toFile().list()).containsExactlyInAnyOrderElementsOf(artifacts);
        assertThat(Files.readAllLines(deployed("dkron-bom", ".pom")))
                .filteredOn(line -> line.contains("<artifactId>"))
                .hasSameSizeAs(artifacts);
    }

    @Test
    void eachLibraryHasSourcesAndJavadoc() throws IOException {
        for (String library : LIBRARIES) {
            assertThat(entries(deployed(library, "-sources.jar"))).anyMatch(name -> name.endsWith(".java"));
            assertThat(entries(deployed(library, "-javadoc.jar")))
                    .anyMatch(name -> name.endsWith("/package-summary.html"))
                    .noneMatch(name -> name.contains("/internal/"));
        }
    }

    @Test
    void aProjectGetsFiveNamedModulesAndNothingElse() {
        assertThat(ModuleFinder.of(jars.stream().map(Path::of).toArray(Path[]::new))
                        .findAll())
                .map(module -> module.descriptor().name())
                .containsExactlyInAnyOrder(
                        "io.dkron.client",
                        "io.dkron.worker",
                        "io.dkron.worker.test",
                        "io.dkron.spring",
                        "io.dkron.cdi");
    }

    @Test
    void aJobRunsOnTheModulePath(@TempDir Path project) throws IOException {
        Path module = Files.writeString(project.resolve("module-info.java"), """
                module app { requires io.dkron.worker; requires java.net.http; opens app to io.dkron.worker; }""");
        Path main = Files.writeString(project.resolve("Main.java"), """
                package app;
                import io.dkron.worker.*;
                public class Main {
                    static final java.util.concurrent.CountDownLatch RAN = new java.util.concurrent.CountDownLatch(1);

                    @DkronJob(schedule = "* * * * * *") void tick() { RAN.countDown(); }

                    public static void main(String[] args) throws Exception {
                        try (var worker = DkronWorker.fromEnvironment().start(new JobRegistry().addAnnotated(new Main()))) {
                            RAN.await();
                        }
                    }
                }""");
        String path = String.join(File.pathSeparator, jars);
        String[] javac = {"-p", path, "-d", project.toString(), module.toString(), main.toString()};
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, javac))
                .isZero();

        try (Application application = new Application(
                project,
                List.of("-p", path + File.pathSeparator + project, "-m", "app/app.Main"),
                Map.of("DKRON_APP", "modular", "DKRON_MODE", "local"))) {
            assertThat(application.awaitEnd()).as(application::printed).isZero();
        }
    }

    private static Path deployed(String artifact, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(repository.resolve("io/dkron").resolve(artifact))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(artifact + " has no " + suffix));
        }
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
