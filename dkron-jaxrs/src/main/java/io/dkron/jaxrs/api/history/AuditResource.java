package io.dkron.jaxrs.api.history;

import io.dkron.core.access.Role;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.history.ChangeJson;
import io.dkron.core.history.ChangeRepository;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.HistoryService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/** What people changed or did, newest first. */
@Path("v1/audit")
@ApplicationScoped
public class AuditResource {
    private static final int MOST = 1_000;

    @Inject
    private HistoryService history;

    @GET
    @Needs(Role.ADMIN)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        ChangeRepository.Filter filter = new ChangeRepository.Filter(
                call.query().value("job").map(name -> new Subject(Subject.JOB, name)),
                call.query().value("kind"),
                call.query().value("caller"),
                in.time("since"),
                in.time("until"));
        Parameters.Rows asked = in.rows();
        in.check();
        Parameters.Rows rows = new Parameters.Rows(asked.start(), Math.min(asked.end(), asked.start() + MOST));
        ChangeRepository.Part part = history.changes(filter, rows.start(), rows.end());
        Response.ResponseBuilder answer = call.ok(Rendered.json(json -> {
            json.startArray();
            part.changes().forEach(change -> ChangeJson.write(json, change));
            json.endArray();
        }));
        return Rendered.counted(answer, call, part.total(), rows).build();
    }
}
