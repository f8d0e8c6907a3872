package io.dkron.cli.apply;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobSource;
import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;

/** The fields that start a pipeline. A new one gets them last, or a run could begin while steps are missing. Stateless. */
final class StartFields {
    private static final String MANUALLY = "@manually";

    /** The hook, the tasks, and what is valid only with a schedule that fires. */
    private static final List<String> REMOVED =
            List.of("hook", "tasks", "after_previous", "jitter", "exclude", "only", "on_excluded", "every_weeks");

    private StartFields() {}

    /** Whether this saves the head of a pipeline that nothing has started so far, as after a failed apply. */
    static boolean areAddedBy(Change change) {
        return change.pipeline().isPresent()
                && change.wanted()
                        .map(Checked::definition)
                        .filter(StartFields::areIn)
                        .isPresent()
                && change.stored().filter(StartFields::areIn).isEmpty();
    }

    private static boolean areIn(Definition definition) {
        Map<String, Object> job = definition.brief();
        return job.containsKey("hook")
                || job.containsKey("tasks")
                || !List.of("", MANUALLY).contains(Fields.text(job, "schedule"));
    }

    /** The job as JSON, such that only a person starts it. */
    static byte[] without(JobSource job) {
        Map<String, Object> fields = job.fields();
        REMOVED.forEach(fields::remove);
        if (job.parents().isEmpty()) {
            fields.put("schedule", MANUALLY);
        }
        return Json.write(fields);
    }
}
