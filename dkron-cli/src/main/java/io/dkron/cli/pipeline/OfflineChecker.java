package io.dkron.cli.pipeline;

import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobSource;
import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks jobs by the rules that need neither a server nor other jobs. Stateless. */
public final class OfflineChecker {
    private static final JobJson.Reading READING = JobJson.Reading.of(Profile.V4, name -> false);

    private OfflineChecker() {}

    /** @throws JobFileException with all errors; one in {@code defaults} or a repeated step is reported once */
    public static void check(List<JobSource> jobs) {
        Map<Fault, Fault> faults = new LinkedHashMap<>();
        for (JobSource job : jobs) {
            for (Problem problem : problems(job)) {
                Fault fault = job.fault(problem);
                faults.putIfAbsent(new Fault(fault.place(), "", fault.field(), fault.message()), fault);
            }
        }
        if (!faults.isEmpty()) {
            throw new JobFileException(List.copyOf(faults.values()));
        }
    }

    private static List<Problem> problems(JobSource job) {
        if (job.fields().containsKey("kind")) {
            return List.of(new Problem("kind", "must be pipeline, steps, calendar or pool; a job has none"));
        }
        List<Problem> unknown = job.fields().keySet().stream()
                .filter(key -> !JobFields.names().contains(key)
                        && !SafeDefaults.FILE_KEYS.contains(key)
                        && !JobJson.computedFields().contains(key))
                .map(key -> new Problem(key, "is not a field of a job" + advice(key)))
                .toList();
        if (!unknown.isEmpty()) {
            return unknown;
        }
        try {
            JobJson.parse(job.withSafeDefaults().json(), READING);
            return List.of();
        } catch (InvalidInputException e) {
            return e.problems();
        }
    }

    private static String advice(String key) {
        return key.equals("steps")
                ? "; a pipeline needs kind: pipeline"
                : SourceValue.suggestion(key, JobFields.names());
    }
}
