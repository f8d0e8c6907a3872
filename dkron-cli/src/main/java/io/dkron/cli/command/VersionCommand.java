package io.dkron.cli.command;

import io.dkron.agent.process.Installation;
import io.dkron.core.time.ZoneData;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints Dkron's version in the format of the original, then those of Java and its time zones, and the commit. */
@Command(name = "version", description = "Print the version.")
final class VersionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        var out = spec.commandLine().getOut();
        out.println("Dkron " + version());
        out.println("Agent Protocol: 5 (Understands back to: 2)");
        out.println("Java " + Runtime.version() + " (" + System.getProperty("java.vendor") + ")");
        out.println("Time zones " + ZoneData.version());
        out.println("Commit " + Installation.commit());
        return 0;
    }

    /** The version of this build, from the jar's manifest. */
    static String version() {
        String version = VersionCommand.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }
}
