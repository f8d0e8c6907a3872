package io.dkron.cli.importing;

import io.dkron.cli.file.NamedInput;
import io.dkron.cli.print.Safe;
import io.dkron.core.cluster.Member;
import io.dkron.core.text.SavedText;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron import}. It needs no server. */
@Command(
        name = "import",
        description = {
            "Print a crontab, Kubernetes CronJobs, or an expression of Quartz or Spring, as jobs for dkron apply.",
            "Names each line of a crontab that it cannot convert, writes the others, and then exits with 1.",
            "If a CronJob is invalid, it writes nothing and exits with 1."
        })
public final class ImportCommand implements Callable<Integer> {
    enum Kind {
        crontab,
        cronjob,
        quartz,
        spring
    }

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "<kind>", description = "crontab, cronjob, quartz or spring")
    private Kind kind;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "<source>",
            description = "the crontab's file or the CronJobs' files, - for standard input; or the expression")
    private List<String> sources;

    @Option(names = "--system", description = "lines name a user, as is assumed for /etc/crontab and cron.d")
    private boolean system;

    @Option(
            names = "--timezone",
            paramLabel = "<zone>",
            description = "default: that of this machine; for a CronJob without a zone, UTC")
    private Optional<ZoneId> timezone = Optional.empty();

    @Option(names = "--namespace", paramLabel = "<name>", description = "of CronJobs that name none")
    private Optional<String> namespace = Optional.empty();

    @Option(
            names = "--tag",
            paramLabel = "key=value",
            description = "where the jobs run. For a crontab in a cluster it is required, as in dkron_node_name=db1")
    private Map<String, String> tags = new TreeMap<>();

    @Option(names = "--name", paramLabel = "<job>", description = "of the job for an expression")
    private String name = "imported";

    @Option(names = "--command", paramLabel = "<text>", description = "of that job; without it the job is disabled")
    private String command = "";

    @Override
    public Integer call() {
        if (kind == Kind.cronjob) {
            refuse("--system", "--name", "--command");
            return importCronJobs();
        }
        refuse("--namespace");
        if (sources.size() > 1) {
            throw new ParameterException(
                    spec.commandLine(), "import " + kind + " takes one source; write an expression in quotes");
        }
        String source = sources.get(0);
        ZoneId zone = timezone.orElseGet(ZoneId::systemDefault);
        ZonedDateTime now = ZonedDateTime.now(zone);
        if (kind != Kind.crontab) {
            Dialect dialect = kind == Kind.quartz ? Dialect.QUARTZ : Dialect.SPRING;
            ForeignSchedule schedule = ForeignSchedule.of(ForeignCron.parse(dialect, source, 0), now);
            ImportedJob job = ImportedJob.of(
                            name, List.of(source), schedule, zone, Map.of("shell", "true", "command", command))
                    .warned(CronUtilsCheck.warnings(dialect, source, schedule, now));
            print(command.isEmpty() ? job.with("disabled", true) : job, tags);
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
        // A crontab belongs to one machine. Its name is left for apply, which knows the cluster.
        crontab.jobs.forEach(job -> print(job, tags.isEmpty() ? Map.of(Member.NAME_TAG, "") : tags));
        crontab.warnings.forEach(warning -> report("warning: " + source + ":" + warning));
        crontab.faults.forEach(fault -> report(source + ":" + fault));
        if (crontab.jobs.isEmpty() && crontab.faults.isEmpty()) {
            throw new IllegalArgumentException(source + ": there is no job in it");
        }
        return crontab.faults.isEmpty() ? 0 : 1;
    }

    private int importCronJobs() {
        CronJobImporter importer =
                new CronJobImporter(new CronJobConverter.Options(namespace, timezone, tags, Instant.now()));
        sources.forEach(source -> importer.read(source, System.in));
        List<String> errors = importer.errors();
        if (!errors.isEmpty()) {
            errors.forEach(this::report);
            return 1;
        }
        spec.commandLine().getOut().append(importer.yaml()).flush();
        importer.warnings().forEach(warning -> report("warning: " + warning));
        report("before you apply the jobs, follow the steps at the top of the output, or they run twice");
        return 0;
    }

    private void refuse(String... options) {
        for (String option : options) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(spec.commandLine(), option + " does not apply to import " + kind);
            }
        }
    }

    private void report(String message) {
        spec.commandLine().getErr().println(Safe.text("dkron: " + message));
    }

    private void print(ImportedJob job, Map<String, String> nodes) {
        spec.commandLine()
                .getOut()
                .append((nodes.isEmpty() ? job : job.with("tags", nodes)).yaml())
                .flush();
    }
}
