package io.dkron.core.job;

import io.dkron.core.feature.Feature;
import io.dkron.core.schedule.At;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the features that a job uses: what an older leader would ignore, or could not parse. Pure. */
public final class JobFeatures {
    private static final Pattern WEEKDAY_BEFORE_LAST_DAY = Pattern.compile("(?i)[\\s,]L-\\d+W");

    private JobFeatures() {}

    public static Set<Feature> of(JobDefinition job) {
        Set<Feature> used = EnumSet.noneOf(Feature.class);
        for (JobField<?> field : JobFields.all()) {
            if (job.isSet(field)) {
                field.feature().ifPresent(used::add);
            }
        }
        String schedule = job.schedule();
        if (schedule.indexOf('-') >= 0
                && WEEKDAY_BEFORE_LAST_DAY.matcher(schedule).find()) {
            used.add(Feature.WEEKDAY_BEFORE_LAST_DAY);
        }
        if (At.withGrace(schedule).isPresent()) {
            used.add(Feature.GRACE_PERIODS);
        }
        if (WorkerTarget.of(job).isPresent()) {
            used.add(Feature.WORKERS);
        }
        if (job.get(JobFields.PARAMS).stream().anyMatch(JobParameter::inherit)) {
            used.add(Feature.PIPELINE_PERIODS);
        }
        if (job.get(JobFields.HOOK).filter(JobHook::hasOptions).isPresent()) {
            used.add(Feature.HOOK_OPTIONS);
        }
        if (job.get(JobFields.NEEDS).stream()
                .anyMatch(need -> need.optional() || !need.when().isEmpty())) {
            used.add(Feature.CONDITIONS);
        }
        if (LogFileMode.of(job).isPresent()) {
            used.add(Feature.FILE_MODES);
        }
        return used;
    }
}
