package io.dkron.core.engine;

import io.dkron.core.access.Caller;
import io.dkron.core.job.Alert;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.notification.Notice;
import io.dkron.core.situation.SituationReason;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A {@link MachineBench} that shows the alert {@code work_stalled}. */
class StallBench extends MachineBench {

    Optional<String> stall(String job) {
        return bench.job(job).state().watch().open(Alert.Kind.WORK_STALLED).map(Alert::text);
    }

    /** Its messages in the outbox, oldest first. */
    List<Notice> notices() {
        return new TreeMap<>(RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.OUTBOX))
                        .of(StoredKinds.OUTBOX))
                .values().stream()
                        .filter(notice ->
                                notice.subject().execution().toString().endsWith("work_stalled"))
                        .toList();
    }

    List<String> headlines() {
        return notices().stream().map(notice -> notice.subject().headline()).toList();
    }

    List<SituationReason> explain(String job) {
        return new BenchReader(bench, new ChainRunRepository(bench.store, bench.layout.keys()))
                .situations(Caller.SYSTEM)
                .reasons(bench.job(job));
    }
}
