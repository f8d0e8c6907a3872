package io.dkron.agent.cloud;

import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The running pods that match. They need not be ready, since a node is ready only after it has joined. */
record KubernetesPods(CloudClient client, JoinQuery query) {
    private static final String PORT = "consul.hashicorp.com/auto-join-port"; // as the original reads it

    List<HostPort> addresses() throws IOException {
        KubernetesLogin login = KubernetesLogin.of(client, query);
        String url = login.server() + "/api/v1/namespaces/"
                + CloudClient.encoded(query.get("namespace").orElse(login.namespace())) + "/pods?"
                + CloudClient.form(Map.of(
                        "labelSelector",
                        query.get("label_selector").orElse(""),
                        "fieldSelector",
                        query.get("field_selector").orElse("")));
        String address = query.get("host_network").equals(Optional.of("true")) ? "hostIP" : "podIP";
        return client.securedBy(login.tls())
                .get(url, login.token())
                .all("items")
                .filter(pod -> pod.text("status", "phase").equals("Running")
                        && !pod.text("status", address).isEmpty())
                .map(pod -> new HostPort(pod.text("status", address), port(pod)))
                .toList();
    }

    private static int port(Tree pod) {
        String named = pod.text("metadata", "annotations", PORT);
        return named.isEmpty()
                ? Settings.GOSSIP_PORT
                : Integer.parseInt(pod.all("spec", "containers")
                        .flatMap(container -> container.all("ports"))
                        .filter(port -> port.text("name").equals(named))
                        .map(port -> port.at("containerPort").value().toString())
                        .findFirst()
                        .orElse(named));
    }
}
