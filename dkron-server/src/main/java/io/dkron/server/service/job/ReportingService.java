package io.dkron.server.service.job;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.report.ClosedHours;
import io.dkron.core.report.HourlyCount;
import io.dkron.core.report.HourlyTotals;
import io.dkron.core.report.ReportReader;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Makes reports from this server's copy of the store, one at a time, since each holds all jobs. Safe for many threads. */
public final class ReportingService {
    private final Store store;
    private final Keys keys;
    private final HourlyTotals hourly; // guards itself

    public ReportingService(Store store, Keys keys) {
        this.store = store;
        this.keys = keys;
        hourly = new HourlyTotals(page -> read(StoredKinds.HOURLY_TOTALS, page));
    }

    private <T> Optional<T> read(StoredKind<T> kind, String name) {
        return store.get(kind.key(keys, name))
                .flatMap(entry -> RecordSet.decode(kind, entry.key(), name, entry.value()));
    }

    /**
     * The runs of these jobs in each of the last hours, up to the present one.
     *
     * @param hours 1 to {@link ClosedHours#KEPT}
     * @throws io.dkron.core.store.StoreException if the store cannot be read
     */
    public List<HourlyCount> hourly(Collection<Job> jobs, int hours, Instant now) {
        ClosedHours closed = ClosedHours.resume(read(StoredKinds.CLOSED_HOURS, StoredKind.SINGLE), jobs, now);
        synchronized (hourly) {
            return hourly.count(closed, jobs, hours, now);
        }
    }

    /** @throws io.dkron.core.store.StoreException if the store cannot be read */
    public synchronized <T> T make(LocalDate today, Function<ReportReader, T> wanted) {
        return wanted.apply(new ReportReader(store, keys, today));
    }
}
