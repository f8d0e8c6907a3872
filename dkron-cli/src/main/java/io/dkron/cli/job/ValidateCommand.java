package io.dkron.cli.job;

import io.dkron.cli.apply.CalendarChange;
import io.dkron.cli.apply.CalendarPlanner;
import io.dkron.cli.apply.Checked;
import io.dkron.cli.apply.Checker;
import io.dkron.cli.apply.OnlyNodeResolver;
import io.dkron.cli.apply.OwnershipChecker;
import io.dkron.cli.apply.PoolChange;
import io.dkron.cli.apply.PoolUseChecker;
import io.dkron.cli.apply.WorkspaceChecker;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobFiles;
import io.dkron.cli.file.JobParents;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dkron validate}. */
@Command(
        name = "validate",
        description = {
            "Let the server check the jobs, pipelines, calendars and pools in files, without storing them.",
            "Exits with 0 if all are valid, with 1 otherwise."
        })
public final class ValidateCommand extends ApiCommand {
    @Mixin
    private FilesOption files;

    ValidateCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        try {
            JobFiles.Contents contents = files.read(surroundings().in(), false);
            List<CalendarChange> calendars = CalendarPlanner.plan(api, contents.calendars());
            List<PoolChange> pools = PoolChange.plan(api, contents.pools());
            List<Checked> checked = new PoolUseChecker(pools, new Checker(api, calendars))
                    .check(OnlyNodeResolver.resolve(api, contents.jobs()));
            OwnershipChecker.check(api, checked);
            WorkspaceChecker.check(api, checked);
            calendars.forEach(this::print);
            pools.forEach(pool -> out().println(Safe.text(
                    pool.source().place() + ": pool " + pool.wanted().name() + ": valid")));
            checked.forEach(this::print);
            return OK;
        } catch (JobFileException e) {
            e.faults().forEach(fault -> failed(Safe.text(fault.toString())));
            return FAILED;
        }
    }

    private void print(CalendarChange calendar) {
        out().println(Safe.text(
                calendar.source().place() + ": calendar " + calendar.source().name() + ": valid"));
        calendar.warnings().forEach(warning -> out().println(Safe.text("  warning: " + warning)));
    }

    private void print(Checked job) {
        out().println(Safe.text(job.source().place() + ": job " + job.source().name() + ": valid" + schedule(job)));
        job.warnings().forEach(warning -> out().println(Safe.text("  warning: " + warning)));
    }

    private String schedule(Checked job) {
        if (!job.source().parents().isEmpty()) {
            return ", after " + JobParents.describe(job.source().fields());
        }
        Map<String, Object> schedule = Json.object(Json.read(job.schedule()));
        if (schedule.isEmpty()) {
            return ""; // its firings depend on a calendar that is not stored yet
        }
        String words = Fields.text(schedule, "description");
        String at = new JobForecast(schedule, Map.of())
                .runs(when()).stream().findFirst().map(time -> ", next " + time).orElse(", no upcoming runs");
        return (words.isEmpty() ? "" : ", " + words) + at;
    }
}
