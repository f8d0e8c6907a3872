package io.dkron.server.calendar;

import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.server.service.LeaderRoute;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads calendars here, and changes them at the leader. Safe for many threads. */
public record CalendarService(RecordCache records, LeaderRoute leader) {
    /** By name, in order. */
    public Map<String, WorkCalendar> all() {
        return records.all(StoredKinds.CALENDARS);
    }

    /** @param calendar empty to delete it */
    public CompletionStage<Outcome> change(
            Request request, String name, Optional<WorkCalendar> calendar, Condition condition) {
        return leader.ask(request, now -> new Event.ChangeCalendar(now, request, name, calendar, condition));
    }
}
