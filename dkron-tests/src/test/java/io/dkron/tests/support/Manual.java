package io.dkron.tests.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The manual's examples. Tests that take them from here run with the defaults that a new user gets. */
public final class Manual {
    /** Examples in the manual's notation that only tests read; as a page, for {@link #text}. */
    public static final String WALKTHROUGHS = "../dkron-tests/src/test/resources/walkthroughs/";

    private static final Pattern SERVER = Pattern.compile("(?m)^ *(?:bin/)?dkron agent --server (.*)$");
    private static final Pattern EXPORT = Pattern.compile("(?m)^ *export (\\w+)=(\\S+)");

    private Manual() {}

    public static String text(String page) {
        try {
            return Files.readString(Distribution.root().resolve("docs").resolve(page));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static List<String> blocks(String page, String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(text(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** The first example in Java that contains this text. */
    public static String javaWith(String text) {
        return blockWith("4-applications/java.md", "java", text);
    }

    public static String blockWith(String page, String language, String text) {
        return blocks(page, language).stream()
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no " + language + " example with " + text));
    }

    /** The first job of a page that has this executor or processor. @param changes see {@link #adapted} */
    public static ObjectNode job(String page, String name, String... changes) {
        return Api.parse(adapted(blockWith(page, "json", '"' + name + '"'), changes));
    }

    /** The flags of the first command on a page that starts a server. @param changes see {@link #adapted} */
    public static String[] serverFlags(String page, String... changes) {
        String flags =
                SERVER.matcher(text(page)).results().findFirst().orElseThrow().group(1);
        return adapted(flags, changes).split(" +");
    }

    /** The variables that a page exports before it first starts a server. */
    public static Map<String, String> serverVariables(String page) {
        String text = text(page);
        int command = SERVER.matcher(text).results().findFirst().orElseThrow().start();
        return EXPORT.matcher(text.substring(0, command))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
    }

    /** The first example of settings on a page that has this one. */
    public static String settings(String page, String setting) {
        return blockWith(page, "yaml", setting + ":");
    }

    /** Writes settings to a file, and returns the flag that names it. @param changes see {@link #adapted} */
    public static String configFlag(Path folder, String settings, String... changes) throws IOException {
        return "--config=" + Files.writeString(folder.resolve("dkron.yml"), adapted(settings, changes));
    }

    /** @param changes pairs of an address, path or credential that the example must have, and the test's own */
    public static String adapted(String example, String... changes) {
        String text = example;
        for (int i = 0; i < changes.length; i += 2) {
            assertThat(text).contains(changes[i]);
            text = text.replace(changes[i], changes[i + 1]);
        }
        return text;
    }
}
