package io.dkron.cli.doc;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The completion script for fish. Stateless. */
public final class FishCompletion {
    private FishCompletion() {}

    public static String of(CommandLine root) {
        StringBuilder script = new StringBuilder(
                "function __dkron_at\n    string match -qr \"^$argv[1]\\$\" -- (string join ' ' -- dkron (commandline -opc)[2..-1])\nend\n");
        add(root, script);
        return script.toString();
    }

    private static void add(CommandLine command, StringBuilder script) {
        String path = command.getCommandSpec().qualifiedName()
                + (command.getSubcommands().isEmpty() ? "( .*)?" : "");
        String begin = "complete -c dkron -n \"__dkron_at '" + path + "'\"";
        for (OptionSpec option : command.getCommandSpec().options()) {
            script.append(begin);
            for (String name : option.names()) {
                script.append(name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1));
            }
            script.append(option.arity().min() > 0 ? " -r" : "").append(described(option.description()));
        }
        command.getSubcommands().forEach((name, below) -> {
            script.append(begin + " -f -a " + name)
                    .append(described(below.getCommandSpec().usageMessage().description()));
            add(below, script);
        });
    }

    private static String described(String... lines) {
        return " -d '" + (lines.length == 0 ? "" : lines[0].replace("%n", "").replaceAll("['\\\\]", "\\\\$0")) + "'\n";
    }
}
