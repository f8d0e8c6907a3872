package io.dkron.server.leader;

import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Event;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the requests and results of runs on which the engine failed, since their senders repeat them. Such a
 * request is refused for a minute. Results arrive many at a time, so the second time each is tried alone. If one fails alone
 * too, its agent keeps it, and the others go on. For the engine's thread.
 */
final class Suspects {
    private static final int KEPT = 1_000;
    private static final int TRIES = 2;
    private static final int MAX_IN_SERIES = 3;

    /** Enough for the engine to quarantine what else failed in the request's step, so that it gets its true answer. */
    private static final int TRIES_IF_UNCERTAIN = 8;

    private static final Duration REFUSED_FOR = Duration.ofMinutes(1);

    /** Similar requests. A script sends each with a new id, and each failure costs a takeover. */
    private record Series(Class<?> type, String caller, String subject) {
        static Series of(Event.Command asked) {
            String subject = asked instanceof Event.Work work
                    ? work.work().kind() + " " + work.work().app()
                    : CommandTypes.of(asked).job(asked).map(JobName::value).orElse("");
            return new Series(asked.getClass(), asked.request().caller().name(), subject);
        }
    }

    private final Map<Object, Integer> failed = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, Integer> eldest) {
            return size() > KEPT;
        }
    };

    private final Map<Object, Integer> requests =
            new HashMap<>(); // failures by id and by series; each costs a takeover
    private Instant countedSince = Instant.EPOCH;

    /** The engine failed on this event. */
    void failedOn(Event event) {
        if (event instanceof Event.Command asked) {
            failedOn(asked, true);
        } else if (event instanceof Event.Reported reported) {
            boolean alone = reported.reports().size() == 1;
            reported.reports().forEach(report -> failed.merge(report.key(), 1, (a, b) -> alone ? a + b : a));
        }
    }

    /** @param certain false if work that merely fell due at the same moment may be the cause */
    void failedOn(Event.Command asked, boolean certain) {
        if (requests.isEmpty()) {
            countedSince = asked.now();
        }
        if (requests.merge(asked.request().id(), certain ? TRIES_IF_UNCERTAIN : 1, Integer::sum)
                >= TRIES_IF_UNCERTAIN) {
            requests.merge(Series.of(asked), 1, Integer::sum);
        }
    }

    private boolean isRefused(Event.Command asked) {
        if (Duration.between(countedSince, asked.now()).abs().compareTo(REFUSED_FOR) >= 0) {
            requests.clear(); // the job may be repaired, and a webhook's sender cannot choose another id
        }
        return requests.getOrDefault(asked.request().id(), 0) >= TRIES_IF_UNCERTAIN
                || requests.getOrDefault(Series.of(asked), 0) >= MAX_IN_SERIES;
    }

    /** The events to try in place of this one, in this order; mostly the event itself. */
    List<Event> toTry(Event event) {
        if (failed.isEmpty() && requests.isEmpty()) {
            return List.of(event);
        }
        if (event instanceof Event.Command asked) {
            return isRefused(asked) ? List.of() : List.of(event);
        }
        if (!(event instanceof Event.Reported reported)
                || reported.reports().stream().noneMatch(r -> failed.containsKey(r.key()))) {
            return List.of(event);
        }
        List<RunReport> others = new ArrayList<>();
        List<Event> events = new ArrayList<>();
        for (RunReport report : reported.reports()) {
            int before = failed.getOrDefault(report.key(), 0);
            if (before == 0) {
                others.add(report);
            } else if (before < TRIES) {
                events.add(new Event.Reported(reported.now(), reported.node(), List.of(report)));
            }
        }
        if (!others.isEmpty()) {
            events.add(0, new Event.Reported(reported.now(), reported.node(), others));
        }
        return events;
    }

    /** Whether the result of this run is no longer tried. */
    boolean isGivenUp(RunKey run) {
        return failed.getOrDefault(run, 0) >= TRIES;
    }
}
