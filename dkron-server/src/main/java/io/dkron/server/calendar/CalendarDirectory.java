package io.dkron.server.calendar;

import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** All calendars, as this server's copy of the store has them. Safe for many threads. */
public final class CalendarDirectory implements BatchListener {
    private static final Logger LOG = System.getLogger(CalendarDirectory.class.getName());
    private static final int PAGE = 20;

    private final String prefix;
    private final Store copy;
    private volatile Map<String, WorkCalendar> calendars = Map.of();

    public CalendarDirectory(Keys keys, Store copy) {
        prefix = keys.calendars();
        this.copy = copy;
    }

    Map<String, WorkCalendar> all() {
        return Collections.unmodifiableMap(calendars);
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        batch.writes().forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                Map<String, WorkCalendar> changed = new TreeMap<>(calendars);
                changed.remove(key.substring(prefix.length()));
                value.ifPresent(bytes -> read(key, bytes, changed));
                calendars = changed;
            }
        });
    }

    @Override
    public void replaced(long index) {
        Map<String, WorkCalendar> found = new TreeMap<>();
        new Entries(copy, prefix, "", PAGE).forEachRemaining(entry -> read(entry.key(), entry.value(), found));
        calendars = found;
    }

    private static void read(String key, byte[] stored, Map<String, WorkCalendar> into) {
        WorkCalendar.read(
                        stored,
                        why -> LOG.log(
                                Level.WARNING, "calendar ignored, its record cannot be read key={0}: {1}", key, why))
                .ifPresent(calendar -> into.put(calendar.name(), calendar));
    }
}
