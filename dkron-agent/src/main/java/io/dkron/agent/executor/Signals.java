package io.dkron.agent.executor;

import io.dkron.agent.process.Programs;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Signals by name and number. */
final class Signals {
    private static final Logger LOG = System.getLogger(Signals.class.getName());

    /** As Go's library words them, since clients of Dkron know these. */
    private static final Map<Integer, String> NAMES = Map.ofEntries(
            Map.entry(1, "hangup"),
            Map.entry(2, "interrupt"),
            Map.entry(3, "quit"),
            Map.entry(4, "illegal instruction"),
            Map.entry(5, "trace/breakpoint trap"),
            Map.entry(6, "aborted"),
            Map.entry(7, "bus error"),
            Map.entry(8, "floating point exception"),
            Map.entry(9, "killed"),
            Map.entry(10, "user defined signal 1"),
            Map.entry(11, "segmentation fault"),
            Map.entry(12, "user defined signal 2"),
            Map.entry(13, "broken pipe"),
            Map.entry(14, "alarm clock"),
            Map.entry(15, "terminated"));

    private Signals() {}

    static String name(int signal) {
        return NAMES.getOrDefault(signal, "signal " + signal);
    }

    /** Sends TERM or KILL to the processes of a run, even if no process can be started. */
    static void send(String signal, long group, List<ProcessTable.Entry> tree) {
        try {
            sendAtOnce(signal, group, tree);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "kill not started, processes are signalled one by one", e);
            // Parents first, or a script would go on to its next command when its child ends.
            tree.stream()
                    .sorted(Comparator.comparingLong(ProcessTable.Entry::start)
                            .thenComparingLong(ProcessTable.Entry::pid))
                    .filter(process -> ProcessTable.find(process.pid())
                            .filter(process::isSame)
                            .isPresent())
                    .flatMap(process -> ProcessHandle.of(process.pid()).stream())
                    .forEach(signal.equals("KILL") ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
        }
    }

    /** Java cannot signal a process group, which also reaches a child that is being forked. */
    private static void sendAtOnce(String signal, long group, List<ProcessTable.Entry> tree) throws IOException {
        List<String> targets = new ArrayList<>();
        if (tree.stream().anyMatch(e -> e.group() == group)) {
            targets.add("-" + group);
        }
        tree.stream().filter(e -> e.group() != group).forEach(e -> targets.add(Long.toString(e.pid())));
        Process kill =
                Programs.start(Programs.command("/bin/sh", "-c", "kill -" + signal + " " + String.join(" ", targets))
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD));
        kill.getOutputStream().close();
        try {
            kill.waitFor(5, TimeUnit.SECONDS); // its exit status only tells that some had ended meanwhile
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
