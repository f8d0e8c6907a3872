package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.When;
import java.time.Clock;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;

/** Finds the zones of jobs, so that the instant of a run shows the job's day and not the reader's. For one command. */
final class JobZoneReader {
    private static final int MAX_JOBS = 100; // each costs a request

    private final ApiClient api;
    private final Clock clock;
    private final Map<String, When> known = new HashMap<>();

    JobZoneReader(ApiClient api, Clock clock) {
        this.api = api;
        this.clock = clock;
    }

    /** In the reader's zone if the server does not tell. Times are printed with their zone, so they stay true. */
    When of(String job) {
        return job.isEmpty() || (known.size() >= MAX_JOBS && !known.containsKey(job))
                ? new When(clock)
                : known.computeIfAbsent(job, this::read);
    }

    private When read(String job) {
        return new When(api.askOrSkip(Call.get(Call.job(job, "/explain")))
                .map(answer -> Fields.text(answer.object(), "timezone"))
                .filter(ZoneId.getAvailableZoneIds()::contains)
                .map(zone -> clock.withZone(ZoneId.of(zone)))
                .orElse(clock));
    }
}
