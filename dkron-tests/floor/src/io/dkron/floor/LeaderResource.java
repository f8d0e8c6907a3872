package io.dkron.floor;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Application;

/** The floor's only resource. It answers the request by which the benchmark sees that a server has started. */
@ApplicationScoped
@Path("isleader")
public class LeaderResource {
    @GET
    public String isLeader() {
        return "I am a leader";
    }

    /** Puts the resource below {@code /v1}. */
    @ApplicationPath("v1")
    public static class Api extends Application {}
}
