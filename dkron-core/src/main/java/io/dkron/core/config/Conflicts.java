package io.dkron.core.config;

import io.dkron.core.execution.Workspace;
import io.dkron.core.notification.ChatFormat;
import io.dkron.core.notification.HttpHeader;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.notification.NoticeText;
import io.dkron.core.problem.Problems;
import io.dkron.core.template.Template;
import io.dkron.core.text.WebAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks settings against each other: contradictions, missing counterparts, and combinations that are not secure. */
final class Conflicts {
    private static final String PLAIN_HTTP_REMEDY =
            "To turn HTTPS on: dkron agent --http-cert-file FILE --http-key-file FILE ... If a proxy provides it:"
                    + " dkron agent --allow-plain-http ...";

    private final Map<Setting, SettingSource.Given> given;
    private final Problems problems;
    private final Settings settings;
    private final List<String> warnings;

    Conflicts(
            Map<Setting, Object> values,
            Map<Setting, SettingSource.Given> given,
            Problems problems,
            List<String> warnings) {
        this.given = given;
        this.problems = problems;
        this.warnings = warnings;
        this.settings = new Settings(values, given, warnings);
    }

    void check() {
        backend();
        bootstrap();
        replaceable();
        httpParts();
        httpAccess();
        httpUser();
        accountsMaxAge();
        pathPrefix();
        OidcRules.check(settings, problems, this::origin);
        AuditRules.check(settings, problems, warnings, this::origin);
        BackupRules.check(settings, problems, warnings, this::origin);
        ClientCertificateRules.check(settings, problems, this::origin);
        Collector.check(settings, problems, this::origin);
        headers(Setting.OTEL_HEADERS);
        origins();
        listeners();
        keyring();
        agentKey();
        tls();
        notifications();
        containerMounts();
        workspaces();
        new KubernetesSettingsChecker(settings, (setting, why) -> problems.add(origin(setting), why)).check();
    }

    private void backend() {
        if (settings.string(Setting.KEYSPACE).isBlank()
                || settings.string(Setting.KEYSPACE).contains("/")) {
            problems.add(origin(Setting.KEYSPACE), "must be a name without a slash");
        }
    }

    private void bootstrap() {
        if (settings.integer(Setting.BOOTSTRAP_EXPECT) > 0 && !settings.bool(Setting.SERVER)) {
            problems.add(origin(Setting.BOOTSTRAP_EXPECT), "needs --server");
        }
    }

    private void replaceable() {
        if (!settings.bool(Setting.REPLACEABLE)) {
            return;
        }
        if (settings.bool(Setting.SERVER)) {
            problems.add(origin(Setting.REPLACEABLE), "is only for agents: remove it from the settings of this server");
        } else if (given.containsKey(Setting.STOP_JOBS)
                && settings.string(Setting.STOP_JOBS).equals("leave")) {
            warnings.add(origin(Setting.STOP_JOBS)
                    + " has no effect on a replaceable agent, which always waits for its runs");
        }
    }

    private void httpParts() {
        if (!given.containsKey(Setting.HTTP_ADDR)) {
            return;
        }
        HostPort address =
                HostPort.parse(settings.string(Setting.HTTP_ADDR), 8080).orElseThrow();
        if (given.containsKey(Setting.HTTP_HOST) && !address.host().equals(settings.string(Setting.HTTP_HOST))) {
            problems.add(origin(Setting.HTTP_HOST), "contradicts " + origin(Setting.HTTP_ADDR) + " " + address);
        }
        if (given.containsKey(Setting.HTTP_PORT) && address.port() != settings.integer(Setting.HTTP_PORT)) {
            problems.add(origin(Setting.HTTP_PORT), "contradicts " + origin(Setting.HTTP_ADDR) + " " + address);
        }
    }

    private void httpAccess() {
        HostPort address = settings.httpAddress();
        if (address.isLoopback() || settings.httpAccess() != HttpAccess.LOOPBACK) {
            return;
        }
        boolean server = settings.bool(Setting.SERVER);
        boolean login = server && settings.mustLogIn();
        String where = origin(given.containsKey(Setting.HTTP_HOST) ? Setting.HTTP_HOST : Setting.HTTP_ADDR);
        if (address.host().isEmpty()) {
            if (login) {
                warnings.add("only this machine reaches the API, since it has no HTTPS. " + PLAIN_HTTP_REMEDY);
            }
        } else if (login) {
            problems.add(
                    where,
                    "passwords and tokens would reach " + address.host() + " in clear text. " + PLAIN_HTTP_REMEDY);
        } else {
            problems.add(
                    where,
                    "other machines can reach " + address.host() + " and run commands there: use a loopback address, "
                            + (server
                                    ? "or dkron agent --require-login --http-cert-file FILE --http-key-file FILE ...,"
                                            + " or dkron agent --insecure ... to let them in without login"
                                    : "or allow it with dkron agent --insecure ..."));
        }
    }

