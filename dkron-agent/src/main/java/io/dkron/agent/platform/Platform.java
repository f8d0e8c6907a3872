package io.dkron.agent.platform;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The capabilities of the operating system on which this process runs. Stateless. */
public final class Platform {
    private static final String NAME = nameOf(System.getProperty("os.name"));
    private static final boolean WINDOWS = NAME.equals("windows");
    private static final boolean PROC = NAME.equals("linux") && Files.exists(Path.of("/proc/self/stat"));
    private static final FileOperations FILES = WINDOWS ? new WindowsFileOperations() : new PosixFileOperations();

    private Platform() {}

    static String nameOf(String javaName) {
        String first = javaName.toLowerCase(Locale.ROOT).replaceFirst("\\W.*", "");
        return first.equals("mac") ? "macos" : first;
    }

    /** The value of the node's tag: {@code linux}, {@code macos} or {@code windows}. Not for decisions. */
    public static String name() {
        return NAME;
    }

    /** Whether Linux's {@code /proc} is there. If so, the programs of util-linux are expected too. */
    public static boolean hasProcFileSystem() {
        return PROC;
    }

    /** Whether there are {@code /bin/sh} and the signals of POSIX. */
    public static boolean hasPosixProcesses() {
        return !WINDOWS;
    }

    public static boolean canDeleteOpenFiles() {
        return !WINDOWS;
    }

    /** Whether Java has replaced characters of the arguments that the system's code page lacks. dkron.cmd saves them for this check. */
    public static boolean argumentsAreDamaged() {
        String typed = WINDOWS ? System.getenv("_dk_arguments") : null;
        return typed != null
                && !Charset.forName(System.getProperty("sun.jnu.encoding"))
                        .newEncoder()
                        .canEncode(typed);
    }

    public static FileOperations files() {
        return FILES;
    }

    public static CommandInterpreter newInterpreter() {
        return WINDOWS ? WindowsInterpreter.ofThisMachine() : new PosixInterpreter();
    }

    public static ProcessLauncher newLauncher() {
        return WINDOWS ? new WindowsLauncher() : new PosixLauncher();
    }

    /** Why no server can run here; empty if one can. */
    public static Optional<String> serverRefusal() {
        return WINDOWS
                ? Optional.of(
                        "a server does not run on Windows; run it on Linux, in WSL or in Docker, and start an agent here with --join")
                : Optional.empty();
    }

    /** Empty on Windows, where any user could create that folder and put a plug-in into it. */
    public static Optional<Path> systemConfigFolder() {
        return WINDOWS ? Optional.empty() : Optional.of(Path.of("/etc/dkron"));
    }

    /** The environment variable that names the user's home directory. */
    public static String homeVariable() {
        return WINDOWS ? "USERPROFILE" : "HOME";
    }

    /** Windows Terminal shows colours, while the classic console would print the escape sequences. */
    public static boolean terminalHasColours(Map<String, String> environment) {
        return !WINDOWS || environment.containsKey("WT_SESSION");
    }

    /** The encoding for text on standard output: UTF-8, unless it is a Windows console with its code page. */
    public static Charset outputCharset(BooleanSupplier atTerminal) {
        return WINDOWS && atTerminal.getAsBoolean() ? System.console().charset() : StandardCharsets.UTF_8;
    }
}
