package io.dkron.jaxrs.api.report;

import io.dkron.core.access.Role;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.json.JsonOut;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.store.StoreException;
import io.dkron.core.time.Nanos;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.job.SituationRenderer;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.raft.RaftOperations;
import io.dkron.server.backup.BackupStatus;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.situation.SituationService;
import io.dkron.server.warning.WarningService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** All jobs at a glance. */
@Path("v1/overview")
@ApplicationScoped
public class OverviewResource {
    private static final int MOST_BROKEN = 100;
    private static final int MOST_OWNERS = 1_000;
    private static final int MAX_WARNINGS_PER_KIND = 10;

    @Inject
    private JobService jobs;

    @Inject
    private ExecutionService executions;

    @Inject
    private ClusterService cluster;

    @Inject
    private RecordService records;

    @Inject
    private SituationService situations;

    @Inject
    private UndoneWorkRenderer undoneWork;

    @Inject
    private WarningService warnings;

    @Inject
    private BackupStatus.Source backups;

    /**
     * The optional parts of the answer: results over time, and the maximum lengths of two lists. A list with 0 is left
     * out.
     */
    private record Wanted(Optional<ResultsOverTime.Range> range, int broken, int owners) {}

    @GET
    @Needs(Role.READ)
    public Response overview(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Wanted wanted = new Wanted(
                in.choice("range", ResultsOverTime.Range::of, "1h, 24h, 7d"),
                in.number("broken", 1, MOST_BROKEN, 0),
                in.number("owners", 1, MOST_OWNERS, 0));
        in.check();
        return call.ok(Rendered.json(json -> overview(json, wanted, call))).build();
    }

