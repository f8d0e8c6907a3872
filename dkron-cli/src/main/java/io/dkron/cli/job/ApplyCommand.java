package io.dkron.cli.job;

import io.dkron.cli.apply.Applier;
import io.dkron.cli.apply.CalendarChange;
import io.dkron.cli.apply.CalendarPlanner;
import io.dkron.cli.apply.Change;
import io.dkron.cli.apply.Checked;
import io.dkron.cli.apply.Checker;
import io.dkron.cli.apply.DifferenceRenderer;
import io.dkron.cli.apply.DryRunner;
import io.dkron.cli.apply.DuplicateFinder;
import io.dkron.cli.apply.OnlyNodeResolver;
import io.dkron.cli.apply.OpenRunFinder;
import io.dkron.cli.apply.PipelineLossFinder;
import io.dkron.cli.apply.Planner;
import io.dkron.cli.apply.PoolChange;
import io.dkron.cli.apply.PoolUseChecker;
import io.dkron.cli.apply.WorkspaceChecker;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobFiles;
import io.dkron.cli.print.Safe;
import io.dkron.core.problem.Problem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dkron apply}. */
@Command(
        name = "apply",
        description = {
            "Create and update jobs, pipelines, calendars and pools so that they equal those in files.",
            "Everything is checked first. If something is invalid, nothing is changed.",
            "Exits with 0 on success, 1 if something failed, 2 if the command line is wrong."
        })
public final class ApplyCommand extends ApiCommand {
    @Mixin
    private FilesOption files;

    @Option(
            names = "--dry-run",
            description = "show the changes, field by field, without making them; fail if one would be refused")
    private boolean dryRun;

    @Option(
            names = "--prune",
            description =
                    "delete jobs that have the --label but are in none of the files; without --label, the steps that were removed from these pipelines")
    private boolean prune;

