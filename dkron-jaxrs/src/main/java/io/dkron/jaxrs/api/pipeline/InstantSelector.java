package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Problem;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.jaxrs.problem.ApiProblem;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the units of some jobs that a request names. For one request. */
record InstantSelector(VerdictReader verdicts, InstantRange range) {
    private static final int MAX_PER_JOB = 10_000;
    private static final int MAX_TOTAL = 50_000;

    /**
     * @param last how many instants of the first jobs are wanted if the range has no start
     * @throws ApiProblem if the range is empty or has too many instants
     */
    Map<Job, List<WorkUnit>> select(List<Job> jobs, int last) {
        Instant usualStart = range.from().isPresent() ? Instant.MIN : usualStart(jobs, last);
        Map<Job, List<WorkUnit>> selected = new LinkedHashMap<>();
        int total = 0;
        for (Job job : jobs) {
            Instant from = range.start(verdicts.zoneOf(job)).orElse(usualStart);
            if (range.from().isPresent() && range.to().isPresent() && end(job).isBefore(from)) {
                throw ApiProblem.parameters(List.of(new Problem("to", "must not be before from")));
            }
            Instant to = end(job);
            List<WorkUnit> instants = verdicts.units(
                    job,
                    zone -> range.start(zone).orElse(from),
                    zone -> range.end(zone).orElse(to),
                    MAX_PER_JOB + 1);
            total += instants.size();
            if (instants.size() > MAX_PER_JOB || total > MAX_TOTAL) {
                throw ApiProblem.parameters(List.of(new Problem(
                        "to",
                        "gives more than " + MAX_PER_JOB + " instants for a job, or " + MAX_TOTAL
                                + " for all; choose a shorter time")));
            }
            selected.put(job, instants);
        }
        return selected;
    }

    private Instant end(Job job) {
        return range.end(verdicts.zoneOf(job)).orElseGet(() -> verdicts.latest(job));
    }

    /** The most frequent of the topmost jobs decides. */
    private Instant usualStart(List<Job> jobs, int last) {
        Set<JobName> names = jobs.stream().map(Job::name).collect(Collectors.toSet());
        List<Job> topmost = jobs.stream()
                .filter(job -> job.definition().parents().stream().noneMatch(names::contains))
                .toList();
        Instant earliest = topmost.stream()
                .map(job -> verdicts.startOfLast(job, last, end(job)))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        return topmost.stream()
                .filter(job -> verdicts.units(job, earliest, end(job), last + 2).size() > last + 1)
                .map(job -> verdicts.startOfLast(job, last, end(job)))
                .max(Comparator.naturalOrder())
                .orElse(earliest);
    }
}
