package io.dkron.core.cluster;

import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The format of a store or a backup (protocol P26).
 *
 * <p>Release 1.0.0 has no version number. It lists the names of features instead, and neither leads nor restores if it finds an
 * unknown one. So the version is stored as such a name: {@code format-6}, and {@code format-6,from-5} during a migration. Any list
 * without it is format 5, as which all data up to 1.0.0 can be read.
 *
 * @param version the oldest format of a server that may lead
 * @param data the format of the records; below {@code version} while a migration is unfinished
 * @param text the stored form. That of format 5 is kept as it is, since the release that restores its backup needs the names
 */
public record StoreFormat(int version, int data, String text) {
    /** The format of this release. */
    public static final int VERSION = 6;

    private static final int OF_1_0 = 5;

    /** A server of 1.0.0 refuses requests while another server does not announce these names, and its command line asks for them. */
    public static final List<String> FEATURES_OF_1_0 =
            List.of(("backfills,compact-records,conditions,cordons,file-modes,"
                            + "grace-periods,holidays-and-windows,hook-options,job-descriptions,lost-runs,node-limits,outcomes,"
                            + "parameters,pipeline-periods,pipelines,placement,queues,repairs,retention,run-lifecycle,run-transfers,"
                            + "secret-callers,suspended-restore,suspensions,task-controls,tasks,waves,webhooks,"
                            + "weekday-before-last-day,worker-refills,workers")
                    .split(","));

    public static final StoreFormat CURRENT = new StoreFormat(VERSION, VERSION, "format-" + VERSION);

    /** What a server of this release announces by gossip. */
    public static final String ANNOUNCEMENT = String.join(",", FEATURES_OF_1_0) + "," + CURRENT.text;

    private static final Pattern FORMAT = Pattern.compile("\\bformat-(\\d{1,9})\\b");
    private static final Pattern FROM = Pattern.compile("\\bfrom-(\\d{1,9})\\b");

    public static StoreFormat parse(String text) {
        int version = number(FORMAT, text).orElse(OF_1_0);
        return new StoreFormat(version, number(FROM, text).orElse(version), text);
    }

    private static OptionalInt number(Pattern name, String text) {
        Matcher found = name.matcher(text);
        return found.find() ? OptionalInt.of(Integer.parseInt(found.group(1))) : OptionalInt.empty();
    }

    /** The format once this release has taken these data over: no older server may lead, and a migration may be due. */
    public StoreFormat takenOver() {
        return data == VERSION ? CURRENT : parse(CURRENT.text + ",from-" + data);
    }
}