    /** An admin needs a name and one password. */
    private void httpUser() {
        if (settings.bool(Setting.REQUIRE_LOGIN) && !settings.bool(Setting.SERVER)) {
            warnings.add(origin(Setting.REQUIRE_LOGIN) + " has no effect on an agent, whose pages have no login");
        }
        boolean file = !settings.string(Setting.HTTP_PASSWORD_FILE).isEmpty();
        boolean password = !settings.string(Setting.PASSWORD).isEmpty();
        if (given.containsKey(Setting.HTTP_USER) && given.containsKey(Setting.USERNAME)) {
            problems.add(origin(Setting.USERNAME), "is another name of http-user: give one of them");
        }
        if (file && password) {
            problems.add(origin(Setting.PASSWORD), "contradicts http-password-file: give one of them");
        } else if (!settings.httpUser().isEmpty() && !file && !password) {
            problems.add(
                    origin(given.containsKey(Setting.HTTP_USER) ? Setting.HTTP_USER : Setting.USERNAME),
                    "needs a password: set http-password-file");
        } else if (settings.httpUser().isEmpty() && (file || password)) {
            problems.add(origin(file ? Setting.HTTP_PASSWORD_FILE : Setting.PASSWORD), "needs http-user beside it");
        }
    }

    /** A shorter limit would refuse callers during an ordinary election. */
    private void accountsMaxAge() {
        Duration limit = settings.duration(Setting.ACCOUNTS_MAX_AGE);
        if (!limit.isZero() && limit.compareTo(Duration.ofSeconds(30)) < 0) {
            problems.add(origin(Setting.ACCOUNTS_MAX_AGE), "must be at least 30s, or 0 for no limit");
        }
    }

    private void containerMounts() {
        settings.list(Setting.CONTAINER_MOUNTS).stream()
                .filter(folder -> !folder.matches("/[^:\\p{Cntrl}]*"))
                .forEach(folder -> problems.add(
                        origin(Setting.CONTAINER_MOUNTS),
                        "must list absolute paths of this host, without a colon, not \"" + folder + "\""));
        settings.list(Setting.CONTAINER_VOLUMES).stream()
                .filter(name -> !name.matches("[\\w.-]*\\*?"))
                .forEach(name -> problems.add(
                        origin(Setting.CONTAINER_VOLUMES),
                        "must list names of volumes, such as cache or jobs-*, not \"" + name + "\""));
    }

    private void workspaces() {
        String volume = settings.string(Setting.WORKSPACE_VOLUME);
        Optional<Path> folder = settings.path(Setting.WORKSPACE_DIR).map(Path::normalize);
        if (!volume.isEmpty()) {
            problems.unless(
                            Workspace.isValidVolume(volume),
                            origin(Setting.WORKSPACE_VOLUME),
                            "must be a name of up to 63 lower-case letters, digits, dots and hyphens, not \"" + volume
                                    + "\"")
                    .unless(
                            folder.isPresent(),
                            origin(Setting.WORKSPACE_VOLUME),
                            "needs workspace-dir, the folder at which the volume is mounted");
        }
        for (String mount : settings.list(Setting.CONTAINER_MOUNTS)) {
            problems.unless(
                    folder.filter(path -> (path + "/").startsWith(mount.replaceFirst("/*$", "/")))
                            .isEmpty(),
                    origin(Setting.WORKSPACE_DIR),
                    "must be outside of container-mounts, or any container could mount all workspaces");
        }
    }

    private void pathPrefix() {
        String text = settings.string(Setting.HTTP_PATH_PREFIX);
        Optional<PathPrefix> prefix = PathPrefix.parse(text);
        if (prefix.isEmpty()) {
            problems.add(origin(Setting.HTTP_PATH_PREFIX), PathPrefix.RULE + ", not \"" + text + "\"");
        } else if (prefix.get().shadowsARoute()) {
            problems.add(origin(Setting.HTTP_PATH_PREFIX), "must not begin like a route of the server: " + text);
        }
    }

    private void origins() {
        settings.list(Setting.HTTP_CORS_ORIGINS).stream()
                .filter(origin -> !origin.strip().matches("(?i)https?://[^/*\\s]+/*"))
                .forEach(origin -> warnings.add(origin(Setting.HTTP_CORS_ORIGINS) + " \"" + origin
                        + "\" has no effect: it is not an origin such as https://ops.example.com"));
    }

