package io.dkron.cli.doc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes a page of section 1 for each command. Stateless. */
public final class ManPages {
    private ManPages() {}

    /** Writes the pages of the command and all below it. @return their number */
    public static int write(CommandLine command, Path folder) throws IOException {
        Files.writeString(
                Files.createDirectories(folder).resolve(command.getCommandSpec().qualifiedName("-") + ".1"),
                page(command));
        int pages = 1;
        for (CommandLine below : new LinkedHashSet<>(command.getSubcommands().values())) {
            pages += write(below, folder);
        }
        return pages;
    }

    private static String page(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName("-");
        StringBuilder page = new StringBuilder(".TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" Dkron\n.SH NAME\n");
        page.append(line(name, "-", String.join(" ", spec.usageMessage().description())));
        page.append(".SH SYNOPSIS\n")
                .append(line(new CommandLine.Help(spec, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                        .synopsis(0)))
                .append(".SH OPTIONS\n");
        for (ArgSpec each : spec.args()) {
            String names = each instanceof OptionSpec option ? String.join(", ", option.names()) : "";
            page.append(".TP\n.B ")
                    .append(line(names, each.arity().max() > 0 ? each.paramLabel() : ""))
                    .append(line(each.description()));
        }
        if (!command.getSubcommands().isEmpty()) {
            page.append(".SH COMMANDS\n");
            new LinkedHashSet<>(command.getSubcommands().values())
                    .forEach(below -> page.append(".TP\n.B ")
                            .append(line(below.getCommandSpec().qualifiedName("-") + "(1)"))
                            .append(line(below.getCommandSpec().usageMessage().description())));
        }
        return page.toString();
    }

    private static String line(String... words) {
        return String.join(" ", words)
                        .replace("%n", " ")
                        .replace("%%", "%")
                        .strip()
                        .replaceAll("\\s+", " ")
                        .replace("\\", "\\e")
                        .replace("-", "\\-")
                        .replaceFirst("^[.']", "\\\\&$0")
                + "\n";
    }
}
