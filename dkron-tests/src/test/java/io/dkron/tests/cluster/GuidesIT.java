package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows each guide from the top, as a reader would: in an empty folder, with a new server that has default settings. */
@WholeRun
@Order(1) // before the browser's: it gives this machine interfaces, for which browsers drop connections
@ResourceLock(PrintedCommands.ONE_AT_A_TIME)
class GuidesIT {
    @TempDir
    Path folder;

    static List<String> guides() throws IOException {
        Path root = Distribution.root();
        try (Stream<Path> pages = Files.walk(root.resolve("docs"));
                Stream<Path> more = Files.list(root.resolve("docs").resolve(Manual.WALKTHROUGHS))) {
            return Stream.concat(Stream.of(root.resolve("README.md")), Stream.concat(pages.sorted(), more.sorted()))
                    .map(page -> root.relativize(page.normalize()).toString())
                    .filter(page -> page.endsWith(".md") && text(page).contains("\n<!-- run: "))
                    .toList();
        }
    }

    static String text(String page) {
        return Manual.text("../" + page);
    }

    @ParameterizedTest
    @MethodSource("guides")
    void theExamplesWorkAsPrinted(String page) throws Exception {
        List<GuideStep> steps = GuideStep.of(text(page));
        Files.createSymbolicLink(folder.resolve("dkron"), Path.of("bin/dkron")); // as in a checkout
        String path = "PATH=" + folder.resolve("bin") + ":" + System.getenv("PATH");
        try (OwnLoopback loopback = OwnLoopback.create();
                PrintedCommands commands = new PrintedCommands(
                        folder,
                        Stream.concat(loopback.prefix().stream(), Stream.of("env", path))
                                .toList(),
                        node -> "")) {
            if (!startsItsOwnServer(steps)) {
                commands.start("dkron agent --server --node-name s1");
                commands.until("UP", "curl -fs localhost:8080/health/ready");
            }
            for (GuideStep step : steps) {
                run(step, commands);
            }
        }
    }

    private static boolean startsItsOwnServer(List<GuideStep> steps) {
        return steps.stream()
                .map(GuideStep::kind)
                .dropWhile("file"::equals)
                .limit(1)
                .anyMatch("node"::equals);
    }

    private void run(GuideStep step, PrintedCommands commands) throws IOException {
        List<String> words = step.words();
        switch (step.kind()) {
            case "file" -> {
                Path file = folder.resolve(words.get(0));
                Files.createDirectories(file.getParent());
                Files.writeString(file, step.text());
            }
            case "apply" -> check(step, commands.shell("dkron apply -f -", step.text()), 0, words);
            case "prints" -> check(step, commands.shell(step.text(), ""), 0, words);
            case "fails" ->
                check(
                        step,
                        commands.shell(step.text(), ""),
                        Integer.parseInt(words.get(0)),
                        words.subList(1, words.size()));
            case "until" -> commands.until(words, step.text());
            case "node" -> step.text().replace("\\\n", " ").lines().forEach(commands::start);
            default -> throw new AssertionError("a step of an unknown kind: " + step);
        }
    }

    private static void check(GuideStep step, Command.Outcome outcome, int exit, List<String> words) {
        String what = "line " + step.line() + ":\n" + step.text();
        assertThat(outcome.exit()).as("%s%s", what, outcome.output()).isEqualTo(exit);
        words.forEach(word -> assertThat(outcome.output()).as("%s", what).contains(word));
    }
}
