package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Distribution;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The built libraries in Maven's local repository, as {@code mvn install} would put them there. They get a version of their
 * own and are removed again, so that neither another checkout nor the developer's projects are affected.
 */
final class LibraryInstallation implements AutoCloseable {
    static final List<String> LIBRARIES =
            List.of("dkron-client", "dkron-worker", "dkron-worker-test", "dkron-spring-boot-starter", "dkron-cdi");

    private final String version = "0-test-" + UUID.randomUUID();
    private final List<Path> folders = new ArrayList<>();

    LibraryInstallation() throws IOException {
        String built = Distribution.version();
        install("dkron", Distribution.root().resolve("pom.xml"));
        for (String library : LIBRARIES) {
            Path module = Distribution.root().resolve(library);
            Path reduced = module.resolve("dependency-reduced-pom.xml");
            Path folder = install(library, Files.exists(reduced) ? reduced : module.resolve("pom.xml"));
            Files.copy(
                    module.resolve("target/" + library + "-" + built + ".jar"),
                    folder.resolve(library + "-" + version + ".jar"));
        }
    }

    private Path install(String artifact, Path pom) throws IOException {
        Path folder = Files.createDirectories(localRepository().resolve("io/dkron/" + artifact + "/" + version));
        folders.add(folder);
        // A pom that shading has reduced names the other libraries by the version that was built.
        String text = withThisVersion(Files.readString(pom), Distribution.version());
        Files.writeString(folder.resolve(artifact + "-" + version + ".pom"), text.replace("${revision}", version));
        return folder;
    }

    /** Open Liberty as it was downloaded into the local repository. */
    static Path libertyArchive() {
        return Path.of(System.getProperty("dkron.stock.zip"));
    }

    static Path localRepository() {
        return libertyArchive().resolve("../../../../..").normalize();
    }

    /** The text of the first such element. */
    static String ofRootPom(String element) throws IOException {
        Matcher found = Pattern.compile("<" + element + ">([^<]+)<")
                .matcher(Files.readString(Distribution.root().resolve("pom.xml")));
        assertThat(found.find()).as(element + " in pom.xml").isTrue();
        return found.group(1);
    }

    /** A pom or a part of one, which must name the project's version, with that of this installation. */
    String use(String pom) throws IOException {
        String changed = withThisVersion(pom, ofRootPom("revision"));
        assertThat(changed).as("the version of the libraries").contains(version);
        return changed;
    }

    /** Changes only Dkron's artifacts, since others may have the same version. */
    private String withThisVersion(String pom, String replaced) {
        String library = "(<artifactId>dkron-[a-z-]+</artifactId>\\s*<version>)" + Pattern.quote(replaced) + "<";
        return pom.replaceAll(library, "$1" + version + "<");
    }

    /** The jars that a project depends on, resolved into this local repository. */
    static List<String> classPath(Path project, Path local, String... options)
            throws IOException, InterruptedException {
        String plugin = "org.apache.maven.plugins:maven-dependency-plugin:" + ofRootPom("version.plugin.dependency");
        List<String> arguments = new ArrayList<>(List.of(plugin + ":build-classpath", "-Dmdep.outputFile=classpath"));
        arguments.addAll(List.of(options));
        maven(project, local, arguments);
        return List.of(Files.readString(project.resolve("classpath")).split(File.pathSeparator));
    }

    static void maven(Path project, String... arguments) throws IOException, InterruptedException {
        maven(project, localRepository(), List.of(arguments));
    }

    /** One at a time: Maven 3.8 does not guard its downloads against another process. */
    private static synchronized void maven(Path project, Path local, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-q", "-Dmaven.repo.local=" + local));
        command.addAll(arguments);
        Path log = project.resolve("maven.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().merge("MAVEN_OPTS", Application.SHORT_LIVED, (given, ours) -> given + " " + ours);
        Process maven = builder.start();
        try {
            boolean built = maven.waitFor(10, TimeUnit.MINUTES) && maven.exitValue() == 0;
            assertThat(built).as("%s:%n%s", command, Files.readString(log)).isTrue();
        } finally {
            maven.destroyForcibly();
        }
    }

    @Override
    public void close() throws IOException {
        for (Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }
}
