package io.dkron.cli.command;

import io.dkron.core.text.NearestName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Finds the command that somebody meant. Stateless. */
final class CommandSuggester {
    /** Words of other tools, and ours for them. The first that exists in a group counts. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("show", List.of("get")),
            Map.entry("describe", List.of("get", "show")),
            Map.entry("info", List.of("status", "get", "show")),
            Map.entry("get", List.of("show")),
            Map.entry("ls", List.of("list")),
            Map.entry("why", List.of("explain")),
            Map.entry("status", List.of("explain")),
            Map.entry("upcoming", List.of("next")),
            Map.entry("pause", List.of("suspend", "disable", "cordon")),
            Map.entry("unpause", List.of("resume", "enable", "uncordon")),
            Map.entry("add", List.of("create", "set")),
            Map.entry("create", List.of("add", "set")),
            Map.entry("edit", List.of("apply", "set")),
            Map.entry("update", List.of("apply", "set")),
            Map.entry("rm", List.of("delete", "remove")),
            Map.entry("remove", List.of("delete")),
            Map.entry("start", List.of("run")),
            Map.entry("trigger", List.of("run")),
            Map.entry("stop", List.of("cancel")),
            Map.entry("kill", List.of("cancel")),
            Map.entry("tail", List.of("logs")),
            Map.entry("runs", List.of("history")),
            Map.entry("executions", List.of("runs", "history")),
            Map.entry("pipeline", List.of("chain")));

    private CommandSuggester() {}

    /**
     * Whole commands, such as {@code dkron job list}; empty if none is near. People leave out the word {@code job} or add
     * it, so that group and the top level are searched together.
     *
     * @param group where the word was typed
     * @param root has all commands, which the group's own parent may lack
     */
    static List<String> suggest(String word, CommandLine group, CommandLine root) {
        List<CommandLine> groups = switch (group.getCommandSpec().qualifiedName()) {
            case "dkron" -> List.of(root, root.getSubcommands().get("job"));
            case "dkron job" -> List.of(group, root);
            default -> List.of(group);
        };
        List<String> words = Stream.concat(Stream.of(word), SYNONYMS.getOrDefault(word, List.of()).stream())
                .toList();
        List<String> named =
                find(groups, names -> words.stream().filter(names::contains).findFirst());
        return named.isEmpty() ? find(groups, names -> NearestName.of(word, names)) : named;
    }

    private static List<String> find(List<CommandLine> groups, Function<Set<String>, Optional<String>> choice) {
        return groups.stream()
                .flatMap(group ->
                        choice.apply(group.getSubcommands().keySet()).map(group.getSubcommands()::get).stream())
                .map(command -> command.getCommandSpec().qualifiedName())
                .toList();
    }
}
