package io.dkron.agent.executor;

import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.process.Programs;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes what a supervising shell executes for a run. Variables of the job stand in this script alone, which only the
 * node's user may read, and in the environment; every user of the machine can read arguments. A shell cannot export
 * every name, and changes the meaning of some: {@code env} sets those, and takes them from variables of our own.
 */
final class OrderScript {
    private static final Logger LOG = System.getLogger(OrderScript.class.getName());

    private final Path setsid;
    private final boolean expands;
    private final String chroot;
    private boolean filters;

    /** @param expands whether {@code env} has the option {@code -S}, by which it reads variables */
    OrderScript(Path setsid, boolean expands) {
        this.setsid = setsid;
        this.expands = expands;
        this.chroot = PosixInterpreter.find("chroot").map(Path::toString).orElse("chroot");
    }

    /** With the programs of this machine. @throws IOException when {@code $PATH} does not have {@code setsid} */
    static OrderScript ofThisMachine() throws IOException {
        Path setsid = PosixInterpreter.find("setsid")
                .orElseThrow(() -> new IOException("setsid not found in $PATH; install util-linux"));
        return new OrderScript(setsid, expands());
    }

    private static boolean expands() throws IOException {
        try {
            SystemPrograms.run(Programs.command("env", "-S", "true"));
            return true;
        } catch (IOException e) {
            SystemPrograms.run(Programs.command("env", "true")); // else the option was not the cause
            LOG.log(
                    Level.WARNING,
                    "variables of jobs whose names a shell cannot export are visible to other users while such a job"
                            + " starts; install env of GNU coreutils 8.30 or newer",
                    e);
            return false;
        }
    }

    Path setsid() {
        return setsid;
    }

    String of(ShellCommand command) throws IOException {
        return of(command, List.of());
    }

    /**
     * @param wrapped see {@link SecretScript}
     * @throws IOException if this machine's {@code env} cannot set the variables
     */
    String of(ShellCommand command, List<String> wrapped) throws IOException {
        StringBuilder script = new StringBuilder(512)
                .append("IFS= read -r _dk_me </proc/self/stat\n")
                .append("echo \"$_dk_me\" >>\"$_dk_d/claim\" || exit 125\n");
        if (command.user().isPresent()) {
            script.append("chmod 622 /proc/self/fd/1\n"); // or that user could not open the pipe as /dev/stderr
        }
        script.append("cd ").append(quote(command.cwd().toString())).append(" || exit 125\n");
        String env = variables(command, wrapped, script);
        script.append("exec 4>&-").append(env).append(' ').append(quote(setsid.toString()));
        command.user()
                .ifPresent(user -> script.append(' ')
                        .append(quote(chroot))
                        .append(" --userspec=+" + user.uid() + ":+" + user.gid())
                        .append(" --groups=" + groups(user))
                        .append(" --skip-chdir /"));
        command.argv().forEach(word -> script.append(' ').append(quote(word)));
        if (command.payload().isPresent()) {
            script.append(" <\"$_dk_d/input\"");
        }
        return script.append('\n').toString();
    }

    /** Exports the variables. @return the call of {@code env} that sets the others; empty if there are none */
    private String variables(ShellCommand command, List<String> wrapped, StringBuilder script) throws IOException {
        StringBuilder removed = new StringBuilder();
        StringBuilder set = new StringBuilder();
        StringBuilder visible = new StringBuilder();
        if (!wrapped.isEmpty() && !expands) {
            throw new IOException(
                    "a variable of this name can hold a secret only with env of GNU coreutils 8.30 or newer");
        }
        int number = 0;
        for (Map.Entry<String, String> variable : command.env()) {
            String assignment = variable.getKey() + "=" + variable.getValue();
            if (ShellCommand.exportable(variable.getKey())) {
                export(variable.getKey(), variable.getValue(), script);
            } else if (expands) {
                String ours = "_dk_v" + ++number;
                export(ours, assignment, script);
                removed.append("-u ").append(ours).append(' ');
                set.append(" ${").append(ours).append('}');
            } else {
                visible.append(' ').append(quote(assignment));
            }
        }
        for (String ours : wrapped) {
            removed.append("-u ").append(ours).append(' ');
            set.append(" ${").append(ours).append('}');
        }
        if (visible.length() > 0) {
            return " env --" + visible;
        }
        return set.length() == 0 ? "" : " env -S '" + removed + "--" + set + "'";
    }

    /** @throws IOException if the output of runs with secrets cannot be masked here */
    synchronized void checkFilter() throws IOException {
        if (!filters) {
            SystemPrograms.run(Programs.command("stdbuf", "-oL", "sed", "-f", "/dev/null", "/dev/null"));
            filters = true;
        }
    }

    private static void export(String name, String value, StringBuilder script) {
        script.append("export ").append(name).append('=').append(quote(value)).append('\n');
    }

    private static String groups(Accounts.Account user) {
        return user.groups().stream().map(group -> "+" + group).collect(Collectors.joining(","));
    }

    static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
