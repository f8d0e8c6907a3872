package io.dkron.server.service.job;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Suspension;
import io.dkron.server.service.route.LeaderRoute;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/** Reads the records of any cached kind on this server, and changes those of managed kinds at the leader. Thread-safe. */
public record RecordService(RecordCache cache, LeaderRoute leader) {
    /** By name. */
    public <T> SortedMap<String, T> all(StoredKind<T> kind) {
        return cache.all(kind);
    }

    public <T> Optional<T> find(StoredKind<T> kind, String name) {
        return cache.find(kind, name);
    }

    /** See {@link Event.ChangeRecord} for the outcomes. */
    public CompletionStage<Outcome> change(Request request, RecordChange<?> change) {
        return leader.ask(request, now -> new Event.ChangeRecord(now, request, change));
    }

    /** See {@link Event.CheckRecord}. */
    public CompletionStage<Outcome> check(Request request, RecordChange<?> change) {
        return leader.ask(request, now -> new Event.CheckRecord(now, request, change));
    }

    public CompletionStage<Outcome> suspend(Request request, Suspension suspension) {
        return leader.ask(request, now -> new Event.Suspend(now, request, suspension));
    }

    public CompletionStage<Outcome> resume(Request request, String suspension) {
        return leader.ask(request, now -> new Event.Resume(now, request, suspension));
    }
}
