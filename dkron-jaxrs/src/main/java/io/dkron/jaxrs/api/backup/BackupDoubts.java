package io.dkron.jaxrs.api.backup;

import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWarning;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.api.validation.Offers;
import io.dkron.jaxrs.api.validation.Warnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects warnings about the jobs of a backup, and keeps the first ones. For one restore. */
public final class BackupDoubts {
    private static final int MOST_TOLD = 19; // plus one line with the number of the others

    private final Offers offers;
    private final Map<JobName, Integer> places = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<Problem> slips = new ArrayList<>();
    private int checked;
    private int found;

    public BackupDoubts(Offers offers) {
        this.offers = offers;
    }

    /** Checks the next job. */
    public void look(JobJson.Parsed parsed) {
        JobName name = parsed.definition().name();
        int place = checked++;
        Integer before = places.putIfAbsent(name, place);
        if (before != null) {
            String again = "is the same as in jobs[" + before + "]";
            slip(new Problem("jobs[" + place + "].name", again));
            warn("job " + name + " occurs more than once: the last one counts");
        }
        String at = "jobs[" + place + "].";
        for (JobWarning slip : Warnings.slips(parsed, offers)) {
            String field = slip.problem().field();
            slip(new Problem(
                    field.startsWith(at) ? field : at + field, slip.problem().message()));
        }
        Warnings.of(parsed, offers).forEach(warning -> warn("job " + name + ": " + warning.message()));
    }

    private void slip(Problem problem) {
        if (slips.size() < JobJson.MOST_FAULTS) {
            slips.add(problem);
        }
    }

    private void warn(String warning) {
        found++;
        if (warnings.size() < MOST_TOLD) {
            warnings.add(warning);
        }
    }

    /** The first warnings, and the number of the others. */
    public List<String> warnings() {
        List<String> shown = new ArrayList<>(warnings);
        if (found > shown.size()) {
            shown.add("and " + (found - shown.size()) + " more warnings");
        }
        return shown;
    }

    /** @throws InvalidInputException if there are probable mistakes, such as unknown fields */
    public void refuseSlips() {
        if (!slips.isEmpty()) {
            throw new InvalidInputException(slips);
        }
    }
}
