package io.dkron.jaxrs.api.backup;

import io.dkron.core.access.Role;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.NeedsNoLeader;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.backup.RestoreService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Restores a whole backup. Its path is below {@code /v1/restore}, so that the limits for large uploads apply. */
@Path("v1/restore/backup")
@ApplicationScoped
public class BackupRestoreResource {
    @Inject
    private RestoreService restores;

    @Inject
    private Settings settings;

    @POST
    @Needs(Role.ADMIN)
    @Consumes(MediaType.WILDCARD)
    @AcceptsDryRun
    @NeedsNoLeader // nobody leads after an interrupted restore
    public Response restore(@Context HttpServletRequest http, InputStream body) throws IOException {
        Call call = Call.of(http);
        RestoreOptions options = new RestoreOptions(
                replace(call),
                call.query().flag("ignore_missing_keys"),
                call.query().flag("dry_run"),
                call.query().flag("suspended"),
                call.origin(),
                call.verified());
        Response.ResponseBuilder response =
                call.ok(json(restores.restore(body, settings.bytes(Setting.HTTP_MAX_RESTORE), options)));
        return (options.dryRun() ? response.header("Dkron-Dry-Run", "true") : response).build();
    }

    /** Other flags take any value but false and 0 for true. Here {@code replace=no} would delete all data. */
    private static boolean replace(Call call) {
        if (!call.query().value("replace").orElse("").matches("(?i)|true|false|1|0")) {
            throw ApiProblem.parameters(List.of(new Problem("replace", "must be true or false")));
        }
        return call.query().flag("replace");
    }

    private static byte[] json(RestoreSummary summary) {
        return Rendered.json(json -> {
            json.startObject().time("taken", summary.taken()).text("cluster", summary.cluster());
            json.name("records").startObject();
            summary.records().forEach((kind, count) -> json.number(kind, count.longValue()));
            json.endObject().number("unfinished", summary.unfinished());
            json.name("held_tasks").startArray();
            summary.heldTasks()
                    .forEach((job, count) -> json.startObject()
                            .text("job", job)
                            .number("count", count.longValue())
                            .endObject());
            json.endArray().name("locked_secrets").startArray();
            summary.lockedSecrets().forEach(json::text);
            json.endArray().name("dropped").startArray();
            summary.dropped()
                    .forEach(work -> json.startObject()
                            .text("source", work.source())
                            .text("kind", work.kind())
                            .text("job", work.job())
                            .number("count", work.count())
                            .endObject());
            json.endArray().name("accounts").startObject();
            json.name("added").value(summary.accounts().added());
            json.name("kept").value(summary.accounts().kept());
            json.name("revoked").value(summary.accounts().revoked());
            json.endObject().endObject();
        });
    }
}
