package io.dkron.jaxrs.api.alert;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.NeedsNoLeader;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.notify.ChannelTester;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The notification channels of this server. */
@Path("v1/notifications")
@ApplicationScoped
public class NotificationsResource {
    private static final int MAX_RECIPIENT = 500;

    @Inject
    private ChannelTester tester;

    @Inject
    private Settings settings;

    /** Sends a test message to each receiver. Not forwarded to the leader, so that each server can be tested. */
    @POST
    @Needs(Role.ADMIN)
    @Path("test")
    @NeedsNoLeader
    public CompletionStage<Response> test(@Context HttpServletRequest http, InputStream body) {
        Call call = Call.of(http);
        byte[] sent = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        Problems problems = new Problems();
        JsonFields in = new JsonFields(
                sent.length == 0 ? Map.of() : Json.object(Json.readSent(sent)), List.of("to", "channel"), "", problems);
        String to = in.text("to", "").strip();
        String channel = in.text("channel", "");
        in.unknown().forEach(field -> problems.add(field, "is unknown; send to and channel"));
        problems.unless(to.isEmpty() || to.contains("@"), "to", "must be a mail address")
                .unless(to.length() <= MAX_RECIPIENT, "to", "must have at most " + MAX_RECIPIENT + " characters")
                .unless(
                        channel.isEmpty() || Channel.of(channel).isPresent(),
                        "channel",
                        "must be mail, webhook, pre-webhook or cronitor");
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.MALFORMED, problems.list());
        }
        Set<Channel> channels = Channel.of(channel).map(EnumSet::of).orElseGet(() -> EnumSet.allOf(Channel.class));
        return Failures.answered(
                call,
                tester.test(channels, Optional.of(to).filter(address -> !address.isEmpty()), Instant.now())
                        .thenApply(results -> call.ok(Rendered.json(json -> write(json, results)))
                                .build()));
    }

    private static void write(JsonOut json, List<ChannelTester.Result> results) {
        json.startArray();
        results.forEach(result -> json.startObject()
                .text("channel", result.channel().text())
                .text("receiver", result.receiver())
                .bool("delivered", result.delivered())
                .text("response", result.response())
                .endObject());
        json.endArray();
    }
}
