package io.dkron.cli.cluster;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** A member as {@code GET /v1/members} lists it. */
record NodeRow(String name, String address, String status, boolean cordoned, Map<String, String> tags) {
    /** The servers first, then by name. */
    static List<NodeRow> all(ApiClient api) {
        return api.ask(Call.get("/v1/members")).objects().stream()
                .map(member -> new NodeRow(
                        Fields.text(member, "Name"),
                        Fields.text(member, "Addr"),
                        Fields.text(member, "statusText"),
                        member.containsKey("cordon"),
                        Fields.texts(member, "Tags")))
                .sorted(Comparator.comparing((NodeRow node) -> !node.server()).thenComparing(NodeRow::name))
                .toList();
    }

    boolean server() {
        return "true".equals(tags.get("server"));
    }
}
