package io.dkron.cli.upgrade;

import io.dkron.cli.launch.NodeLauncher;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Validated;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The report of {@code dkron upgrade-check node}. */
public final class NodeCheck {
    private NodeCheck() {}

    /** @return the exit code, which is 1 if anything needs attention */
    public static int print(Validated<NodeLauncher.Found> checked, PrintWriter out) {
        if (!checked.problems().isEmpty()) {
            checked.problems().forEach(problem -> out.println("The node would not start: " + problem.message()));
            return 1;
        }
        NodeLauncher.Found found = checked.orThrow();
        Path data = found.settings().path(Setting.DATA_DIR).orElseThrow();
        out.println("Data directory: " + data.toAbsolutePath());
        out.println("Configuration file: " + found.file().map(Path::toString).orElse("none"));
        List<String> findings = changesFor(found.settings());
        found.warnings().forEach(warning -> findings.add("The node would warn: " + warning));
        if (!Files.isReadable(data)) { // without the members that it remembers, any server passes for a single one
            findings.add("The data directory cannot be read. Give the flags of the running node, as its user.");
        }
        (findings.isEmpty() ? List.of("Nothing in these settings needs attention.") : findings).forEach(out::println);
        return findings.isEmpty() ? 0 : 1;
    }

    private static List<String> changesFor(Settings settings) {
        List<String> findings = new ArrayList<>();
        String change =
                " has no payload, so 1.0.0 does not call it. It will get a default body; remove it to prevent that.";
        boolean hasBody = !settings.string(Setting.WEBHOOK_PAYLOAD).isEmpty()
                || !settings.string(Setting.WEBHOOK_FORMAT).equals("template");
        if (!settings.webhookEndpoint().isEmpty() && !hasBody) {
            findings.add(Setting.WEBHOOK_ENDPOINT.key() + change);
        }
        if (!settings.string(Setting.PRE_WEBHOOK_ENDPOINT).isEmpty()
                && settings.string(Setting.PRE_WEBHOOK_PAYLOAD).isEmpty()) {
            findings.add(Setting.PRE_WEBHOOK_ENDPOINT.key() + change);
        }
        return findings;
    }
}
