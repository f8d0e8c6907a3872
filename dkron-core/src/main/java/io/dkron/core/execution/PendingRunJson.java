package io.dkron.core.execution;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The stored form of a {@link PendingRun}. Fields of later versions are ignored. */
public final class PendingRunJson {
    private static final Set<String> FIELDS =
            Set.of("job", "uid", "trigger", "cause", "due_at", "started_by", RunInputJson.FIELD);

    private PendingRunJson() {}

    public static byte[] write(PendingRun run) {
        return Json.render(json -> {
            writeFields(json.startObject(), run);
            json.endObject();
        });
    }

    /** Writes its fields into an open object. */
    public static void writeFields(JsonOut json, PendingRun run) {
        json.text("job", run.job().value())
                .text("uid", run.jobUid())
                .text("trigger", run.trigger().text())
                .text("cause", run.cause())
                .time("due_at", run.dueAt())
                .text("started_by", run.startedBy());
        RunInputJson.write(json, run.input());
    }

    /** @throws MalformedInputException if the record is damaged */
    public static PendingRun read(byte[] bytes) {
        return read(Json.readObject(bytes));
    }

    /** @throws MalformedInputException if the record is damaged */
    public static PendingRun read(Map<String, Object> object) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(object, FIELDS, "", problems);
        String job = in.text("job", "");
        String uid = in.text("uid", "");
        String cause = in.text("cause", "");
        String startedBy = in.text("started_by", "");
        Optional<Trigger> trigger = Trigger.named(in.text("trigger", ""));
        Optional<Instant> due = in.time("due_at");
        RunInput input = RunInputJson.read(in, problems);
        problems.unless(!job.isEmpty(), "job", "is missing")
                .unless(trigger.isPresent(), "trigger", "is missing or unknown")
                .unless(due.isPresent(), "due_at", "is missing");
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return new PendingRun(new JobName(job), uid, trigger.orElseThrow(), cause, due.orElseThrow(), startedBy, input);
    }
}
