package io.dkron.cli.importing;

import io.dkron.cli.file.NamedInput;
import io.dkron.cli.print.Safe;
import io.dkron.core.text.SavedText;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron import}. It needs no server. */
@Command(
        name = "import",
        description = {
            "Print a crontab, or an expression of Quartz or Spring, as jobs for dkron apply.",
            "Names each line that it cannot convert, writes the others, and then exits with 1."
        })
public final class ImportCommand implements Callable<Integer> {
    enum Kind {
        crontab,
        quartz,
        spring
    }

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "<kind>", description = "crontab, quartz or spring")
    private Kind kind;

    @Parameters(
            index = "1",
            paramLabel = "<source>",
            description = "the crontab's file, - for standard input; or the expression")
    private String source;

    @Option(names = "--system", description = "lines name a user, as is assumed for /etc/crontab and cron.d")
    private boolean system;

    @Option(names = "--timezone", paramLabel = "<zone>", description = "default: that of this machine")
    private ZoneId zone = ZoneId.systemDefault();

    @Option(names = "--tag", paramLabel = "key=value", description = "where the jobs run; default: on one server")
    private Map<String, String> tags = new TreeMap<>();

    @Option(names = "--name", paramLabel = "<job>", description = "of the job for an expression")
    private String name = "imported";

    @Option(names = "--command", paramLabel = "<text>", description = "of that job; without it the job is disabled")
    private String command = "";

    @Override
    public Integer call() {
        ZonedDateTime now = ZonedDateTime.now(zone);
        if (kind != Kind.crontab) {
            Dialect dialect = kind == Kind.quartz ? Dialect.QUARTZ : Dialect.SPRING;
            ForeignSchedule schedule = ForeignSchedule.of(ForeignCron.parse(dialect, source, 0), now);
            ImportedJob job = ImportedJob.of(
                            name, List.of(source), schedule, zone, Map.of("shell", "true", "command", command))
                    .warned(CronUtilsCheck.warnings(dialect, source, schedule, now));
            print(command.isEmpty() ? job.with("disabled", true) : job);
            job.warnings().forEach(warning -> report("warning: " + warning));
            return 0;
        }
        String text = SavedText.decode(NamedInput.read(source, System.in)).match(read -> read, problems -> {
            throw new IllegalArgumentException(source + ": " + problems.get(0).message());
        });
        CrontabReader crontab = new CrontabReader(
                text,
                system || Path.of(source).toAbsolutePath().toString().matches(".*/(etc/crontab|cron\\.d/[^/]*)"),
                tags,
                now);
        crontab.jobs.forEach(this::print);
        crontab.warnings.forEach(warning -> report("warning: " + source + ":" + warning));
        crontab.faults.forEach(fault -> report(source + ":" + fault));
        if (crontab.jobs.isEmpty() && crontab.faults.isEmpty()) {
            throw new IllegalArgumentException(source + ": there is no job in it");
        }
        return crontab.faults.isEmpty() ? 0 : 1;
    }

    private void report(String message) {
        spec.commandLine().getErr().println(Safe.text("dkron: " + message));
    }

    private void print(ImportedJob job) {
        spec.commandLine()
                .getOut()
                .append(job.with("tags", tags.isEmpty() ? Map.of("dkron_server", "true:1") : tags)
                        .yaml())
                .flush();
    }
}
