package io.dkron.core.situation;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.Exclusion;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.FormerSchedule;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.Timetable;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.JobView;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.verdict.RunArchive;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.core.verdict.VerdictSource;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The jobs and the records that apply to them, for one request.
 *
 * @param quarantine by the key of the owner
 * @param nodes by member, why it cannot take the job; empty if it can
 * @param unreachable the names of the members that cannot report on their runs
 * @param backfills by the uid of their job, newest first
 * @param inTime whether the request may go on with a long search
 */
public record JobFacts(
        Instant now,
        Caller caller,
        Function<JobName, Optional<Job>> jobs,
        Function<JobName, List<JobName>> dependents,
        Collection<Suspension> suspensions,
        Map<String, WorkCalendar> calendars,
        Map<String, WorkFault> quarantine,
        Function<JobDefinition, Map<String, Optional<Exclusion>>> nodes,
        Set<String> unreachable,
        Function<String, BackfillHistory> backfills,
        BooleanSupplier inTime)
        implements JobView {
    static final ScheduleTimetables SCHEDULES = new ScheduleTimetables(ZoneId.systemDefault());

    static Optional<RecentGroup> lastRun(Job job) {
        List<RecentGroup> recent = job.state().recent();
        return recent.isEmpty() ? Optional.empty() : Optional.of(recent.get(recent.size() - 1));
    }

    /** The newest run that has ended. */
    static Optional<RecentGroup> lastResult(Job job) {
        return job.state().recent().stream()
                .filter(run -> run.status() != JobStatus.RUNNING)
                .reduce((older, newer) -> newer);
    }

    static Instant lastStart(Job job) {
        return lastRun(job).map(RecentGroup::at).orElse(Instant.MIN);
    }

    static Instant lastEnd(Job job) {
        return lastRun(job).map(run -> run.at().plus(run.took())).orElse(Instant.MIN);
    }

    List<JobName> parents(JobName name) {
        return jobs.apply(name).map(job -> job.definition().parents()).orElse(List.of());
    }

    /** Those without which it cannot run: none if any one of several starts it. */
    List<JobName> requiredParents(JobName name) {
        return jobs.apply(name).filter(JobFacts::hasAlternatives).isPresent() ? List.of() : parents(name);
    }

    static boolean hasAlternatives(Job job) {
        return job.definition().get(JobFields.JOIN) == Join.ANY
                && job.definition().parents().size() > 1;
    }

    /** The parents whose success starts the job. A handler of failures is not expected to run. */
    List<JobName> regularParents(JobName name) {
        return jobs.apply(name).map(job -> regular(job.definition().needs())).orElse(List.of());
    }

    static List<JobName> regular(List<Need> needs) {
        return needs.stream()
                .filter(need -> need.on().isMetBySuccess())
                .map(Need::job)
                .toList();
    }

    /** Whether it is a step of a pipeline that takes tasks. */
    boolean servesTasks(Job job) {
        return PipelineHead.of(job.definition(), jobs)
                .filter(head -> head.definition().takesTasks())
                .isPresent();
    }

    BackfillHistory backfillsOf(Job job) {
        return backfills.apply(job.state().uid());
    }

    String scheduleDescription(Job job) {
        JobDefinition definition = job.definition();
        return ScheduleDescriber.describe(
                definition, SCHEDULES.plain(definition, job.state().anchor()).schedule());
    }

    Timetable timetable(Job job) {
        return SCHEDULES.of(job, calendars);
    }

    /** @param queued the runs in the queue; without them, such an instant keeps its earlier verdict */
    public VerdictProvider verdicts(RunArchive archive, List<QueueSnapshot.Item> queued) {
        Map<Map.Entry<JobName, FormerSchedule>, Timetable> timetables = new HashMap<>();
        PipelineGraph graph = new PipelineGraph(
                jobs,
                job -> timetables.computeIfAbsent(
                        Map.entry(job.name(), FormerSchedule.of(job, now)), any -> timetable(job)));
        List<PendingRun> runs = queued.stream().map(item -> item.run().run()).toList();
        return new VerdictProvider(new VerdictSource(now, graph, dependents, archive, this::backfillsOf, runs));
    }

    List<Suspension> suspensionsOf(Job job) {
        List<Suspension> covering = new ArrayList<>();
        Suspension.afterFailures(job).ifPresent(covering::add);
        for (Suspension each : suspensions) {
            if (each.covers(job.definition())) {
                covering.add(each);
            }
        }
        return List.copyOf(covering);
    }

    Optional<WorkFault> quarantineOf(Job job) {
        return quarantine.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(quarantine.get(WorkOwner.of(job.name()).key()));
    }

    @Override
    public boolean isQuarantined(Job job) {
        return quarantineOf(job).isPresent();
    }

    @Override
    public boolean isSuspended(Job job) {
        return Suspension.isSuspended(job, suspensions);
    }

    @Override
    public Optional<WaitReason> absence(Job job) {
        return absence(nodes.apply(job.definition()).values());
    }

    /** Empty if one of these nodes is available, or none is expected back. */
    static Optional<WaitReason> absence(Collection<Optional<Exclusion>> nodes) {
        if (nodes.contains(Optional.<Exclusion>empty())) {
            return Optional.empty();
        }
        return nodes.contains(Optional.of(Exclusion.AWAY))
                ? Optional.of(WaitReason.NODE_AWAY)
                : Optional.of(WaitReason.CORDON).filter(any -> nodes.contains(Optional.of(Exclusion.CORDONED)));
    }

    @Override
    public boolean expectsNoNode(Job job) {
        JobDefinition definition = job.definition();
        return definition.runsOnNodes()
                && (!TargetSelector.wantsMoreThan(0, definition.tags())
                        || nodes.apply(definition).values().stream()
                                .allMatch(node ->
                                        node.filter(why -> !why.isTemporary()).isPresent()));
    }

    @Override
    public boolean workersAreBusy(Job job) {
        return false;
    }

    boolean isVisible(JobName name) {
        return caller.mayAlways(Role.READ)
                || jobs.apply(name)
                        .filter(job -> caller.may(Role.READ, job.definition()))
                        .isPresent();
    }

    /** Messages name other jobs only through this. */
    String name(JobName job) {
        return isVisible(job) ? job.value() : "another job";
    }

    String names(List<JobName> all) {
        return MessageText.list(all.stream().map(this::name).distinct().toList());
    }

    List<String> visible(List<JobName> all) {
        return all.stream()
                .filter(this::isVisible)
                .map(JobName::value)
                .distinct()
                .toList();
    }
}
