package io.dkron.tests.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.KubernetesTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A Windows machine under Wine, with the zip unpacked into a folder whose name is hard for cmd.exe. */
final class Wine implements AutoCloseable {
    private static final String HOME = "Program Files (x86)/Dkron";

    private final Path prefix;
    private final Map<String, String> environment;

    Wine(Path prefix) throws IOException, InterruptedException {
        Optional<String> jdk = KubernetesTools.script(Map.of(), "install-windows");
        assertThat(jdk).as("dkron-tests/install-windows").isPresent();
        this.prefix = Files.createDirectories(prefix);
        environment = Map.of(
                "WINEPREFIX",
                prefix.toString(),
                "WINEDEBUG",
                "-all",
                "WINEDLLOVERRIDES",
                "mscoree,mshtml=",
                "LC_ALL",
                "C.UTF-8",
                "DKRON_JAVA_OPTS",
                "-XX:-PrintWarnings", // Wine 8 lacks processor groups, and Java would say so in each command's output
                "JAVA_HOME",
                "C:\\Program Files\\jdk");
        assertThat(run("exit 0").exit()).isZero();
        Files.createSymbolicLink(drive("Program Files/jdk"), Path.of(jdk.get()));
        String name = "dkron-" + Distribution.version();
        Command.run(
                "unzip",
                "-q",
                Distribution.home().resolveSibling(name + ".zip").toString(),
                "-d",
                drive("").toString());
        Files.createDirectories(drive(HOME).getParent());
        Files.move(drive(name), drive(HOME));
    }

    /** A file on drive C. */
    Path drive(String name) {
        return prefix.resolve("drive_c").resolve(name);
    }

    /** Must be the last line. Wine's {@code call} would turn each exit code but 0 into 1. */
    static String dkron(String arguments) {
        return "\"C:\\" + HOME.replace('/', '\\') + "\\bin\\dkron.cmd\" " + arguments;
    }

    /** Starts the lines as a batch file. */
    Process start(String lines, Path output) throws IOException {
        Path batch = Files.writeString(
                Files.createTempFile(prefix, "typed", ".cmd"),
                ("@echo off\ncd /d C:\\\n" + lines + "\n").replace("\n", "\r\n"));
        // Wine ends a process with QUIT, which the children of a JVM inherit as blocked.
        ProcessBuilder builder = new ProcessBuilder(
                        "env",
                        "--default-signal=QUIT",
                        "wine",
                        "cmd",
                        "/c",
                        batch.getFileName().toString())
                .directory(prefix.toFile());
        builder.environment().putAll(environment);
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().close();
        return process;
    }

    Command.Outcome run(String lines) throws IOException, InterruptedException {
        Path output = Files.createTempFile(prefix, "output", ".txt");
        Process process = start(lines, output);
        assertThat(process.waitFor(3, TimeUnit.MINUTES))
                .as("the end of %s", lines)
                .isTrue();
        return new Command.Outcome(process.exitValue(), new String(Files.readAllBytes(output), UTF_8));
    }

    /** Ends the processes of this prefix alone. */
    @Override
    public void close() {
        Command.attempt("env", "WINEPREFIX=" + prefix, "sh", "-c", "wineserver -k; wineserver -w");
        Command.run("find", prefix.toString(), "-type", "l", "-delete"); // JUnit warns of each link to the outside
    }
}
