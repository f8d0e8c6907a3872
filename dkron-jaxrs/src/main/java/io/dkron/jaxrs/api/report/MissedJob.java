package io.dkron.jaxrs.api.report;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * An enabled job that has missed a run within the last day, or has not run since it missed one.
 *
 * @param miss its newest record of missed runs
 */
record MissedJob(Job job, MissedFirings miss, boolean ranSince) {
    /** Jobs that have not run since come first, then the newest misses. */
    static final Comparator<MissedJob> MOST_URGENT_FIRST = Comparator.comparing(MissedJob::ranSince)
            .thenComparing(missed -> missed.miss().last(), Comparator.reverseOrder())
            .thenComparing(missed -> missed.job().name());

    static Optional<MissedJob> of(Job job, Instant now) {
        return JobHealth.notableMiss(job, now).map(miss -> new MissedJob(job, miss, !JobHealth.isMissed(job)));
    }

    JsonOut writeFields(JsonOut json) {
        JobDefinition definition = job.definition();
        return json.text("name", definition.name().value())
                .text("displayname", definition.displayName())
                .text("owner", definition.owner())
                .text("owner_email", definition.ownerEmail())
                .text("reason", miss.reason().text())
                .number("count", miss.count())
                .time("first", miss.first())
                .time("last", miss.last())
                .bool("ran_since", ranSince);
    }
}
