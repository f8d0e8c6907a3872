package io.dkron.core.engine.backfill;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.WorkUnit;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes an instant out of a selective backfill once another run has begun its work, as if that run had been under way when the
 * backfill was planned (protocol P32). It must advance before the tasks that start runs. It looks at the runs that are under
 * way and keeps no state, so a new leader goes on without a recovery.
 */
public final class BackfillInstantRemover implements LeaderTask {
    private final BackfillRegistry registry;
    private final Jobs jobs;
    private final RunAdmission admission;
    private final Function<String, Stream<ChainRun>> beingRepaired;

    /** @param beingRepaired by the uid of their first job */
    public BackfillInstantRemover(
            BackfillRegistry registry,
            Jobs jobs,
            RunAdmission admission,
            Function<String, Stream<ChainRun>> beingRepaired) {
        this.registry = registry;
        this.jobs = jobs;
        this.admission = admission;
        this.beingRepaired = beingRepaired;
    }

    @Override
    public boolean advance(Instant now) {
        for (String id : registry.active()) {
            Backfill backfill = registry.find(id).orElseThrow();
            WorkOwner owner = WorkOwner.of(backfill);
            if (backfill.isSelective()
                    && backfill.state() == Backfill.State.RUNNING
                    && !jobs.quarantine().contains(owner)
                    && !jobs.quarantine().contains(backfill.job())
                    && owner.call(() -> removeOne(backfill, now))) {
                return true;
            }
        }
        return false;
    }

    private boolean removeOne(Backfill backfill, Instant now) {
        Optional<Instant> duplicate = jobs.find(backfill.job()).stream()
                .filter(entry -> entry.state().uid().equals(backfill.jobUid()))
                .flatMap(entry -> Stream.concat(ofOtherRuns(backfill, entry), ofResumes(backfill, entry)))
                .filter(at -> isUnstarted(backfill, at))
                .findFirst();
        duplicate.ifPresent(at -> {
            registry.withdraw(backfill, at); // first, or the dropped run would count as a failure
            admission.cancel(runId(backfill, at), now);
        });
        return duplicate.isPresent();
    }

    private Stream<Instant> ofOtherRuns(Backfill backfill, JobEntry entry) {
        return entry.groups().values().stream()
                .filter(group -> !group.executions().isEmpty() && !group.ended() && doesWorkOf(backfill, group))
                .flatMap(group -> instantOf(backfill, entry, jobs.chains().unitOf(entry, group)));
    }

    /** Also a run without followers, since the backfill could only reach those by repeating the job. */
    private static boolean doesWorkOf(Backfill backfill, RunGroup group) {
        return group.runClass().servesSchedule() && !group.input().backfill().equals(Optional.of(backfill.id()));
    }

    /** A resume that leaves the job itself as it is can only do the work of a backfill that looks for gaps below it. */
    private Stream<Instant> ofResumes(Backfill backfill, JobEntry entry) {
        return beingRepaired
                .apply(backfill.jobUid())
                .filter(any -> backfill.request().chain() && backfill.request().only() != BackfillRequest.Only.ALL)
                .map(chain -> chain.unit().orElseGet(() -> jobs.namer().ofRun(entry.job(), UnitNamer.Cause.of(chain))))
                .flatMap(unit -> instantOf(backfill, entry, unit));
    }

    /** Empty for other work than the backfill's. */
    private Stream<Instant> instantOf(Backfill backfill, JobEntry entry, WorkUnit unit) {
        return jobs.namer().instantsFor(entry.job(), backfill, registry.plan(backfill.id()), unit);
    }

    private boolean isUnstarted(Backfill backfill, Instant at) {
        return registry.plan(backfill.id()).indexOf(at) >= backfill.cursor().next()
                || (backfill.cursor().open().contains(at)
                        && admission.find(runId(backfill, at)).isPresent());
    }

    private static String runId(Backfill backfill, Instant at) {
        return PendingRun.id(backfill.job(), BackfillRunner.cause(backfill, at));
    }
}
