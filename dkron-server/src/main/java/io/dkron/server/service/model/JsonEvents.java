package io.dkron.server.service.model;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Events as the API streams them: one line of JSON each. */
public final class JsonEvents implements ReadModel.EventText {
    @Override
    public String job(Job job, List<RecentGroup> changed) {
        return text(json -> {
            json.startObject()
                    .text("name", job.name().value())
                    .number("revision", job.state().revision())
                    .text("status", JobHealth.status(job).text())
                    .timeOrZero("next", job.state().next());
            if (!changed.isEmpty()) {
                json.name("recent").startArray();
                changed.forEach(run -> run.write(json.startObject()).endObject());
                json.endArray();
            }
            json.endObject();
        });
    }

    @Override
    public String deleted(JobName name) {
        return text(json -> json.startObject().text("name", name.value()).endObject());
    }

    @Override
    public String alert(JobName job, Alert alert) {
        return text(
                json -> alert.write(json.startObject().text("job", job.value())).endObject());
    }

    @Override
    public String missed(Job job) {
        List<MissedFirings> missed = job.state().missed();
        return text(json -> {
            json.startObject()
                    .text("name", job.name().value())
                    .number("missed_count", job.state().missedCount());
            if (!missed.isEmpty()) {
                MissedFirings newest = missed.get(missed.size() - 1);
                json.text("reason", newest.reason().text())
                        .number("count", newest.count())
                        .time("first", newest.first())
                        .time("last", newest.last());
            }
            json.endObject();
        });
    }

    @Override
    public String execution(Execution execution) {
        return text(json -> ExecutionJson.write(json, execution, Profile.V4, ExecutionJson.View.EVENT, 0));
    }

    private static String text(Consumer<JsonOut> writing) {
        return new String(Json.render(writing), StandardCharsets.UTF_8);
    }
}