    private void overview(JsonOut json, Wanted wanted, Call call) {
        JobVisibility sight = JobVisibility.of(call, jobs);
        SituationRenderer explained = new SituationRenderer(call, situations);
        List<Job> all = jobs.list(sight.within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .toList();
        Map<JobStatus, Integer> statuses = new EnumMap<>(JobStatus.class);
        all.forEach(job -> statuses.merge(JobHealth.status(job), 1, Integer::sum));
        json.startObject().name("jobs").startObject().number("total", all.size());
        for (JobStatus status : JobStatus.values()) {
            json.number(status == JobStatus.NONE ? "untriggered" : status.text(), statuses.getOrDefault(status, 0));
        }
        json.number(
                        "disabled",
                        all.stream().filter(job -> job.definition().disabled()).count())
                .number("suspended", all.stream().filter(this::isSuspended).count())
                .endObject();
        List<Execution> unended = executions.unended().stream()
                .filter(each -> sight.has(each.job()))
                .toList();
        json.number("running", unended.size());
        quarantined(json.name("quarantined"), sight);
        orphaned(json.name("orphaned"), sight);
        alerts(json.name("blocking"), Alert.Kind.RUN_LOST, all, sight);
        alerts(json.name("stalled"), Alert.Kind.WORK_STALLED, all, sight);
        json.number(
                "waiting",
                unended.stream()
                        .filter(each -> each.state() == ExecutionState.WAITING)
                        .count());
        explained.writeSummary(json, all);
        if (call.query().flag("explain")) {
            undoneWork.write(json, call.caller(), sight);
        }
        warnings(json.name("warnings"), warnings.visibleTo(call.caller()));
        if (call.caller().mayAlways(Role.READ)) { // it names a path, as the warnings of nodes do
            backups(json.name("backups"), backups.get());
        }
        members(json);
        cluster(json);
        wanted.range().ifPresent(range -> results(json.name("results"), range, all));
        if (wanted.broken() > 0) {
            broken(json.name("broken"), all, wanted.broken(), explained);
            missed(json.name("missed"), all, wanted.broken(), explained);
            overdue(json.name("overdue"), sight, wanted.broken());
        }
        if (wanted.owners() > 0) {
            owners(json.name("owners"), all, wanted.owners());
        }
        json.endObject();
    }

    /** The limit is for each kind, so that the full disks of many agents do not hide a token. */
    private static void backups(JsonOut json, Optional<BackupStatus> status) {
        json.startObject().bool("enabled", status.isPresent());
        status.ifPresent(on -> json.text("folder", on.folder().toString())
                .timeOrNull("newest", on.newest().map(at -> at.truncatedTo(ChronoUnit.SECONDS)))
                .bool("on_data_disk", on.onDataDisk()));
        json.endObject();
    }

    private static void warnings(JsonOut json, List<ResourceWarning> all) {
        json.startObject().number("total", all.size()).name("items").startArray();
        for (ResourceWarning.Kind kind : ResourceWarning.Kind.values()) {
            all.stream()
                    .filter(warning -> warning.kind() == kind)
                    .limit(MAX_WARNINGS_PER_KIND)
                    .forEach(warning -> json.startObject()
                            .text("kind", kind.text())
                            .text("subject", warning.subject())
                            .text("text", warning.text())
                            .endObject());
        }
        json.endArray().endObject();
    }

    private void quarantined(JsonOut json, JobVisibility sight) {
        json.startArray();
        records.all(StoredKinds.QUARANTINE).values().stream()
                .filter(fault -> sight.has(fault.owner().job()))
                .limit(MOST_BROKEN)
                .forEach(fault -> json.startObject()
                        .text("kind", fault.owner().kind().text())
                        .text("id", fault.owner().id())
                        .text("job", fault.owner().job().value())
                        .time("failed_at", fault.at())
                        .text("error", fault.error())
                        .endObject());
        json.endArray();
    }

    private void orphaned(JsonOut json, JobVisibility visibility) {
        json.startArray();
        records.all(StoredKinds.ORPHANED_RUNS).values().stream()
                .filter(run -> visibility.allows(run.job()))
                .map(OrphanedRun::execution)
                .sorted(Comparator.comparing(Execution::id))
                .limit(MOST_BROKEN)
                .forEach(run -> json.startObject()
                        .text("job", run.job().value())
                        .text("execution", run.id().toString())
                        .text("state", run.state().text())
                        .endObject());
        json.endArray();
    }

    private void alerts(JsonOut json, Alert.Kind kind, List<Job> all, JobVisibility visibility) {
        List<Job> deleted =
                visibility.alertedAmong(records.all(StoredKinds.ORPHANED_RUNS).values());
        json.startArray();
        Stream.concat(all.stream(), deleted.stream())
                .filter(job -> job.state().watch().isOpen(kind))
                .flatMap(job -> job.state().watch().open(kind).stream().map(alert -> Map.entry(job.name(), alert)))
                .sorted(Map.Entry.comparingByValue(Comparator.comparing(Alert::opened)))
                .limit(MOST_BROKEN)
                .forEach(each -> json.startObject()
                        .text("job", each.getKey().value())
                        .text("text", each.getValue().text())
                        .endObject());
        json.endArray();
    }

    private boolean isSuspended(Job job) {
        return Suspension.isSuspended(job, records.all(StoredKinds.SUSPENSIONS).values());
    }

    private void cluster(JsonOut json) {
        ClusterService.Format format = cluster.format();
        List<String> unfit = format.version() == StoreFormat.VERSION ? format.olderServers() : List.of();
        json.name("cluster")
                .startObject()
                .text("node", cluster.self().name())
                .text("leader", cluster.leader().map(Member::name).orElse(""))
                .number("term", cluster.term())
                .text("store", cluster.backend())
                .text("store_status", cluster.storeUp() ? "ok" : "away")
                .bool("raft", cluster.raft().isPresent())
                .number("spare_servers", spare(cluster.raft().map(RaftOperations::status), cluster.members(), unfit));

        json.number("format", format.version()).name("older_servers").value(format.olderServers());
        json.name("clock_offsets").startObject();
        new TreeMap<>(cluster.clockOffsets())
                .forEach((node, ahead) -> json.number(node, ahead.toMillis() / 1_000.0)); // in seconds, like the metric
        json.endObject().endObject();
    }

    /**
     * How many more servers may fail while jobs still run. With Raft a majority of the votes must remain; the result is
     * negative if it is already lost. With an external store one server is enough.
     *
     * @param unfit the servers that cannot lead until they are upgraded, and so count as failed
     */
    static int spare(Optional<RaftOperations.Status> raft, List<Member> members, List<String> unfit) {
        if (raft.isEmpty()) {
            return (int) members.stream()
                            .filter(m -> m.alive() && m.server() && !unfit.contains(m.name()))
                            .count()
                    - 1;
        }
        List<RaftOperations.Server> voters = raft.get().servers().stream()
                .filter(RaftOperations.Server::voter)
                .toList();
        long alive = voters.stream()
                .filter(server -> !server.state().equals("failed") && !unfit.contains(server.node()))
                .count();
        return (int) alive - (voters.size() / 2 + 1);
    }

    private static void results(JsonOut json, ResultsOverTime.Range range, List<Job> all) {
        ResultsOverTime results = new ResultsOverTime(range, Instant.now());
        all.stream()
                .filter(job -> !job.definition().isHead())
                .forEach(job -> job.state().lastGroups().forEach(results::add));
        results.write(json);
    }

    // ------------------------------------------------------------------ broken jobs, owners

    private void broken(JsonOut json, List<Job> all, int most, SituationRenderer explained) {
        List<BrokenJob> broken = all.stream()
                .flatMap(job -> BrokenJob.of(job).stream())
                .filter(each -> each.job().state().tasks().failedSince().isPresent()
                        || each.last()
                                .filter(run -> isDismissed(each.job(), Nanos.instant(run.group())))
                                .isEmpty())
                .sorted(BrokenJob.NEWEST_FIRST)
                .toList();
        List<BrokenJob> shown = broken.subList(0, Math.min(most, broken.size()));
        List<Optional<Execution>> failed = failedExecutions(shown);
        json.startObject().number("total", broken.size()).name("jobs").startArray();
        for (int i = 0; i < shown.size(); i++) {
            BrokenJob each = shown.get(i);
            JobDefinition definition = each.job().definition();
            json.startObject()
                    .text("name", definition.name().value())
                    .text("displayname", definition.displayName())
                    .text("owner", definition.owner())
                    .text("owner_email", definition.ownerEmail())
                    .text(
                            "status",
                            each.last()
                                    .map(RecentGroup::status)
                                    .orElse(JobStatus.FAILED)
                                    .text())
                    .time("since", each.since())
                    .bool("longer", each.longer())
                    .text(
                            "execution",
                            failed.get(i).map(run -> run.id().toString()).orElse(""));
            failed.get(i)
                    .ifPresent(run -> run.termination()
                            .write(json.text("node_name", run.node())
                                    .time("started_at", run.startedAt())
                                    .timeOrNull("finished_at", run.finishedAt())));
            explained.write(json, each.job()).endObject();
        }
        json.endArray().endObject();
    }

    /** Each job's last failed execution; empty if it is not known, as while the store is unavailable. */
    private List<Optional<Execution>> failedExecutions(List<BrokenJob> broken) {
        List<Optional<Execution>> found = new ArrayList<>();
        try {
            for (BrokenJob each : broken) {
                found.add(each.last().flatMap(run -> failedExecution(each.job(), run.group())));
            }
        } catch (StoreException | BusyException notNow) { // the other jobs would only wait as long
            while (found.size() < broken.size()) {
                found.add(Optional.empty());
            }
        }
        return found;
    }

    private Optional<Execution> failedExecution(Job job, long group) {
        return executions.list(job.name(), group).orElse(List.of()).stream()
                .filter(e -> e.group() == group)
                .filter(e -> e.state() == ExecutionState.FAILED || e.state() == ExecutionState.LOST)
                .max(Comparator.comparing(Execution::id));
    }

    private boolean isDismissed(Job job, Instant time) {
        return Optional.ofNullable(
                        records.all(StoredKinds.DISMISSALS).get(job.name().value()))
                .filter(dismissal -> dismissal.covers(time))
                .isPresent();
    }

    private void missed(JsonOut json, List<Job> all, int most, SituationRenderer explained) {
        Instant now = Instant.now();
        List<MissedJob> missed = all.stream()
                .flatMap(job -> MissedJob.of(job, now).stream())
                .filter(each -> !isDismissed(each.job(), each.miss().last()))
                .sorted(MissedJob.MOST_URGENT_FIRST)
                .toList();
        json.startObject().number("total", missed.size()).name("jobs").startArray();
        missed.stream()
                .limit(most)
                .forEach(each -> explained
                        .write(each.writeFields(json.startObject()), each.job())
                        .endObject());
        json.endArray().endObject();
    }

    /** The longest-running execution of each job, the oldest first. */
    private void overdue(JsonOut json, JobVisibility visibility, int most) {
        Instant now = Instant.now();
        Set<JobName> seen = new HashSet<>();
        List<OverdueRun> overdue = executions.unended().stream()
                .filter(run -> run.state() == ExecutionState.RUNNING && visibility.has(run.job()))
                .sorted(Comparator.comparing(Execution::startedAt))
                .filter(run -> seen.add(run.job()))
                .flatMap(run -> jobs.find(run.job()).flatMap(found -> OverdueRun.of(found.job(), run, now)).stream())
                .toList();
        json.startObject().number("total", overdue.size()).name("jobs").startArray();
        overdue.stream().limit(most).forEach(each -> each.write(json));
        json.endArray().endObject();
    }

    private static void owners(JsonOut json, List<Job> all, int most) {
        Map<String, Integer> counts = new TreeMap<>();
        all.forEach(job -> counts.merge(job.definition().owner(), 1, Integer::sum));
        counts.remove("");
        json.startArray();
        counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed()) // equal counts stay ordered by name
                .limit(most)
                .forEach(owner -> json.startObject()
                        .text("name", owner.getKey())
                        .number("jobs", owner.getValue())
                        .endObject());
        json.endArray();
    }

    private void members(JsonOut json) {
        List<Member> members = cluster.members();
        json.name("members").startObject().number("total", members.size());
        for (MemberStatus status : MemberStatus.values()) {
            if (status != MemberStatus.NONE) {
                json.number(status.text(), cluster.count(status));
            }
        }
        json.number(
                        "servers",
                        members.stream().filter(m -> m.alive() && m.server()).count())
                .endObject();
    }
}
