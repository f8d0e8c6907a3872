package io.dkron.core.config;

import io.dkron.core.problem.Validated;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The checked settings of a node. Immutable, safe from any thread. The accessors return the given value, else the
 * default. An accessor of the wrong type throws ClassCastException.
 */
public final class Settings {
    /** Default port of gossip. */
    public static final int GOSSIP_PORT = 8946;

    private final Map<Setting, Object> values;
    private final Map<Setting, SettingSource.Given> given;
    private final List<String> warnings;

    Settings(Map<Setting, Object> values, Map<Setting, SettingSource.Given> given, List<String> warnings) {
        this.values = new EnumMap<>(values);
        this.given = given.isEmpty() ? new EnumMap<>(Setting.class) : new EnumMap<>(given);
        this.warnings = List.copyOf(warnings);
    }

    /** Reads what {@link #toProperties()} wrote; the function maps {@link Setting#property()} to its value. */
    public static Validated<Settings> from(Function<String, Optional<String>> lookup) {
        return from(List.of(SettingSource.properties(lookup)));
    }

    /**
     * Reads and checks every setting.
     *
     * @param sources in order of precedence: the first one with a value wins
     * @return the settings, or all problems, each with the origin of the wrong value
     */
    public static Validated<Settings> from(List<SettingSource> sources) {
        return from(sources, List.of());
    }

    /**
     * As {@link #from(List)}, with address templates.
     *
     * @param machine the addresses of this machine; if empty, 127.0.0.1 stands for its private address
     */
    public static Validated<Settings> from(List<SettingSource> sources, List<NetAddress> machine) {
        return new SettingsReader(sources, machine).read();
    }

    /** All defaults. */
    public static Settings defaults() {
        return from(List.of()).orThrow();
    }

    /** Whether the user gave this setting a value, even if it equals the default. */
    public boolean isGiven(Setting setting) {
        return given.containsKey(setting);
    }

    /** Whether there is a value, given or default. */
    public boolean has(Setting setting) {
        return values.containsKey(setting);
    }

    /** A text; empty when there is neither value nor default. */
    public String string(Setting setting) {
        return (String) values.getOrDefault(setting, "");
    }

    public boolean bool(Setting setting) {
        return (Boolean) values.getOrDefault(setting, false);
    }

    /** A number; 0 when there is neither value nor default. */
    public int integer(Setting setting) {
        return Math.toIntExact((Long) values.getOrDefault(setting, 0L));
    }

    /** A number of bytes; 0 when there is neither value nor default. */
    public long bytes(Setting setting) {
        return (Long) values.getOrDefault(setting, 0L);
    }

    /** A time span, not negative; zero when there is neither value nor default. */
    public Duration duration(Setting setting) {
        return (Duration) values.getOrDefault(setting, Duration.ZERO);
    }

    /** The items of a list; tags as {@code key=value}. */
    @SuppressWarnings("unchecked")
    public List<String> list(Setting setting) {
        return (List<String>) values.getOrDefault(setting, List.of());
    }

    /** A file or directory; empty when there is neither value nor default. */
    public Optional<Path> path(Setting setting) {
        return Optional.of(string(setting)).filter(text -> !text.isEmpty()).map(Path::of);
    }

    /** The tags that the user gave this node, in their order; the last value of a repeated key counts. */
    public Map<String, String> tags() {
        Map<String, String> tags = new LinkedHashMap<>();
        boolean lines = isGiven(Setting.TAG);
        for (String line : list(lines ? Setting.TAG : Setting.TAGS)) {
            int equals = line.indexOf('=');
            String key = line.substring(0, equals);
            tags.put(lines ? key : key.toLowerCase(Locale.ROOT), line.substring(equals + 1));
        }
        return tags;
    }

    /** The address of API and dashboard; the host is empty if none was given. */
    public HostPort httpAddress() {
        HostPort address = HostPort.parse(string(Setting.HTTP_ADDR), 8080).orElseThrow();
        String host = isGiven(Setting.HTTP_HOST) ? string(Setting.HTTP_HOST) : address.host();
        int port = isGiven(Setting.HTTP_PORT) ? integer(Setting.HTTP_PORT) : address.port();
        return new HostPort(host, port);
    }

    /** Who may reach {@link #httpAddress()}. */
    public HttpAccess httpAccess() {
        if (bool(Setting.INSECURE)) {
            return HttpAccess.INSECURE;
        }
        boolean mayCrossNetwork = HttpCertificate.of(this).isPresent() || bool(Setting.ALLOW_PLAIN_HTTP);
        return bool(Setting.SERVER) && mustLogIn() && mayCrossNetwork ? HttpAccess.LOGIN : HttpAccess.LOOPBACK;
    }

