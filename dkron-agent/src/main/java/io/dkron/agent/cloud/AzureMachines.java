package io.dkron.agent.cloud;

import io.dkron.core.config.JoinQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The network interfaces in Azure that have a tag, or belong to a scale set. */
record AzureMachines(CloudClient client, JoinQuery query) {
    List<String> addresses() throws IOException {
        String base =
                query.get("endpoint").orElse("https://management.azure.com").replaceFirst("/$", "");
        Optional<String> named = given("subscription_id", "ARM_SUBSCRIPTION_ID");
        String subscription = named.isPresent()
                ? named.get()
                : metadata("instance/compute?api-version=2021-02-01").text("subscriptionId");
        String token = token(base);
        List<String> found = new ArrayList<>();
        String url = base + "/subscriptions/" + CloudClient.encoded(subscription) + interfaces();
        while (!url.isEmpty()) {
            Tree page = client.get(url, token);
            page.all("value")
                    .filter(card -> query.get("tag_name")
                            .map(name -> card.text("tags", name))
                            .equals(query.get("tag_value")))
                    .flatMap(card -> card.all("properties", "ipConfigurations"))
                    .forEach(address -> found.add(address.text("properties", "privateIPAddress")));
            String next = page.text("nextLink");
            url = next.isEmpty()
                    ? ""
                    : base + next.replaceFirst("^(\\w+://[^/]*)?/?", "/"); // the token goes to no other host
        }
        return found;
    }

    private String interfaces() {
        return query.get("resource_group")
                        .map(group -> "/resourceGroups/" + CloudClient.encoded(group))
                        .orElse("")
                + query.get("vm_scale_set")
                        .map(set -> "/providers/Microsoft.Compute/virtualMachineScaleSets/" + CloudClient.encoded(set)
                                + "/networkInterfaces?api-version=2018-10-01")
                        .orElse("/providers/Microsoft.Network/networkInterfaces?api-version=2023-09-01");
    }

    private String token(String resource) throws IOException {
        String id = given("client_id", "ARM_CLIENT_ID").orElse("");
        Optional<String> secret = given("secret_access_key", "ARM_CLIENT_SECRET");
        if (secret.isEmpty()) {
            return metadata("identity/oauth2/token?"
                            + CloudClient.form(
                                    Map.of("api-version", "2018-02-01", "resource", resource + "/", "client_id", id)))
                    .text("access_token");
        }
        String tenant =
                given("tenant_id", "ARM_TENANT_ID").orElseThrow(() -> new IOException("a secret needs tenant_id"));
        String authority = client.variable("AZURE_AUTHORITY_HOST")
                .orElse("https://login.microsoftonline.com")
                .replaceFirst("/$", "");
        String form = CloudClient.form(Map.of(
                "grant_type",
                "client_credentials",
                "client_id",
                id,
                "client_secret",
                secret.get(),
                "scope",
                resource + "/.default"));
        return Tree.ofJson(client.send(
                        CloudClient.post(authority + "/" + CloudClient.encoded(tenant) + "/oauth2/v2.0/token", form)))
                .text("access_token");
    }

    private Optional<String> given(String key, String variable) {
        return query.get(key).or(() -> client.variable(variable));
    }

    private Tree metadata(String path) throws IOException {
        String base = client.variable("AZURE_POD_IDENTITY_AUTHORITY_HOST").orElse("http://169.254.169.254");
        return Tree.ofJson(
                client.metadata(CloudClient.to(base + "/metadata/" + path).header("Metadata", "true")));
    }
}
