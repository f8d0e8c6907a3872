package io.dkron.agent.web;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.ProblemJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** The pages of an agent, as bytes. */
final class AgentPages {
    private static final String JSON = "application/json; charset=utf-8";

    /** An answer. */
    record Page(int status, String type, byte[] body) {}

    private final AgentView agent;
    private final boolean metrics;
    private final boolean encrypted;

    AgentPages(AgentView agent, boolean metrics, boolean encrypted) {
        this.agent = Objects.requireNonNull(agent, "agent");
        this.metrics = metrics;
        this.encrypted = encrypted;
    }

    /** The page at a path; empty when there is none. */
    Optional<Page> at(String path) {
        return switch (path) {
            case "/", "/v1", "/v1/" -> Optional.of(json(200, this::index));
            case "/health" -> Optional.of(health());
            case "/health/live" -> Optional.of(checked("live", List.of(), Optional.empty()));
            case "/health/started" -> Optional.of(checked("started", List.of(), Optional.empty()));
            case "/health/ready" -> Optional.of(checked("ready", agent.notReady(), agent.commandTrouble()));
            case "/metrics" ->
                metrics
                        ? Optional.of(new Page(
                                200,
                                MetricSet.MEDIA_TYPE,
                                agent.metrics().toString().getBytes(StandardCharsets.UTF_8)))
                        : Optional.empty();
            default -> Optional.empty();
        };
    }

    static Page problem(int status, String type, String title, String detail, String path) {
        ProblemJson problem = new ProblemJson(type, title, status, detail, path, ProblemJson.Kind.FIELD, List.of());
        return new Page(status, ProblemJson.MEDIA_TYPE, problem.write());
    }

    private Page health() {
        HealthStatus health = new HealthStatus(agent.pluginIssues(), Optional.empty());
        return json(health.httpStatus(), health::write);
    }

    private void index(JsonOut out) {
        Peer self = agent.self();
        List<Peer> members = agent.members();
        out.startObject().name("agent").startObject();
        out.text("name", self.member().name())
                .text("version", self.member().tags().getOrDefault("version", ""))
                .endObject();
        out.name("serf")
                .startObject()
                .text("encrypted", Boolean.toString(encrypted))
                .text("failed", Long.toString(count(members, MemberStatus.FAILED)))
                .text("left", Long.toString(count(members, MemberStatus.LEFT)))
                .text("members", Integer.toString(members.size()))
                .endObject();
        out.name("tags").map(self.member().tags()).endObject();
    }

    private static long count(List<Peer> members, MemberStatus status) {
        return members.stream().filter(p -> p.member().status() == status).count();
    }

    private static Page checked(String name, List<String> reasons, Optional<String> notice) {
        String status = reasons.isEmpty() ? "UP" : "DOWN";
        return json(reasons.isEmpty() ? 200 : 503, out -> {
            out.startObject().text("status", status).name("checks").startArray();
            out.startObject().text("name", name).text("status", status);
            out.name("data").startObject();
            for (int i = 0; i < reasons.size(); i++) {
                out.text("reason" + (i == 0 ? "" : Integer.toString(i + 1)), reasons.get(i));
            }
            notice.ifPresent(text -> out.text("notice", text));
            out.endObject().endObject().endArray().endObject();
        });
    }

    private static Page json(int status, Consumer<JsonOut> writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonOut out = Json.writer(bytes)) {
            writer.accept(out);
        }
        return new Page(status, JSON, bytes.toByteArray());
    }
}