    /** Whether callers of the API have to log in even while the store knows no user. */
    public boolean mustLogIn() {
        return bool(Setting.REQUIRE_LOGIN)
                || !httpUser().isEmpty()
                || !string(Setting.OIDC_ISSUER).isEmpty()
                || !string(Setting.HTTP_CLIENT_CA_FILE).isEmpty();
    }

    /** Name of the admin that the settings give this server's API; empty for none. */
    public String httpUser() {
        return isGiven(Setting.HTTP_USER) ? string(Setting.HTTP_USER) : string(Setting.USERNAME);
    }

    /** Where gossip listens; 0.0.0.0 and :: mean all interfaces. */
    public HostPort bindAddress() {
        HostPort bind = HostPort.parse(string(Setting.BIND_ADDR), GOSSIP_PORT).orElseThrow();
        return bind.host().isEmpty() || bind.host().equals("*") ? new HostPort("0.0.0.0", bind.port()) : bind;
    }

    /** The gossip address that other nodes use; never a wildcard. */
    public HostPort advertisedAddress() {
        HostPort bind = bindAddress();
        return string(Setting.ADVERTISE_ADDR).isEmpty()
                ? bind
                : HostPort.parse(string(Setting.ADVERTISE_ADDR), bind.port()).orElseThrow();
    }

    /** Where RPC listens. */
    public HostPort rpcAddress() {
        return new HostPort(bindAddress().host(), integer(Setting.RPC_PORT));
    }

    /** Where Raft listens, on servers with the embedded store. */
    public HostPort raftAddress() {
        return new HostPort(bindAddress().host(), integer(Setting.RAFT_PORT));
    }

    /** The addresses of {@code join} and {@code retry-join}. */
    public List<HostPort> joinAddresses() {
        return toJoin().filter(text -> !JoinQuery.isMeant(text))
                .map(text -> HostPort.parse(text, GOSSIP_PORT).orElseThrow())
                .toList();
    }

    /** The items of {@code join} and {@code retry-join} that ask a provider. */
    public List<JoinQuery> joinQueries() {
        return toJoin().filter(JoinQuery::isMeant).map(JoinQuery::parse).toList();
    }

    private Stream<String> toJoin() {
        return Stream.concat(list(Setting.JOIN).stream(), list(Setting.RETRY_JOIN).stream())
                .distinct();
    }

    /** How long a failed member is remembered. */
    public Duration reconnectTimeout() {
        boolean alias = !isGiven(Setting.SERF_RECONNECT_TIMEOUT) && isGiven(Setting.RECONNECT_TIMEOUT);
        return duration(alias ? Setting.RECONNECT_TIMEOUT : Setting.SERF_RECONNECT_TIMEOUT);
    }

    /** The URL of the webhook; empty for none. */
    public String webhookEndpoint() {
        return isGiven(Setting.WEBHOOK_ENDPOINT) ? string(Setting.WEBHOOK_ENDPOINT) : string(Setting.WEBHOOK_URL);
    }

    /** The headers of the webhook, of {@code webhook-headers} and its alias. */
    public List<String> webhookHeaders() {
        return Stream.concat(list(Setting.WEBHOOK_HEADERS).stream(), list(Setting.WEBHOOK_HEADER).stream())
                .toList();
    }

    /** Whether RPC clients must present a trusted certificate. */
    public boolean mutualTls() {
        return !string(Setting.CERT_FILE).isEmpty() && bool(Setting.CLIENT_CERT_AUTH);
    }

    /** Warnings for the user about settings that are valid. */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * The given values by {@link Setting#property()}; {@link #from(Function)} reads them back to equal settings.
     * Contains secrets.
     */
    public Map<String, String> toProperties() {
        Map<String, String> properties = new LinkedHashMap<>();
        given.forEach((setting, value) -> properties.put(
                setting.property(),
                setting.isList() ? ListText.join(list(setting)) : value.texts().get(0)));
        return properties;
    }

    /** The given values, with secrets masked. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("Settings[");
        given.forEach((setting, value) -> text.append(text.length() > 9 ? ", " : "")
                .append(setting.key())
                .append('=')
                .append(
                        setting.is(Setting.Trait.SECRET)
                                        || value.texts().stream().anyMatch(JoinQuery::isMeant)
                                ? "***"
                                : String.join(",", value.texts())));
        return text.append(']').toString();
    }
}
