package io.dkron.core.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How to find the members to join: {@code provider=NAME key=value ...}, with double quotes around values that have
 * blanks. Values may be secrets, so no message shows them. Immutable.
 */
public record JoinQuery(Provider provider, Map<String, String> values) {
    private static final Pattern PAIR =
            Pattern.compile("\\G\\s*(\\w+)=(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s\"]*))(?=\\s|$)");

    /** Who knows the machines. */
    public enum Provider {
        AWS("tag_key tag_value", "region addr_type access_key_id secret_access_key session_token endpoint service"),
        GCE("tag_value|label_key label_value", "project_name zone_pattern credentials_file endpoint"),
        AZURE(
                "tag_name tag_value|resource_group vm_scale_set",
                "tenant_id client_id subscription_id secret_access_key endpoint"),
        K8S("label_selector|field_selector|namespace", "kubeconfig host_network"),
        SRV("service domain", "proto server");

        private final String needed;
        private final String optional;

        /** @param needed sets of keys, of which one must be given whole */
        Provider(String needed, String optional) {
            this.needed = needed;
            this.optional = optional;
        }

        /** The name in a query. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public JoinQuery {
        values = Map.copyOf(values);
    }

    /** Whether an item of {@code join} is meant as a query. */
    public static boolean isMeant(CharSequence text) {
        return (" " + text).contains(" provider=");
    }

    /** @throws IllegalArgumentException with what is wrong */
    public static JoinQuery parse(String text) {
        Map<String, String> values = pairs(text.strip());
        String name = String.valueOf(values.remove("provider"));
        Provider provider = Stream.of(Provider.values())
                .filter(each -> each.text().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "provider " + name + " is not supported; there are aws, gce, azure, k8s and srv"));
        values.values().removeIf(String::isEmpty);
        JoinQuery query = new JoinQuery(provider, values);
        query.check();
        return query;
    }

    private static Map<String, String> pairs(String text) {
        Map<String, String> values = new HashMap<>();
        Matcher pair = PAIR.matcher(text);
        int end = 0;
        while (pair.find()) {
            String value = pair.group(2) == null ? pair.group(3) : pair.group(2).replaceAll("\\\\([\"\\\\])", "$1");
            if (values.put(pair.group(1), value) != null) {
                throw new IllegalArgumentException("has " + pair.group(1) + " twice");
            }
            end = pair.end();
        }
        if (end < text.length()) {
            throw new IllegalArgumentException(
                    "needs key=value after character " + end + "; put values with blanks or commas in double quotes");
        }
        return values;
    }

    private void check() {
        List<String> known = List.of((provider.needed + " " + provider.optional).split("[ |]"));
        for (String key : values.keySet()) {
            require(known.contains(key), "has no key " + key + ", only " + String.join(", ", known));
        }
        require(
                Stream.of(provider.needed.split("\\|"))
                        .anyMatch(keys -> values.keySet().containsAll(List.of(keys.split(" ")))),
                "needs " + provider.needed.replace(" ", " and ").replace("|", ", or "));
        oneOf("addr_type", "private_v4", "public_v4", "public_v6");
        oneOf("host_network", "true", "false");
        if (provider == Provider.AWS) {
            oneOf("service", "ec2");
        }
    }

    private void oneOf(String key, String... words) {
        require(
                get(key).map(List.of(words)::contains).orElse(true),
                "takes for " + key + " only " + String.join(", ", words));
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(this + " " + otherwise);
        }
    }

    /** The value of a key; never an empty text. */
    public Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    @Override
    public String toString() {
        return "provider=" + provider.text();
    }
}
