package io.dkron.agent.cloud;

import io.dkron.core.config.JoinQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The running instances of Compute Engine that have a network tag, a label, or both. */
record GceInstances(CloudClient client, JoinQuery query) {
    List<String> addresses() throws IOException {
        GoogleLogin login = new GoogleLogin(client, query.get("credentials_file"));
        Optional<String> named = query.get("project_name");
        String url = query.get("endpoint").orElse("https://compute.googleapis.com") + "/compute/v1/projects/"
                + CloudClient.encoded(named.isPresent() ? named.get() : login.project()) + "/aggregated/instances?";
        String token = login.token();
        List<String> found = new ArrayList<>();
        String next = "";
        do {
            Tree page = client.get(
                    url
                            + CloudClient.form(
                                    Map.of("maxResults", "100", "returnPartialSuccess", "true", "pageToken", next)),
                    token);
            page.all("items")
                    .flatMap(zone -> zone.all("instances"))
                    .filter(this::matches)
                    .flatMap(instance -> instance.all("networkInterfaces").limit(1))
                    .forEach(card -> found.add(card.text("networkIP")));
            next = page.text("nextPageToken");
        } while (!next.isEmpty());
        return found;
    }

    private boolean matches(Tree instance) {
        String zone = instance.text("zone").replaceFirst(".*/", "");
        List<String> tags = instance.all("tags", "items").map(tag -> tag.text()).toList();
        return instance.text("status").equals("RUNNING")
                && query.get("zone_pattern").map(zone::matches).orElse(true)
                && query.get("tag_value").map(tags::contains).orElse(true)
                && query.get("label_key")
                        .map(key -> instance.text("labels", key))
                        .equals(query.get("label_value"));
    }
}
