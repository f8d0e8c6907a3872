package io.dkron.tests.bench;

import java.net.URI;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The command line of {@link CompareBench}.
 *
 * @param floor the address for the floor, if it is to be measured
 * @param restartEach whether each cold load gets a restart, instead of each kind of load
 */
record CompareOptions(List<Subject> subjects, Optional<URI> floor, Set<Group> groups, int rounds, boolean restartEach) {
    static final String FLOOR = "floor";
    static final String USAGE = "usage: compare [--only=start,idle,first,command,cold,warm] [--rounds=N]"
            + " [--restart-each] [--floor=URL] [NAME=]URL COMMAND [[NAME=]URL COMMAND]...";

    /** Rows that are chosen together. */
    enum Group {
        /** Starts on a new data directory, after a stop and after a kill. */
        START,
        /** Load and memory after a quiet minute. */
        IDLE,
        /** The processor time of the first saves and reads. */
        FIRST,
        /** {@code dkron job list}. */
        COMMAND,
        /** Rates and latencies after a restart. */
        COLD,
        /** The same after a {@link WarmPhase}. */
        WARM
    }

    /** A system to measure: the name of its column, the address of its API, and the shell command that starts it. */
    record Subject(String name, URI url, String command) {}

    /** @throws IllegalArgumentException with a message for the user */
    static CompareOptions parse(String[] args) {
        List<Subject> subjects = new ArrayList<>();
        Set<Group> groups = EnumSet.allOf(Group.class);
        Optional<URI> floor = Optional.empty();
        int rounds = 1;
        boolean restartEach = false;
        for (int i = 0; i < args.length; i++) {
            String arg = args[i];
            String value = arg.substring(arg.indexOf('=') + 1);
            if (arg.startsWith("--only=")) {
                groups = groups(value);
            } else if (arg.matches("--rounds=[1-9]\\d{0,3}")) {
                rounds = Integer.parseInt(value);
            } else if (arg.startsWith("--floor=")) {
                floor = Optional.of(url(value));
            } else if (arg.equals("--restart-each")) {
                restartEach = true;
            } else if (arg.startsWith("-")) {
                throw new IllegalArgumentException("unknown option or invalid value: " + arg);
            } else if (i + 1 == args.length) {
                throw new IllegalArgumentException("no command follows " + arg);
            } else {
                URI url = url(value);
                String name = arg.contains("=") ? arg.substring(0, arg.indexOf('=')) : url.getAuthority();
                subjects.add(new Subject(name, url, args[++i]));
            }
        }
        if (subjects.isEmpty()) {
            throw new IllegalArgumentException("no server is given");
        }
        CompareOptions options = new CompareOptions(subjects, floor, groups, rounds, restartEach);
        if (Set.copyOf(options.names()).size() < options.names().size()) {
            throw new IllegalArgumentException("each server needs a name of its own: " + options.names());
        }
        return options;
    }

    /** The names of the table's columns. */
    List<String> names() {
        return Stream.concat(
                        subjects.stream().map(Subject::name), floor.stream().map(url -> FLOOR))
                .toList();
    }

    private static Set<Group> groups(String names) {
        Set<Group> groups = EnumSet.noneOf(Group.class);
        for (String name : names.split(",", -1)) {
            try {
                groups.add(Group.valueOf(name.toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("unknown group: " + name, e);
            }
        }
        return groups;
    }

    private static URI url(String text) {
        URI url = URI.create(text);
        if (url.getHost() == null || url.getPort() < 0) {
            throw new IllegalArgumentException("expected http://HOST:PORT, not " + text);
        }
        return url;
    }
}
