package io.dkron.core.backup;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Gives a {@link DayRecord} to each day whose chain run was open in a backup, since that never ends (protocol P52). Without one, renaming a
 * step that it had not finished would make the day look done. A backup has no steps of chain runs, so all count as undone.
 */
final class InterruptedDays {
    private final Map<JobName, String> uids = new HashMap<>();
    private final Map<JobName, List<JobName>> followers = new HashMap<>();
    private final List<ChainRun> open = new ArrayList<>();

    void note(Job job) {
        uids.put(job.name(), job.state().uid());
        job.definition()
                .parents()
                .forEach(parent -> followers
                        .computeIfAbsent(parent, any -> new ArrayList<>())
                        .add(job.name()));
    }

    /** A resumed one has the record of its earlier end. */
    void note(ChainRun run) {
        if (run.finishedAt().isEmpty() && run.resumes() == 0 && run.unit().isPresent()) {
            open.add(run);
        }
    }

    /** By the names of their records. A chain run that was started by hand below the first job leaves its day as it was. */
    SortedMap<String, DayRecord> records() {
        SortedMap<String, DayRecord> records = new TreeMap<>();
        for (ChainRun run : open) {
            String uid = uids.get(run.root());
            if (uid != null && followers.values().stream().noneMatch(jobs -> jobs.contains(run.root()))) {
                DayRecord day = DayRecord.of(
                        run.root(),
                        run.unit().orElseThrow(),
                        "",
                        run.startedAt(),
                        Lineage.reachable(List.of(run.root()), job -> followers.getOrDefault(job, List.of())).stream()
                                .map(uids::get));
                records.put(OutcomeEntry.prefixOf(uid) + day.key(), day);
            }
        }
        return records;
    }
}