    /** No two listeners may use the same address and port. */
    private void listeners() {
        Map<Setting, HostPort> ports = new LinkedHashMap<>();
        boolean server = settings.bool(Setting.SERVER);
        if (server || given.containsKey(Setting.HTTP_ADDR)) {
            ports.put(Setting.HTTP_ADDR, settings.httpAddress());
        }
        ports.put(Setting.BIND_ADDR, settings.bindAddress());
        ports.put(Setting.RPC_PORT, settings.rpcAddress());
        if (server) {
            ports.put(Setting.RAFT_PORT, settings.raftAddress());
        }
        ports.forEach((setting, address) -> ports.entrySet().stream()
                .takeWhile(before -> before.getKey() != setting)
                .filter(before -> address.port() != 0
                        && address.port() == before.getValue().port())
                .filter(before -> overlap(before.getValue(), address))
                .forEach(before -> problems.add(
                        origin(setting), "uses the same port as " + origin(before.getKey()) + ": " + address.port())));
    }

    private boolean overlap(HostPort a, HostPort b) {
        boolean everywhere = settings.httpAccess() != HttpAccess.LOOPBACK;
        return a.host().equals(b.host())
                || (a.isWildcard() && (everywhere || !a.host().isEmpty()))
                || b.isWildcard()
                || (a.host().isEmpty() && b.isLoopback());
    }

    private void keyring() {
        if (given.containsKey(Setting.KEYRING_FILE)
                && settings.string(Setting.ENCRYPT).isEmpty()) {
            problems.add(
                    origin(Setting.KEYRING_FILE),
                    "is refused without encrypt, because ignoring it would weaken security: set encrypt");
        }
    }

    private void agentKey() {
        if (!AgentKey.isMeant(settings.string(Setting.ENCRYPT))) {
            return;
        }
        if (settings.bool(Setting.SERVER)) {
            problems.add(
                    origin(Setting.ENCRYPT),
                    "is an agent key, with which no server can start: set the cluster key, as on the other servers");
        }
        if (!settings.string(Setting.CERT_FILE).isEmpty()) {
            problems.add(
                    origin(Setting.ENCRYPT),
                    "is an agent key, which cannot be used with cert-file: set the cluster key, or leave cert-file out");
        }
    }

    private void tls() {
        boolean certificate = !settings.string(Setting.CERT_FILE).isEmpty();
        boolean key = !settings.string(Setting.KEY_FILE).isEmpty();
        if (certificate != key) {
            Setting present = certificate ? Setting.CERT_FILE : Setting.KEY_FILE;
            problems.add(origin(present), "needs " + (certificate ? "key-file" : "cert-file") + " too");
        }
        if (settings.bool(Setting.CLIENT_CERT_AUTH) && !certificate) {
            problems.add(origin(Setting.CLIENT_CERT_AUTH), "needs cert-file and key-file");
        }
        httpTls();
    }

    private void httpTls() {
        boolean certificate = !settings.string(Setting.HTTP_CERT_FILE).isEmpty();
        boolean key = !settings.string(Setting.HTTP_KEY_FILE).isEmpty();
        if (certificate != key) {
            Setting present = certificate ? Setting.HTTP_CERT_FILE : Setting.HTTP_KEY_FILE;
            problems.add(origin(present), "needs " + (certificate ? "http-key-file" : "http-cert-file") + " too");
        } else if (certificate && settings.bool(Setting.DISABLE_HTTP_TLS)) {
            problems.add(origin(Setting.DISABLE_HTTP_TLS), "contradicts " + origin(Setting.HTTP_CERT_FILE));
        }
        if (!settings.duration(Setting.HTTP_HSTS).isZero()
                && settings.bool(Setting.SERVER)
                && HttpCertificate.of(settings).isEmpty()) {
            problems.add(origin(Setting.HTTP_HSTS), "needs HTTPS: set http-cert-file and http-key-file");
        }
    }

