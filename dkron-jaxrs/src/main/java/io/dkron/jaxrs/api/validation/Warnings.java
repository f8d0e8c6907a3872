package io.dkron.jaxrs.api.validation;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobRules;
import io.dkron.core.job.JobWarning;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.schedule.Every;
import io.dkron.jaxrs.message.Call;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Warnings about a valid job, each with the field that it concerns. Stateless. */
public final class Warnings {
    private Warnings() {}

    /** @param next the job's next firing; empty if it never fires */
    public static List<Problem> of(JobJson.Parsed parsed, Optional<Instant> next, Offers offers) {
        List<Problem> warnings = of(parsed, offers);
        JobDefinition definition = parsed.definition();
        boolean scheduled = !definition.hasParents()
                && !definition.disabledOrRetired()
                && !definition.schedule().strip().equals("@manually")
                && !Every.followsRuns(definition.schedule());
        if (scheduled && next.isEmpty()) {
            warnings.add(new Problem("schedule", "schedule " + definition.schedule() + " will never fire"));
        }
        return warnings;
    }

    /** The warnings that do not depend on the next firing. */
    public static List<Problem> of(JobJson.Parsed parsed, Offers offers) {
        List<Problem> warnings = new ArrayList<>();
        slips(parsed, offers)
                .forEach(slip -> warnings.add(new Problem(slip.problem().field(), slip.warning())));
        warnings.addAll(JobRules.doubts(parsed.definition(), offers::hasExecutor));
        warnings.addAll(offers.doubts(parsed.definition()));
        warnings.addAll(offers.cluster().of(parsed.definition()));
        return warnings;
    }

    /** A warning's message names its subject, so it can stand without the field. */
    public static List<String> messages(List<Problem> warnings) {
        return warnings.stream().map(Problem::message).toList();
    }

    /** Probable mistakes, such as unknown fields. */
    public static List<JobWarning> slips(JobJson.Parsed parsed, Offers offers) {
        List<JobWarning> slips = new ArrayList<>(parsed.warnings());
        slips.addAll(offers.unknownKeys(parsed.definition()));
        return slips;
    }

    /** Refuses a job with slips if the client asked for that with {@code ?strict}. */
    public static JobJson.Parsed strict(Call call, JobJson.Parsed parsed, Supplier<Offers> offers) {
        List<JobWarning> slips = call.query().flag("strict") ? slips(parsed, offers.get()) : List.of();
        if (!slips.isEmpty()) {
            throw new InvalidInputException(
                    slips.stream().map(JobWarning::problem).toList());
        }
        return parsed;
    }
}
