package io.dkron.cli.command;

import io.dkron.cli.launch.NodeLauncher;
import io.dkron.cli.upgrade.NodeCheck;
import io.dkron.core.config.ListText;
import io.dkron.core.config.RemovedSettings;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.SettingType;
import io.dkron.core.text.NearestName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code dkron agent}. Its flags are the table of settings. Unknown flags and invalid values are collected, so that all
 * errors are reported at once.
 */
public final class AgentCommand implements Callable<Integer> {
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);

    private final boolean onlyChecks;

    private AgentCommand(String command, String description, boolean onlyChecks) {
        this.onlyChecks = onlyChecks;
        spec.usageMessage().customSynopsis("dkron " + command + " [FLAGS]").description(description);
        spec.parser().collectErrors(true).unmatchedArgumentsAllowed(true).overwrittenOptionsAllowed(true);
        for (Setting setting : Setting.values()) {
            if (setting.isFlag()) {
                spec.addOption(option(setting));
            }
        }
    }

    static CommandLine line() {
        String description = "Run a node. With --server it also schedules jobs and serves the API.";
        return new AgentCommand("agent", description, false).asLine();
    }

    /** {@code dkron upgrade-check node}, which takes the same flags. */
    static CommandLine checkingLine() {
        String description =
                "Check a node's flags, variables and configuration file as dkron agent would, but start nothing.";
        return new AgentCommand("upgrade-check node", description, true).asLine();
    }

    private CommandLine asLine() {
        CommandLine line = new CommandLine(spec);
        line.setExpandAtFiles(false);
        return line;
    }

    /** Appends {@code =true} to boolean flags without a value. As in Dkron, their value must follow a {@code =}. */
    static String[] withBooleans(String[] arguments) {
        return Arrays.stream(arguments)
                .map(argument -> argument.startsWith("--")
                                && Setting.named(argument.substring(2))
                                        .filter(setting -> setting.type() == SettingType.BOOL)
                                        .isPresent()
                        ? argument + "=true"
                        : argument)
                .toArray(String[]::new);
    }

    private static OptionSpec option(Setting setting) {
        String text = setting.text();
        if (!setting.choices().isEmpty()) {
            text += "; one of " + String.join(", ", setting.choices());
        }
        if (!setting.fallback().isEmpty()) {
            text += " (default " + setting.fallback() + ")";
        }
        OptionSpec.Builder option = OptionSpec.builder(setting.flag())
                .paramLabel("<" + setting.type().label().replace(' ', '-') + ">")
                .description(text.replace("%", "%%"));
        return switch (setting.type()) {
            case LIST, TAGS ->
                option.type(List.class).auxiliaryTypes(String.class).arity("1").build();
            case BOOL -> option.type(String.class).arity("0..1").build();
            default -> option.type(String.class).arity("1").build();
        };
    }

    @Override
    public Integer call() {
        ParseResult parsed = spec.commandLine().getParseResult();
        List<String> mistakes = new ArrayList<>();
        parsed.errors().forEach(error -> mistakes.add(text(error)));
        parsed.unmatched().forEach(argument -> mistakes.add(unknown(argument)));
        NodeLauncher launcher = new NodeLauncher(flags(parsed), mistakes, DkronCommand::train);
        return onlyChecks ? NodeCheck.print(launcher.check(), spec.commandLine().getOut()) : launcher.run();
    }

    private static String text(Exception error) {
        return error instanceof MissingParameterException missing
                ? missing.getMissing().get(0).toString().replaceFirst("option (\\S+).*", "$1") + ": needs a value"
                : error.getMessage();
    }

    private static String unknown(String argument) {
        if (!argument.startsWith("-")) {
            return "unexpected argument \"" + argument + "\"";
        }
        String flag = argument.replaceFirst("=.*", "");
        Optional<String> removed = RemovedSettings.advice(flag.replaceFirst("^-+", ""));
        if (removed.isPresent()) {
            return flag + " " + removed.get();
        }
        List<String> known = Arrays.stream(Setting.values())
                .filter(Setting::isFlag)
                .map(Setting::flag)
                .toList();
        return "unknown flag " + flag
                + NearestName.of(flag, known)
                        .map(name -> "; did you mean " + name + "?")
                        .orElse("");
    }

    static SettingSource flags(ParseResult parsed) {
        return setting -> Optional.ofNullable(setting.isFlag() ? parsed.matchedOption(setting.flag()) : null)
                .map(option -> texts(setting, option.originalStringValues()))
                .map(texts -> new SettingSource.Given(setting.flag(), texts));
    }

    /**
     * A list contains the values of all occurrences, split at commas. For other settings the last occurrence counts.
     */
    private static List<String> texts(Setting setting, List<String> written) {
        if (!setting.isList()) {
            return List.of(written.get(written.size() - 1));
        }
        return written.stream().flatMap(text -> ListText.split(text).stream()).toList();
    }
}
