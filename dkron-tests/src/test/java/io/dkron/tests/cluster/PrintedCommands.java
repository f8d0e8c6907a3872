package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.testing.LastWords;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands of a page of the documentation, run as printed and in the order of their numbers, in one folder. A comment
 * above each block says what is to be done with it; {@code docs/5-operations/clustering.md} explains these comments. As in a user's
 * shell, what a command exports is there for the later ones, but not for the nodes. Not thread-safe.
 */
final class PrintedCommands implements AutoCloseable {
    /** For tests that use it: without a loopback of their own, their nodes have the same addresses. */
    static final String ONE_AT_A_TIME = "printed commands";

    private static final Pattern BLOCK =
            Pattern.compile("(?ms)^<!-- run (\\d+): (\\w+)((?: \\S+)*) -->\\s*^```sh\\n(.*?)^```$");
    private static final Pattern NODE_NAME = Pattern.compile("--node-name[ =](\\S+)");

    /** When to give up. A page starts all its nodes at once, and its first command waits for them. */
    private static final Duration MUCH_TIME = Duration.ofMinutes(6);

    /** Between two tries. A try may start a JVM, which takes processor time from the nodes that it waits for. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final int LAST_LINES = 25;

    /** One block: what to do with it, and the words that go with that. */
    private record Block(String kind, String words, String text) {}

    private final Path folder;
    private final List<String> prefix;
    private final UnaryOperator<String> variables;
    private final Map<String, Process> nodes = new TreeMap<>();

    /**
     * Makes {@code bin/dkron} in the folder.
     *
     * @param prefix what to put before each program, see {@link OwnLoopback}
     * @param variables from a node's command to what sets variables for it: empty, or {@code NAME=VALUE} and a space
     */
    PrintedCommands(Path folder, List<String> prefix, UnaryOperator<String> variables) throws IOException {
        this.folder = folder;
        this.prefix = List.copyOf(prefix);
        this.variables = variables;
        Files.createDirectories(folder.resolve("bin"));
        Files.createSymbolicLink(
                folder.resolve("bin/dkron"), Distribution.home().resolve("bin/dkron"));
    }

    /** Runs all blocks of a page, given by its path in the checkout. Its nodes run until {@link #close}. */
    void run(String page) throws IOException {
        Map<Integer, Block> blocks = blocks(page);
        assertThat(blocks).isNotEmpty();
        assertThat(blocks.keySet())
                .as("numbers without a gap")
                .hasSize(blocks.keySet().stream().mapToInt(n -> n).max().orElse(0));
        blocks.forEach(this::run);
    }

    private static Map<Integer, Block> blocks(String page) throws IOException {
        Map<Integer, Block> blocks = new TreeMap<>();
        Matcher matcher = BLOCK.matcher(Files.readString(Distribution.root().resolve(page)));
        while (matcher.find()) {
            blocks.put(
                    Integer.parseInt(matcher.group(1)),
                    new Block(
                            matcher.group(2),
                            matcher.group(3).strip(),
                            matcher.group(4).strip()));
        }
        return blocks;
    }

    private void run(int number, Block block) {
        switch (block.kind()) {
            case "node" -> block.text().replace("\\\n", " ").lines().forEach(this::start);
            case "command" ->
                await("run " + number + ", " + block.text())
                        .atMost(MUCH_TIME)
                        .pollDelay(Duration.ZERO)
                        .pollInterval(PAUSE)
                        .untilAsserted(() -> {
                            Command.Outcome outcome = shell(block.text(), block.words());
                            assertThat(outcome.exit()).as(outcome.output()).isZero();
                        });
            case "until" -> until(block.words(), block.text());
            case "kill" -> end(block.words(), Process::destroyForcibly);
            default -> throw new AssertionError("run " + number + " of an unknown kind: " + block);
        }
    }

    /** Repeats a command until each word is in its output, a word that is named n times n times. */
    void until(String words, String text) {
        until(List.of(words.split(" ")), text);
    }

    void until(List<String> words, String text) {
        await(text + ", to show " + words)
                .atMost(MUCH_TIME)
                .pollDelay(Duration.ZERO)
                .pollInterval(PAUSE)
                .untilAsserted(() -> {
                    String output = shell(text, "").output();
                    counted(words)
                            .forEach((word, count) -> assertThat(output.split(Pattern.quote(word), -1).length - 1L)
                                    .as("%s in %s", word, output)
                                    .isGreaterThanOrEqualTo(count));
                });
    }

    private static Map<String, Long> counted(List<String> words) {
        Map<String, Long> counts = new TreeMap<>();
        for (String word : words) {
            counts.merge(word, 1L, Long::sum);
        }
        return counts;
    }

    /** Runs commands until one fails. @param typed a line for those that ask */
    Command.Outcome shell(String text, String typed) {
        String whole = "set -e\nif [ -f exported ]; then . ./exported; fi\n" + text + "\nexport -p > exported\n";
        return Command.feed(typed + "\n", inFolder(whole).toArray(String[]::new));
    }

    private List<String> inFolder(String text) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("env", "-C", folder.toString(), "HOME=" + folder, "bash", "-c", text));
        return command;
    }

    /** Starts a node by a command that names it. A node of that name is stopped first, as with Ctrl-C. */
    void start(String line) {
        Matcher name = NODE_NAME.matcher(line);
        assertThat(name.find()).as("it names its node: %s", line).isTrue();
        if (nodes.containsKey(name.group(1))) {
            end(name.group(1), Process::destroy);
        }
        String command = line.replaceFirst(" &$", ""); // it does not wait anyway
        try {
            nodes.put(
                    name.group(1),
                    new ProcessBuilder(inFolder(variables.apply(line) + "exec " + command))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                    console(name.group(1)).toFile()))
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LastWords.of(name.group(1), () -> lastLines(name.group(1)));
    }

    private String lastLines(String node) {
        List<String> lines = printedBy(node).lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    }

    private Path console(String node) {
        return folder.resolve(node + ".log");
    }

    /** What a node has printed until now, over all its starts. */
    String printedBy(String node) {
        try {
            return Files.readString(console(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void end(String node, Consumer<Process> signal) {
        Process process = nodes.get(node);
        assertThat(process).as("a node of the name " + node).isNotNull();
        signal.accept(process);
        await(node + " to end").atMost(Duration.ofSeconds(60)).until(() -> !process.isAlive());
    }

    /** Ends the nodes. */
    @Override
    public void close() throws InterruptedException {
        nodes.values().forEach(Process::destroy);
        for (Process node : nodes.values()) {
            if (!node.waitFor(20, TimeUnit.SECONDS)) {
                node.destroyForcibly().waitFor();
            }
        }
    }
}