    @Option(
            names = {"--label", "-l"},
            paramLabel = "<key=value>",
            description = "for --prune: metadata of the jobs to delete; if repeated, a job must have all of it")
    private Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = {"-y", "--yes"},
            description = "delete jobs and take away the address of a webhook without asking")
    private boolean yes;

    /** Accepted, since the manual of 1.0.0 told scripts to pass it. It asks for what always happens. */
    @SuppressWarnings("UnusedVariable")
    @Option(names = "--keep-disabled", hidden = true)
    private boolean keepDisabled;

    ApplyCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (!prune && !labels.isEmpty()) {
            throw wrong("--label: needs --prune");
        }
        try {
            JobFiles.Contents contents = files.read(surroundings().in(), !labels.isEmpty());
            if (prune && labels.isEmpty() && contents.pipelines().isEmpty()) {
                throw wrong("--prune: needs --label, which selects the jobs to delete, or a pipeline in the files");
            }
            List<CalendarChange> calendars = CalendarPlanner.plan(api, contents.calendars());
            List<PoolChange> pools = PoolChange.plan(api, contents.pools());
            List<Checked> checked = new PoolUseChecker(pools, new Checker(api, calendars))
                    .check(OnlyNodeResolver.resolve(api, contents.jobs()));
            WorkspaceChecker.check(api, checked);
            calendars.forEach(this::warn);
            warn(checked);
            List<Change> plan = new Planner(api).plan(checked, prune, labels);
            OpenRunFinder.warnings(api, plan).forEach(this::warn);
            PipelineLossFinder.hookAddresses(plan).forEach(this::warn);
            if (prune && labels.isEmpty() && files.hasDirectory()) {
                PipelineLossFinder.withoutFile(api, plan)
                        .forEach(name -> warn("the pipeline " + name
                                + " is in none of these files, and keeps running; to delete it: dkron job delete "
                                + name));
            }
            DuplicateFinder.find(api, plan)
                    .forEach(duplicate -> warn(
                            duplicate.job(),
                            "has the schedule and command of job " + duplicate.other()
                                    + "; delete one of them unless both are to run"));
            if (dryRun) {
                return preview(api, calendars, pools, plan);
            }
            return agreedToHooks(plan) && agreed(plan) ? apply(api, calendars, pools, plan) : FAILED;
        } catch (JobFileException e) {
            e.faults().forEach(fault -> failed(Safe.text(fault.toString())));
            failed("nothing was changed");
            return FAILED;
        }
    }

    private int preview(ApiClient api, List<CalendarChange> calendars, List<PoolChange> pools, List<Change> plan) {
        calendars.forEach(this::show);
        pools.forEach(this::show);
        plan.forEach(this::show);
        out().println(summary(
                Stream.of(
                                calendars.stream().map(CalendarChange::kind),
                                pools.stream().map(PoolChange::kind),
                                plan.stream().map(Change::kind))
                        .flatMap(kinds -> kinds),
                "to be "));
        List<String> refusals = new DryRunner(api, calendars, pools, this::warn).refusals(plan);
        refusals.forEach(refusal -> failed(Safe.text(refusal)));
        return refusals.isEmpty() ? OK : FAILED;
    }

    private void warn(CalendarChange calendar) {
        calendar.warnings()
                .forEach(warning -> err().println(
                                Safe.text("dkron: warning: " + calendar.source().fault(new Problem("", warning)))));
    }

    private void warn(List<Checked> checked) {
        for (Checked job : checked) {
            job.warnings().forEach(warning -> warn(job, warning));
            if (!Fields.texts(job.definition().fields(), "metadata").entrySet().containsAll(labels.entrySet())) {
                warn(job, "does not have the label " + JobText.pairs(labels, "") + ", so --prune will never delete it");
            }
        }
    }

    private void warn(Checked job, String warning) {
        err().println(Safe.text("dkron: warning: " + job.source().place() + ": job "
                + job.source().name() + ": " + warning));
    }

    private boolean canAsk() {
        return surroundings().terminal().person() && !files.usesStandardInput();
    }

    private boolean agreedToHooks(List<Change> plan) {
        if (yes
                || PipelineLossFinder.hookAddresses(plan).isEmpty()
                || (canAsk() && agrees("Do all senders use the pipeline's name?"))) {
            return true;
        }
        failed("nothing was changed; use -y once all senders use the pipeline's name");
        return false;
    }

    /** Asks before jobs are deleted, unless {@code -y} was given. */
    private boolean agreed(List<Change> plan) {
        List<String> going = plan.stream()
                .filter(change -> change.kind() == Change.Kind.DELETE)
                .map(Change::name)
                .toList();
        if (going.isEmpty() || yes) {
            return true;
        }
        err().println("in none of the files:");
        going.forEach(name -> err().println("  " + Safe.text(name)));
        if (!canAsk()) {
            throw wrong("--prune: cannot ask for confirmation; use -y to delete them, or --dry-run to see them");
        }
        if (agrees("Delete these jobs and all their executions?")) {
            return true;
        }
        err().println("nothing was changed");
        return false;
    }

    private int apply(ApiClient api, List<CalendarChange> calendars, List<PoolChange> pools, List<Change> plan) {
        Applier applier = new Applier(
                api,
                change -> done(change.name(), change.kind(), remark(change)),
                message -> failed(Safe.text(message)));
        for (CalendarChange calendar : calendars) {
            if (!applier.apply(calendar)) {
                failed("no job was changed"); // it would fire on the wrong days
                return FAILED;
            }
            done("calendar " + calendar.source().name(), calendar.kind(), "");
        }
        for (PoolChange pool : pools) {
            if (!applier.apply(pool, this::warn)) {
                failed("no job was changed");
                return FAILED;
            }
            done("pool " + pool.wanted().name(), pool.kind(), "");
        }
        int failures = applier.apply(plan, this::warn);
        if (failures > 0) {
            failed(failures + " of " + plan.size() + " failed; the others succeeded");
        }
        return failures == 0 ? OK : FAILED;
    }

    private static String remark(Change change) {
        if (change.staysDisabled()) {
            return ", and stays disabled";
        }
        return change.enables() ? " and enabled" : "";
    }

    private void warn(String warning) {
        err().println(Safe.text("dkron: warning: " + warning));
    }

    private void done(String name, Change.Kind kind, String remark) {
        String line = Safe.text(name) + " " + kind.done() + remark;
        out().println(
                        switch (kind) {
                            case CREATE, UPDATE -> surroundings().terminal().green(line);
                            case DELETE -> surroundings().terminal().red(line);
                            case KEEP -> line;
                        });
    }

    private void show(CalendarChange change) {
        if (change.kind() != Change.Kind.KEEP) {
            heading(
                    change.kind(),
                    "calendar " + change.source().name() + "  ("
                            + change.source().place() + ")");
            new DifferenceRenderer(surroundings().terminal()).of(change).forEach(out()::println);
        }
    }

    private void show(PoolChange change) {
        if (change.kind() != Change.Kind.KEEP) {
            heading(
                    change.kind(),
                    "pool " + change.wanted().name() + "  (" + change.source().place() + ")");
            new DifferenceRenderer(surroundings().terminal()).of(change).forEach(out()::println);
        }
    }

    private void heading(Change.Kind kind, String subject) {
        out().println(surroundings().terminal().bold(kind.name().toLowerCase(Locale.ROOT) + " " + Safe.text(subject)));
    }

    private void show(Change change) {
        if (change.kind() == Change.Kind.KEEP) {
            return;
        }
        String from =
                change.wanted().map(job -> "  (" + job.source().place() + ")").orElse("");
        heading(change.kind(), change.name() + from);
        new DifferenceRenderer(surroundings().terminal()).of(change).forEach(out()::println);
    }

    private static String summary(Stream<Change.Kind> kinds, String prefix) {
        Map<Change.Kind, Long> counts = kinds.collect(Collectors.groupingBy(kind -> kind, Collectors.counting()));
        return List.of(Change.Kind.values()).stream()
                .filter(kind -> counts.containsKey(kind))
                .map(kind -> counts.get(kind) + " " + (kind == Change.Kind.KEEP ? "" : prefix) + kind.done())
                .collect(Collectors.collectingAndThen(
                        Collectors.joining(", "), text -> text.isEmpty() ? "no jobs" : text));
    }
}
