package io.dkron.jaxrs.api.backup;

import io.dkron.core.access.Role;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.server.backup.BackupService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;

/** A whole backup of the cluster; {@link BackupRestoreResource} takes it back. */
@Path("v1/backup")
@ApplicationScoped
public class BackupResource {
    @Inject
    private BackupService backups;

    @GET
    @Needs(Role.ADMIN)
    public Response backup(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        backups.requireReady();
        StreamingOutput file = out -> backups.write(out, call.origin());
        return Response.ok(file, "application/gzip")
                .header("Content-Disposition", "attachment; filename=\"dkron-backup.gz\"")
                .header("Cache-Control", "no-store")
                .build();
    }
}
