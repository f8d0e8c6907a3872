package io.dkron.core.engine.chain;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Notes which runs of its parents a job starts with, so that readers can tell when it is stale. */
record UsedRunFinder(Jobs jobs) {
    /** @param ends those that it gets, with their groups where it had a run; none if it is started by itself */
    List<UsedRun> of(JobEntry entry, WorkUnit unit, Map<JobName, ParentEnd> ends) {
        return of(entry, entry.definition().needs(), unit, ends);
    }

    /** @param needs a resume keeps those that the job had in its chain run */
    List<UsedRun> of(JobEntry entry, List<Need> needs, WorkUnit unit, Map<JobName, ParentEnd> ends) {
        boolean needsAny = entry.definition().get(JobFields.JOIN) == Join.ANY && !ends.isEmpty();
        return needs.stream()
                .filter(need -> need.on().isMetBySuccess())
                .filter(need -> !needsAny
                        || (ends.containsKey(need.job()) && ends.get(need.job()).meets(need.on())))
                .flatMap(need -> jobs.find(need.job()).stream())
                .map(parent -> of(parent, unit, Optional.ofNullable(ends.get(parent.name()))))
                .toList();
    }

    private static UsedRun of(JobEntry parent, WorkUnit unit, Optional<ParentEnd> end) {
        long through = endedThrough(parent, unit);
        if (end.isEmpty() || end.get().group() == 0) {
            return new UsedRun(
                    parent.name(), end.isEmpty() ? UsedRun.Kind.NOTHING : UsedRun.Kind.RESULT, through, through);
        }
        boolean otherWork = end.get().variant().isPresent() && unit.variant().isEmpty();
        return new UsedRun(
                parent.name(),
                otherWork ? UsedRun.Kind.VARIANT : UsedRun.Kind.RESULT,
                end.get().group(),
                through);
    }

    /** For a mark, which accepts all that the parents have done so far. */
    List<UsedRun> current(JobEntry entry, WorkUnit unit) {
        return of(entry, unit, Map.of()).stream()
                .map(used -> new UsedRun(used.parent(), UsedRun.Kind.RESULT, used.group(), used.through()))
                .toList();
    }

    /** For a run that starts now. More of its period may have ended while it was queued. */
    List<UsedRun> refreshed(List<UsedRun> queued, WorkUnit unit) {
        return queued.stream()
                .map(used -> jobs.find(used.parent())
                        .map(parent ->
                                new UsedRun(used.parent(), used.kind(), used.group(), endedThrough(parent, unit)))
                        .orElse(used))
                .toList();
    }

    /** The parent's last number, or the one before its oldest open run for this unit. */
    private static long endedThrough(JobEntry parent, WorkUnit unit) {
        return parent.groups().values().stream()
                .filter(group -> !group.ended())
                .filter(group -> group.input()
                        .unit()
                        .filter(own -> unit.spans(own) || unit.name().equals(own.name()))
                        .isPresent())
                .findFirst()
                .map(group -> group.number() - 1)
                .orElse(parent.state().lastNumber());
    }
}
