package io.dkron.jaxrs.api.report;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.json.JsonOut;
import io.dkron.core.store.StoreException;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.undone.UndoneDayReader;
import io.dkron.core.undone.UndonePipelineFinder;
import io.dkron.core.verdict.VerdictState;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.task.TaskService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Adds undone days and failed tasks to the overview. It holds this server's caches of both. Thread-safe. */
@ApplicationScoped
public class UndoneWorkRenderer {
    private static final int MAX_LISTED = 20;
    private static final int MAX_TASK_READS = 20;

    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @Inject
    private TaskService tasks;

    @Inject
    private SituationService situations;

    @Inject
    private ClusterService cluster;

    private final UndonePipelineFinder finder = new UndonePipelineFinder(
            new UndonePipelineFinder.Source(
                    name -> jobs.find(name).map(CatalogJob::job),
                    name -> jobs.find(name).map(CatalogJob::dependents).orElse(List.of()),
                    () -> records.all(StoredKinds.BACKFILLS).values(),
                    pipeline -> new UndoneDayReader(situations.verdicts(), Instant.now()).read(pipeline)),
            InstantSource.system());
    private final Map<String, TaskCheck> taskChecksByJob = new ConcurrentHashMap<>();

    /** Whether a task has failed since the dismissal. It holds while both are unchanged. */
    private record TaskCheck(TaskTotals totals, Instant dismissedUntil, boolean failedSince) {}

    private record FailedTasks(Job job, TaskTotals totals, Optional<Instant> dismissedUntil) {
        long dropped() {
            return totals.dropped().countAfter(dismissedUntil);
        }

        long count() {
            return totals.count(TaskState.FAILED);
        }
    }

    UndonePipelineFinder finder() {
        return finder;
    }

    /** Writes two fields into the open object. While the store is unavailable, they say that they are not complete. */
    void write(JsonOut json, Caller caller, JobVisibility visibility) {
        UndonePipelineFinder.Result result = undonePipelines(visibility);
        startList(json.name("undone"), result.entries().size(), result.complete());
        result.entries().stream().limit(MAX_LISTED).forEach(entry -> writePipeline(json, entry, caller));
        json.endArray().endObject();
        writeFailedTasks(json.name("failed_tasks"), caller, visibility);
    }

    private UndonePipelineFinder.Result undonePipelines(JobVisibility visibility) {
        UndonePipelineFinder.Result unchecked = new UndonePipelineFinder.Result(List.of(), false);
        try {
            return cluster.storeUp()
                    ? finder.find(
                            jobs.list(JobQuery.ALL).jobs().stream().map(CatalogJob::job),
                            visibility::has,
                            records.all(StoredKinds.DISMISSALS))
                    : unchecked;
        } catch (StoreException | BusyException notNow) {
            return unchecked;
        }
    }

    private static void writePipeline(JsonOut json, UndonePipelineFinder.Entry entry, Caller caller) {
        List<Job> undone = List.copyOf(entry.undone().keySet());
        // Several pipelines can be connected, and the undone one need not be the first.
        Job named = entry.jobs().stream()
                .filter(job -> job.definition().isHead()
                        && undone.stream()
                                .limit(1)
                                .anyMatch(first -> first.name().equals(job.name())
                                        || PipelineHead.isStepOf(first.definition(), job.name())))
                .findFirst()
                .orElse(entry.jobs().getFirst());
        startEntry(json, named, firstRunnable(undone, caller).isPresent());
        firstRunnable(entry.jobs(), caller).ifPresent(job -> json.text("runnable_job", job.value()));
        json.name("undone_jobs")
                .value(undone.stream().map(job -> job.name().value()).toList());
        json.name("days").value(entry.days().stream().map(LocalDate::toString).toList());
        json.name("states")
                .value(entry.undone().values().stream()
                        .flatMap(days -> days.states().stream())
                        .distinct()
                        .sorted()
                        .map(VerdictState::text)
                        .toList())
                .endObject();
    }

    private static Optional<JobName> firstRunnable(List<Job> among, Caller caller) {
        return among.stream()
                .filter(job -> caller.may(Role.RUN, job.definition()))
                .map(Job::name)
                .findFirst();
    }

    private void writeFailedTasks(JsonOut json, Caller caller, JobVisibility visibility) {
        Map<String, UndoneWorkDismissal> dismissals = records.all(StoredKinds.DISMISSALS);
        taskChecksByJob.keySet().retainAll(dismissals.keySet());
        List<FailedTasks> shown = new ArrayList<>();
        int reads = 0;
        boolean complete = true;
        for (FailedTasks failed : failedTasks(visibility, dismissals)) {
            String name = failed.job().name().value();
            Optional<Instant> until = failed.dismissedUntil();
            if (until.isEmpty() || failed.dropped() > 0) {
                shown.add(failed);
                continue;
            }
            Optional<TaskCheck> check = Optional.ofNullable(taskChecksByJob.get(name))
                    .filter(known -> known.totals().equals(failed.totals())
                            && known.dismissedUntil().equals(until.get()));
            if (check.isEmpty() && complete && reads++ < MAX_TASK_READS) {
                check = checkTasks(failed, until.get());
            }
            complete &= check.isPresent();
            if (check.filter(TaskCheck::failedSince).isPresent()) {
                shown.add(failed);
            }
        }
        startList(json, shown.size(), complete);
        shown.stream().limit(MAX_LISTED).forEach(failed -> {
            startEntry(json, failed.job(), caller.may(Role.RUN, failed.job().definition()))
                    .number("count", failed.count())
                    .number("dropped", failed.dropped());
            ShownFailures.of(failed.totals()).ifPresent(failures -> json.text("failures", failures.text()));
            json.endObject();
        });
        json.endArray().endObject();
    }

    /** The jobs with the most come first. */
    private List<FailedTasks> failedTasks(JobVisibility visibility, Map<String, UndoneWorkDismissal> dismissals) {
        return records.all(StoredKinds.TASK_TOTALS).values().stream()
                .filter(totals ->
                        totals.count(TaskState.FAILED) > 0 || totals.dropped().count() > 0)
                .flatMap(totals -> jobs.find(totals.job()).map(CatalogJob::job).stream()
                        .filter(job -> job.state().uid().equals(totals.jobUid()) && visibility.has(job))
                        .map(job -> new FailedTasks(
                                job,
                                totals,
                                Optional.ofNullable(dismissals.get(job.name().value()))
                                        .flatMap(UndoneWorkDismissal::tasksUntil))))
                .filter(failed -> failed.count() > 0 || failed.dropped() > 0)
                .sorted(Comparator.comparingLong(FailedTasks::count).reversed())
                .toList();
    }

    /** Empty if the store is unavailable. */
    private Optional<TaskCheck> checkTasks(FailedTasks failed, Instant until) {
        if (!cluster.storeUp()) {
            return Optional.empty();
        }
        try {
            TaskCheck check = new TaskCheck(failed.totals(), until, tasks.hasFailedAfter(failed.job(), until));
            taskChecksByJob.put(failed.job().name().value(), check);
            return Optional.of(check);
        } catch (StoreException notNow) {
            return Optional.empty();
        }
    }

    private static void startList(JsonOut json, int total, boolean complete) {
        json.startObject()
                .number("total", total)
                .bool("complete", complete)
                .name("jobs")
                .startArray();
    }

    private static JsonOut startEntry(JsonOut json, Job job, boolean mayDismiss) {
        return json.startObject()
                .text("name", job.name().value())
                .text("owner", job.definition().owner())
                .bool("may_dismiss", mayDismiss);
    }
}
