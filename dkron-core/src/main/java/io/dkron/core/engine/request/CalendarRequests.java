package io.dkron.core.engine.request;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.history.Change;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobWarning;
import io.dkron.core.problem.Problem;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.store.Keys;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Changes calendars, with the next firings of their jobs. Requests are not remembered: repeating one changes nothing more. */
public record CalendarRequests(Keys keys, Writes writes, ChangeLog changes, Jobs jobs, Firing firing) {
    private static final int MOST_NAMED = 20;
    private static final int MOST_BYTES = 2 << 20;

    Outcome change(Event.ChangeCalendar event, Instant now) {
        Optional<WorkCalendar> before = Optional.ofNullable(jobs.calendars().get(event.name()));
        if (before.equals(event.calendar())) {
            return new Outcome.Done();
        }
        long revision = before.map(WorkCalendar::revision).orElse(-1L);
        if (event.condition().absent()
                ? before.isPresent()
                : event.condition().revision().orElse(revision) != revision) {
            return new Outcome.RevisionMismatch(Optional.empty());
        }
        List<JobEntry> users = jobs.all().stream()
                .filter(entry -> entry.definition().days().calendars().contains(event.name()))
                .sorted(Comparator.comparing(JobEntry::name))
                .toList();
        if (event.calendar().isEmpty() && !users.isEmpty()) {
            return new Outcome.AccessRefused(users.stream()
                    .limit(MOST_NAMED)
                    .map(entry -> entry.name().value())
                    .collect(Collectors.joining(", ", "", users.size() > MOST_NAMED ? ", …" : "")));
        }
        if (jobs.calendars().values().stream()
                                .mapToInt(each -> each.json().length)
                                .sum()
                        - stored(before).length
                        + stored(event.calendar()).length
                > MOST_BYTES) {
            return new Outcome.CapacityExceeded(
                    "All calendars together may take 2 MiB. Delete some, or their past days.");
        }
        for (JobEntry entry : users) {
            firing.upTo(entry, now); // by the calendar as it was
            writes.endStep();
        }
        String key = keys.calendars() + event.name();
        event.calendar().ifPresentOrElse(calendar -> writes.put(key, calendar.json()), () -> writes.delete(key));
        changes.note(
                event,
                new Change.Subject("calendar", event.name()),
                before.isEmpty() ? Change.CREATED : event.calendar().isEmpty() ? Change.DELETED : Change.CHANGED,
                "");
        jobs.calendar(event.name(), event.calendar());
        for (JobEntry entry : users) {
            writes.part(); // each new leader retimes all jobs with calendars
            jobs.retime(entry, now);
        }
        return new Outcome.Done();
    }

    private static byte[] stored(Optional<WorkCalendar> calendar) {
        return calendar.map(WorkCalendar::json).orElse(new byte[0]);
    }

    /** Which calendars of the job do not exist. */
    List<Problem> problems(JobDefinition job) {
        return job.days().calendars().stream()
                .filter(name -> !jobs.calendars().containsKey(name))
                .map(name -> new Problem(
                        job.days().exclude().contains(name) ? "exclude" : "only",
                        "there is no calendar " + name
                                + JobWarning.hint(name, jobs.calendars().keySet())))
                .toList();
    }
}