    private void notifications() {
        if (given.containsKey(Setting.WEBHOOK_URL)
                && !settings.webhookEndpoint().equals(settings.string(Setting.WEBHOOK_URL))) {
            problems.add(origin(Setting.WEBHOOK_URL), "contradicts " + origin(Setting.WEBHOOK_ENDPOINT));
        }
        if (settings.has(Setting.MAIL_HOST) != settings.has(Setting.MAIL_PORT)) {
            boolean host = settings.has(Setting.MAIL_HOST);
            warnings.add("no mail is sent: " + (host ? "mail-host" : "mail-port") + " needs "
                    + (host ? "mail-port" : "mail-host") + " too");
        }
        if (!settings.string(Setting.MAIL_FROM).contains("@")) {
            problems.add(origin(Setting.MAIL_FROM), "is not a mail address: " + settings.string(Setting.MAIL_FROM));
        }
        template(Setting.MAIL_PAYLOAD);
        hook(
                given.containsKey(Setting.WEBHOOK_ENDPOINT) ? Setting.WEBHOOK_ENDPOINT : Setting.WEBHOOK_URL,
                Setting.WEBHOOK_PAYLOAD);
        hook(Setting.PRE_WEBHOOK_ENDPOINT, Setting.PRE_WEBHOOK_PAYLOAD);
        problems.unless(
                !hasChatFormat() || settings.string(Setting.WEBHOOK_PAYLOAD).isEmpty(),
                origin(Setting.WEBHOOK_FORMAT),
                "contradicts webhook-payload; set only one of them");
        address(Setting.PUBLIC_URL);
        problems.unless(
                !settings.string(Setting.PUBLIC_URL).matches("(?s).*[?#].*|[^/]*//[^/]*@.*"),
                origin(Setting.PUBLIC_URL),
                "must not have a login, a query or a fragment");
        address(Setting.CRONITOR_ENDPOINT);
        address(Setting.HEARTBEAT_URL);
        routes();
        List.of(Setting.WEBHOOK_HEADERS, Setting.WEBHOOK_HEADER, Setting.PRE_WEBHOOK_HEADERS)
                .forEach(this::headers);
    }

    private void routes() {
        List<String> routes = settings.list(Setting.NOTIFY_ROUTES);
        for (int i = 0; i < routes.size(); i++) {
            try {
                NoticeRoute route = NoticeRoute.parse(routes.get(i));
                problems.unless(
                        !route.isMail() || !settings.string(Setting.MAIL_HOST).isEmpty(),
                        origin(Setting.NOTIFY_ROUTES),
                        "route " + (i + 1) + " needs " + Setting.MAIL_HOST.key());
            } catch (IllegalArgumentException e) {
                problems.add(origin(Setting.NOTIFY_ROUTES), "route " + (i + 1) + " " + e.getMessage());
            }
        }
    }

    private boolean hasChatFormat() {
        return ChatFormat.named(settings.string(Setting.WEBHOOK_FORMAT)).isPresent();
    }

    private void hook(Setting endpoint, Setting payload) {
        boolean where = !settings.string(endpoint).isEmpty();
        boolean readyMade = payload == Setting.WEBHOOK_PAYLOAD && hasChatFormat();
        boolean what = readyMade || !settings.string(payload).isEmpty();
        boolean routed = what
                && payload == Setting.WEBHOOK_PAYLOAD
                && !settings.list(Setting.NOTIFY_ROUTES).isEmpty();
        if (what && !where && !routed) {
            Setting body = readyMade ? Setting.WEBHOOK_FORMAT : payload;
            warnings.add("no webhook is called: " + body.key() + " needs " + endpoint.key() + " too");
        }
        address(endpoint);
        template(payload);
    }

    /** The messages do not show the value, which may contain a token. */
    private void address(Setting setting) {
        if (settings.string(setting).isEmpty()) {
            return;
        }
        try {
            URI address = new URI(settings.string(setting));
            if (WebAddress.isValid(address)) {
                return;
            }
        } catch (URISyntaxException e) {
            problems.add(origin(setting), "is not a URL: " + e.getReason() + " at index " + e.getIndex());
            return;
        }
        problems.add(origin(setting), "must be a URL with http:// or https:// and a host");
    }

    private void template(Setting setting) {
        Template.parse(settings.string(setting), NoticeText.sample())
                .problems()
                .forEach(problem -> problems.add(origin(setting), "is not a valid template: " + problem.message()));
    }

    /** The messages do not show the values, which may be secrets. */
    private void headers(Setting setting) {
        List<String> headers = settings.list(setting);
        for (int i = 0; i < headers.size(); i++) {
            Optional<HttpHeader> header = HttpHeader.parse(headers.get(i));
            if (header.isEmpty()) {
                problems.add(origin(setting), "header " + (i + 1) + " is malformed: write Name: value");
            } else if (header.get().isReserved()) {
                problems.add(origin(setting), header.get().name() + " cannot be set: the HTTP client sets it itself");
            }
        }
    }

    private String origin(Setting setting) {
        return given.containsKey(setting) ? given.get(setting).origin() : setting.key();
    }
}
