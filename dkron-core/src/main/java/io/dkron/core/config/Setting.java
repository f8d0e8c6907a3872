package io.dkron.core.config;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * All settings. From the name {@code http-addr} follow the flag {@code --http-addr}, the variable
 * {@code DKRON_HTTP_ADDR} and the key in the file. Help texts, documentation and checks are derived from this table.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists and sets never change
public enum Setting {
    // The node.
    CONFIG(
            "config",
            SettingType.PATH,
            "",
            "configuration file; default: the first dkron.{json,toml,yaml,yml,properties} in"
                    + " /etc/dkron, $HOME/.dkron, ./config",
            Trait.NOT_IN_FILE),
    SERVER(
            "server",
            SettingType.BOOL,
            "false",
            "run as a server, with API, scheduler and store; otherwise only as an agent"),
    NODE_NAME("node-name", SettingType.STRING, "", "unique name of this node; default: the host name"),
    DATA_DIR("data-dir", SettingType.PATH, "dkron.data", "data directory; created so that only its owner has access"),
    TAG("tag", SettingType.TAGS, "", "tag of this node, key=value; may be repeated"),
    TAGS("tags", SettingType.MAP, "", "tags as a map with lower-case keys; ignored if tag is set", Trait.NOT_A_FLAG),
    DATACENTER("datacenter", SettingType.STRING, "dc1", "value of the tag dc"),
    REGION("region", SettingType.STRING, "global", "value of the tag region; jobs run only in the leader's region"),
    PLUGINS_DIR(
            "plugins-dir",
            SettingType.PATH,
            "",
            "directory with jars and programs of executors and processors; default: plugins, beside bin"),
    LOG_LEVEL(
            "log-level",
            SettingType.CHOICE,
            "info",
            "minimum log level; fatal and panic mean error",
            List.of("debug", "info", "warn", "error", "fatal", "panic")),
    LOG_FORMAT("log-format", SettingType.CHOICE, "human", "log format", List.of("human", "json")),

    // HTTP.
    HTTP_ADDR(
            "http-addr",
            SettingType.ADDRESS,
            ":8080",
            "address of API and dashboard; a port alone means loopback, or all interfaces once other machines may"
                    + " use the API"),
    HTTP_HOST("http-host", SettingType.STRING, "", "host on a stock Open Liberty, instead of http-addr"),
    HTTP_PORT("http-port", SettingType.INT, "", "port on a stock Open Liberty, instead of http-addr", 0, 65535),
    INSECURE("insecure", SettingType.BOOL, "false", "let other machines use the API without login"),
    REQUIRE_LOGIN(
            "require-login",
            SettingType.BOOL,
            "false",
            "require a login; with HTTPS, other machines may then use the API"),
    ALLOW_PLAIN_HTTP(
            "allow-plain-http",
            SettingType.BOOL,
            "false",
            "let other machines log in without HTTPS, as behind a proxy that provides it"),
    ACCOUNTS_MAX_AGE(
            "accounts-max-age",
            SettingType.DURATION,
            "1h",
            "how long a server without contact to its cluster still admits stored accounts; at least 30s, 0 = no limit"),
    HTTP_CERT_FILE("http-cert-file", SettingType.PATH, "", "certificate for API and dashboard, with its chain; PEM"),
    HTTP_KEY_FILE("http-key-file", SettingType.PATH, "", "private key of http-cert-file; PEM"),
    DISABLE_HTTP_TLS(
            "disable-http-tls",
            SettingType.BOOL,
            "false",
            "no HTTPS; given as false, cert-file serves API and dashboard too"),
    HTTP_CLIENT_CA_FILE(
            "http-client-ca-file",
            SettingType.PATH,
            "",
            "authorities whose client certificates are accepted instead of a login; needs HTTPS; PEM"),
    HTTP_CLIENT_GRANTS(
            "http-client-grants",
            SettingType.LIST,
            "",
            "grants by name in the client certificate: ops=admin,deploy=edit:team=billing"),
    HTTP_HSTS(
            "http-hsts",
            SettingType.DURATION,
            "0s",
            "how long browsers must insist on HTTPS for this host name (HSTS); 0 = they need not"),
    HTTP_HOSTS("http-hosts", SettingType.LIST, "", "additional names accepted in the Host header"),
    HTTP_PATH_PREFIX(
            "http-path-prefix",
            SettingType.STRING,
            "",
            "path of API and dashboard behind a proxy, such as /dkron; overrides X-Forwarded-Prefix"),
    HTTP_TRUSTED_PROXIES(
            "http-trusted-proxies",
            SettingType.LIST,
            "",
            "addresses and CIDR ranges of proxies whose X-Forwarded-For names the client"),
    HTTP_CORS_ORIGINS("http-cors-origins", SettingType.LIST, "", "origins of web pages that may call the API"),
    HTTP_MAX_BODY("http-max-body", SettingType.BYTES, "1MiB", "maximum size of a request body; larger ones get 413"),
    HTTP_MAX_RESTORE(
            "http-max-restore",
            SettingType.BYTES,
            "1GiB",
            "maximum size of a backup to restore; larger ones get 413, as do jobs in it above http-max-body"),
    REQUIRE_IF_MATCH("require-if-match", SettingType.BOOL, "false", "refuse updates without If-Match with 428"),
    API_COMPAT("api-compat", SettingType.CHOICE, "v4", "API version to be compatible with", List.of("v4", "v1")),
    RUN_WAIT("run-wait", SettingType.DURATION, "10s", "how long a manual run waits for the result"),
    UI("ui", SettingType.BOOL, "true", "serve the dashboard"),
    ENABLE_PROMETHEUS("enable-prometheus", SettingType.BOOL, "true", "serve metrics for Prometheus at /metrics"),
    MICROPROFILE(
            "microprofile",
            SettingType.BOOL,
            "false",
            "on a server, let Open Liberty's mpHealth and mpMetrics answer /health and /metrics"),

    // Running and stopping.
    STOP_JOBS(
            "stop-jobs",
            SettingType.CHOICE,
            "leave",
            "what happens to running processes when the node stops: leave them running, or wait for them",
            List.of("leave", "wait")),
    REPLACEABLE(
            "replaceable",
            SettingType.BOOL,
            "false",
            "this agent will not come back once it is gone: it drains and leaves when it stops, and retries can move to other nodes"),
    STOP_TIMEOUT(
            "stop-timeout",
            SettingType.DURATION,
            "10s",
            "how long a stopping node waits for runs that cannot outlive it, such as HTTP calls"),
    DRAIN_TIMEOUT(
            "drain-timeout",
            SettingType.DURATION,
            "3h",
            "how long stop-jobs=wait, replaceable and the command leave wait for running jobs"),
    KILL_GRACE("kill-grace", SettingType.DURATION, "5s", "delay between SIGTERM and SIGKILL"),
    JOB_NICE(
            "job-nice",
            SettingType.INT,
            "10",
            "how much lower the CPU priority of shell jobs is than the node's, as for nice; 0 for the same",
            0,
            19),
    WORKSPACE_DIR(
            "workspace-dir",
            SettingType.PATH,
            "",
            "folder that holds the workspaces of pipelines, and nothing else; default: workspaces in the data directory"),
    WORKSPACE_VOLUME(
            "workspace-volume",
            SettingType.STRING,
            "",
            "name of the shared volume that is mounted at workspace-dir; nodes and workers with the same name share workspaces"),
    CONTAINER_SOCKET(
            "container-socket",
            SettingType.PATH,
            "",
            "Unix socket of Docker or Podman; switches on the executor docker"),
    CONTAINER_MOUNTS("container-mounts", SettingType.LIST, "", "folders within which containers of jobs may mount"),
    CONTAINER_VOLUMES(
            "container-volumes",
            SettingType.LIST,
            "",
            "named volumes that containers of jobs may mount; a name may end in *"),
    CONTAINER_RELABEL(
            "container-relabel",
            SettingType.BOOL,
            "false",
            "whether jobs may relabel their volumes for SELinux, with :z or :Z"),
    CONTAINER_DOCKER_CONFIG(
            "container-docker-config",
            SettingType.PATH,
            "",
            "Docker's config.json, whose logins and credential helpers all container jobs may pull with"),
    CONTAINER_NETWORKS(
            "container-networks",
            SettingType.LIST,
            "bridge,none",
            "networks that containers of jobs may join; the first is the default"),
    KUBERNETES_NAMESPACES(
            "kubernetes-namespaces",
            SettingType.LIST,
            "",
            "namespaces in which jobs may run, each NAME or NAME:SCOPE; switches on the executor kubernetes"),
    KUBERNETES_TEMPLATES(
            "kubernetes-templates",
            SettingType.LIST,
            "",
            "PodTemplates and CronJobs that jobs may use, each NAMESPACE/NAME or NAMESPACE/NAME:SCOPE"),
    KUBERNETES_CONFIG(
            "kubernetes-config",
            SettingType.PATH,
            "",
            "kubeconfig of the executor kubernetes; by default it uses the pod's service account"),
    KUBERNETES_ONLY(
            "kubernetes-only",
            SettingType.BOOL,
            "false",
            "run no other executor, so that no job can read the node's login to Kubernetes"),
    MISFIRE_GRACE("misfire-grace", SettingType.DURATION, "60s", "how late a firing may still start"),
    AGENT_LOST_AFTER(
            "agent-lost-after",
            SettingType.DURATION,
            "60s",
            "how long an agent may be unreachable before its executions count as lost"),
    OUTPUT_LIMIT("output-limit", SettingType.BYTES, "256000", "maximum output stored with a result; its end is kept"),
    OUTPUT_MAX("output-max", SettingType.BYTES, "64MiB", "maximum output kept on the node and passed to processors"),
    KEPT_LOGS_MAX(
            "kept-logs-max",
            SettingType.BYTES,
            "1GiB",
            "disk space on this node for the outputs of jobs with keep_logs; the oldest are deleted first"),
    RUN_JOBS(
            "run-jobs",
            SettingType.BOOL,
            "true",
            "run jobs on this node; set false on servers, so that no job can read their keys"),
    MAX_RUNS(
            "max-runs",
            SettingType.INT,
            "10000",
            "maximum number of concurrent runs on this node; further ones go to another matching node, or fail",
            1,
            1_000_000),
    SLOTS(
            "slots",
            SettingType.INT,
            "0",
            "maximum total weight of the runs on this node; further ones go to another matching node, or wait; 0 for no"
                    + " limit",
            0,
            1_000_000),
    EXECUTIONS_KEPT("executions-kept", SettingType.INT, "100", "number of executions kept per job", 1, 1_000_000),
    AUDIT_FILE(
            "audit-file",
            SettingType.PATH,
            "",
            "file to which this server appends each change that somebody makes in the cluster, a JSON object a line"),
    AUDIT_SYSLOG(
            "audit-syslog",
            SettingType.STRING,
            "",
            "syslog to which this server sends the same: udp://host:514, tcp://host:514 or tls://host:6514"),
    AUDIT_KEPT(
            "audit-kept",
            SettingType.DURATION,
            "9600h",
            "how long records of changes are kept, from 1h; the leader's value counts"),
    AUDIT_MAX(
            "audit-max",
            SettingType.BYTES,
            "32MiB",
            "maximum size of all records of changes, 1MiB to 256MiB; the oldest are deleted first; the leader's value counts"),

    // Automatic backups.
    BACKUP_DIR(
            "backup-dir",
            SettingType.PATH,
            "",
            "folder of this server's automatic backups; default: backups in data-dir"),
    BACKUP_SCHEDULE(
            "backup-schedule",
            SettingType.STRING,
            "@daily",
            "when it writes them; written like a job's schedule, in the server's time zone"),
    BACKUP_KEEP(
            "backup-keep",
            SettingType.INT,
            "7",
            "how many of its backups this server keeps; 0 turns them off",
            0,
            10_000),

    // The store.
    BACKEND(
            "backend",
            SettingType.CHOICE,
            "embedded",
            "store: embedded (replicated by Raft) or external",
            List.of(
                    "embedded",
                    "etcd",
                    "etcdv3",
                    "consul",
                    "zk",
                    "zookeeper",
                    "redis",
                    "boltdb",
                    "dynamodb",
                    "postgres",
                    "postgresql")),
    KEYSPACE("keyspace", SettingType.STRING, "dkron", "prefix of all keys in the store"),
    FSYNC("fsync", SettingType.BOOL, "true", "force each commit of the embedded store to disk"),
    BACKEND_TIMEOUT("backend-timeout", SettingType.DURATION, "5s", "timeout of a call to the store"),
    BACKEND_MACHINE("backend-machine", SettingType.LIST, "", "addresses of the store"),
    BACKEND_MACHINES("backend-machines", SettingType.LIST, "", "alias of backend-machine"),
    BACKEND_USERNAME("backend-username", SettingType.STRING, "", "user name for the store"),
    BACKEND_PASSWORD("backend-password", SettingType.STRING, "", "password or token for the store", Trait.SECRET),
    BACKEND_TLS("backend-tls", SettingType.BOOL, "false", "connect to the store by TLS"),
    BACKEND_REGION("backend-region", SettingType.STRING, "", "DynamoDB region"),
    BACKEND_ENDPOINT("backend-endpoint", SettingType.STRING, "", "DynamoDB endpoint"),

    // RPC, gossip and Raft.
    BIND_ADDR(
            "bind-addr",
            SettingType.ADDRESS,
            "{{ GetPrivateIP }}:8946",
            "gossip address; RPC and Raft use the same host; without it, encrypt and trusted-network, a new node listens on 127.0.0.1"),
    RPC_PORT("rpc-port", SettingType.INT, "6868", "RPC port", 0, 65535),
    ADVERTISE_ADDR("advertise-addr", SettingType.ADDRESS, "", "address at which other nodes reach this one"),
    ADVERTISE_RPC_PORT(
            "advertise-rpc-port", SettingType.INT, "", "RPC port at which other nodes reach this one", 1, 65535),
    PROFILE(
            "profile",
            SettingType.CHOICE,
            "lan",
            "gossip timing for this kind of network",
            List.of("lan", "wan", "local")),
    JOIN(
            "join",
            SettingType.LIST,
            "",
            "addresses of members to join; a host name stands for all its addresses, provider=... asks a cloud"),
    RETRY_JOIN("retry-join", SettingType.LIST, "", "as join; both lists are used"),
    RETRY_INTERVAL("retry-interval", SettingType.DURATION, "30s", "pause between attempts to join"),
    RETRY_MAX(
            "retry-max",
            SettingType.INT,
            "0",
            "failed attempts to join after which the node stops; 0 = no limit",
            0,
            Integer.MAX_VALUE),
    ENCRYPT(
            "encrypt",
            SettingType.KEY,
            "",
            "encryption key of gossip, Raft and RPC: 16, 24 or 32 bytes in base64; agents also take an agent key",
            Trait.SECRET),
    TRUSTED_NETWORK(
            "trusted-network",
            SettingType.BOOL,
            "false",
            "run gossip, RPC and Raft without a key: anyone who reaches them can run commands; does not open the API"),
    BOOTSTRAP_EXPECT(
            "bootstrap-expect",
            SettingType.INT,
            "0",
            "number of new servers that wait for each other and then create the cluster; 0 = off",
            0,
            1000),
    RAFT_PORT("raft-port", SettingType.INT, "8947", "Raft port", 0, 65535),
    RAFT_MULTIPLIER(
            "raft-multiplier", SettingType.INT, "1", "multiplies how long a silent node counts as alive", 1, 10),
    SERF_RECONNECT_TIMEOUT(
            "serf-reconnect-timeout", SettingType.DURATION, "24h", "how long a failed member is remembered"),

    // Notifications.
    PUBLIC_URL(
            "public-url",
            SettingType.STRING,
            "",
            "address at which people reach the cluster, with its path prefix; notifications link to it"),
    MAIL_HOST("mail-host", SettingType.STRING, "", "mail server; needs mail-port, and an owner_email in the job"),
    MAIL_PORT("mail-port", SettingType.INT, "", "port of the mail server", 1, 65535),
    MAIL_TLS(
            "mail-tls",
            SettingType.CHOICE,
            "auto",
            "encryption of mail; auto is implicit TLS on port 465, and elsewhere STARTTLS if it is offered",
            List.of("auto", "starttls", "implicit", "none")),
    MAIL_CA_FILE(
            "mail-ca-file", SettingType.PATH, "", "certificates trusted for the mail server instead of the JDK's; PEM"),
    MAIL_USERNAME("mail-username", SettingType.STRING, "", "user name for the mail server"),
    MAIL_PASSWORD("mail-password", SettingType.STRING, "", "password for the mail server", Trait.SECRET),
    MAIL_FROM("mail-from", SettingType.STRING, "dkron@localhost", "sender address of mails"),
    MAIL_PAYLOAD("mail-payload", SettingType.STRING, "", "template of the mail text; default: a summary of the run"),
    MAIL_SUBJECT_PREFIX("mail-subject-prefix", SettingType.STRING, "[Dkron]", "prefix of the mail subject"),
    WEBHOOK_ENDPOINT(
            "webhook-endpoint", SettingType.STRING, "", "URL that gets a POST after an execution", Trait.SECRET),
    WEBHOOK_URL("webhook-url", SettingType.STRING, "", "alias of webhook-endpoint", Trait.SECRET),
    WEBHOOK_PAYLOAD(
            "webhook-payload",
            SettingType.STRING,
            "",
            "template of the body for webhook-endpoint; default: a summary in JSON"),
    WEBHOOK_FORMAT(
            "webhook-format",
            SettingType.CHOICE,
            "template",
            "body for webhook-endpoint and routes: that of webhook-payload, or a ready-made one for a chat service",
            List.of("template", "slack", "teams", "discord")),
    WEBHOOK_HEADERS(
            "webhook-headers", SettingType.LIST, "", "headers for webhook-endpoint, each Name: value", Trait.SECRET),
    WEBHOOK_HEADER("webhook-header", SettingType.LIST, "", "alias of webhook-headers", Trait.SECRET),
    PRE_WEBHOOK_ENDPOINT(
            "pre-webhook-endpoint",
            SettingType.STRING,
            "",
            "URL that gets a POST when an execution starts",
            Trait.SECRET),
    PRE_WEBHOOK_PAYLOAD(
            "pre-webhook-payload",
            SettingType.STRING,
            "",
            "template of the body for pre-webhook-endpoint; default: job and node in JSON"),
    PRE_WEBHOOK_HEADERS(
            "pre-webhook-headers",
            SettingType.LIST,
            "",
            "headers for pre-webhook-endpoint, each Name: value",
            Trait.SECRET),
    CRONITOR_ENDPOINT(
            "cronitor-endpoint",
            SettingType.STRING,
            "",
            "URL that gets a GET when an execution starts and ends",
            Trait.SECRET),

    NOTIFY_ROUTES(
            "notify-routes",
            SettingType.LIST,
            "",
            "further receivers, each as: owner=Billing & status=failed -> ADDRESS or URL",
            Trait.SECRET),
    NOTIFY_REPEAT(
            "notify-repeat",
            SettingType.DURATION,
            "0s",
            "after a message that a job failed, further failures are only counted for so long; 0 = each is told"),
    HEARTBEAT_URL(
            "heartbeat-url",
            SettingType.STRING,
            "",
            "URL that gets a GET each minute while the leader can record firings",
            Trait.SECRET),
    OUTBOUND_CA_FILE(
            "outbound-ca-file",
            SettingType.PATH,
            "",
            "CA certificates trusted besides the JDK's for notifications, heartbeats, processors, audit-syslog"
                    + " and cloud discovery; PEM"),

    // Metric sinks and traces.
    STATSD_ADDR("statsd-addr", SettingType.ADDRESS, "", "address of statsd"),
    DOG_STATSD_ADDR("dog-statsd-addr", SettingType.ADDRESS, "", "address of dogstatsd"),
    DOG_STATSD_TAGS("dog-statsd-tags", SettingType.LIST, "", "tags for dogstatsd, each name:value"),
    OTEL_ENDPOINT(
            "otel-endpoint",
            SettingType.STRING,
            "",
            "OTLP collector for traces and metrics: host:4317, https://host:4317, or http://host:4318"),
    OTEL_PROTOCOL(
            "otel-protocol",
            SettingType.STRING,
            "",
            "grpc or http/protobuf; by default grpc, unless the endpoint has port 4318 or a path"),
    OTEL_CA_FILE("otel-ca-file", SettingType.PATH, "", "CA certificates trusted for the OTLP collector; PEM"),
    OTEL_HEADERS("otel-headers", SettingType.LIST, "", "headers for otel-endpoint, each Name: value", Trait.SECRET),
    OTEL_OUTPUTS("otel-outputs", SettingType.BOOL, "false", "send the outputs of jobs to otel-endpoint, as logs"),
    METRICS_INTERVAL(
            "metrics-interval",
            SettingType.DURATION,
            "10s",
            "how often metrics are sent to statsd, dogstatsd and otel-endpoint"),
    METRICS_JOBS("metrics-jobs", SettingType.INT, "1000", "how many jobs get metrics of their own", 0, 10_000),

    // Credentials and TLS.
    HTTP_USER("http-user", SettingType.STRING, "", "name of an admin of this server's API"),
    HTTP_PASSWORD_FILE("http-password-file", SettingType.PATH, "", "file with the password of http-user"),
    USERNAME("username", SettingType.STRING, "", "alias of http-user"),
    PASSWORD("password", SettingType.STRING, "", "password of http-user; http-password-file is safer", Trait.SECRET),
    OIDC_ISSUER("oidc-issuer", SettingType.STRING, "", "address of the company's login (OpenID Connect)"),
    OIDC_CLIENT_ID("oidc-client-id", SettingType.STRING, "", "name of this cluster at the company's login"),
    OIDC_CLIENT_SECRET("oidc-client-secret", SettingType.STRING, "", "secret of oidc-client-id", Trait.SECRET),
    OIDC_CLIENT_SECRET_FILE("oidc-client-secret-file", SettingType.PATH, "", "file with the secret of oidc-client-id"),
    OIDC_AUDIENCES("oidc-audiences", SettingType.LIST, "", "audiences of bearer tokens, besides oidc-client-id"),
    OIDC_SCOPES("oidc-scopes", SettingType.STRING, "openid profile email", "scopes to ask the company's login for"),
    OIDC_GROUPS_CLAIM("oidc-groups-claim", SettingType.STRING, "groups", "claim that holds groups or roles"),
    OIDC_GRANTS("oidc-grants", SettingType.LIST, "", "grants by group: ops=admin,billing=edit:team=billing"),
    OIDC_NAME_CLAIM("oidc-name-claim", SettingType.STRING, "preferred_username", "claim that holds the shown name"),
    OIDC_CA_FILE("oidc-ca-file", SettingType.PATH, "", "CA certificates trusted for the company's login; PEM"),
    CERT_FILE("cert-file", SettingType.PATH, "", "certificate for RPC, and for a store that requires one; PEM"),
    KEY_FILE("key-file", SettingType.PATH, "", "private key of cert-file; PEM"),
    TRUSTED_CA_FILE("trusted-ca-file", SettingType.PATH, "", "CA certificates trusted for RPC and the store; PEM"),
    CLIENT_CERT_AUTH("client-cert-auth", SettingType.BOOL, "false", "require a certificate from RPC clients"),
    CLIENT_CRL_FILE("client-crl-file", SettingType.PATH, "", "revoked certificates", Trait.LATER),

    // Settings of other versions: aliases, settings without effect, and those that it would be unsafe to ignore.
    INTERFACE("interface", SettingType.STRING, "", "bind to this interface's first address", Trait.FILE_ONLY),
    RECONNECT_TIMEOUT(
            "reconnect-timeout", SettingType.DURATION, "24h", "alias of serf-reconnect-timeout", Trait.FILE_ONLY),
    KEYRING_FILE("keyring-file", SettingType.PATH, "", "without effect; use encrypt", Trait.IGNORED, Trait.FILE_ONLY),
    ACL_ENABLED(
            "acl.enabled",
            SettingType.BOOL,
            "false",
            "there are no access control lists",
            Trait.REFUSED,
            Trait.FILE_ONLY),
    AUTO_TLS("auto-tls", SettingType.BOOL, "false", "certificates are not created automatically", Trait.REFUSED),
    SNAPSHOT_PATH("snapshot-path", SettingType.PATH, "", "without effect", Trait.IGNORED, Trait.FILE_ONLY),
    RECONNECT_INTERVAL("reconnect-interval", SettingType.STRING, "", "without effect", Trait.IGNORED, Trait.FILE_ONLY),
    TOMBSTONE_TIMEOUT("tombstone-timeout", SettingType.STRING, "", "without effect", Trait.IGNORED, Trait.FILE_ONLY),
    DISABLE_NAME_RESOLUTION(
            "disable-name-resolution", SettingType.STRING, "", "without effect", Trait.IGNORED, Trait.FILE_ONLY),
    REJOIN_AFTER_LEAVE("rejoin-after-leave", SettingType.STRING, "", "without effect", Trait.IGNORED, Trait.FILE_ONLY),
    FAST("fast", SettingType.BOOL, "", "without effect", Trait.IGNORED),
    RAFT_DURATION("raft-duration", SettingType.STRING, "", "without effect", Trait.IGNORED),
    FEDERATION_MODE("federation-mode", SettingType.STRING, "", "without effect", Trait.IGNORED),
    AGENT_RUN_MAX_RETRIES("agent-run-max-retries", SettingType.INT, "3", "without effect", Trait.IGNORED),
    AGENT_RUN_RETRY_INITIAL_INTERVAL(
            "agent-run-retry-initial-interval", SettingType.DURATION, "1s", "without effect", Trait.IGNORED),
    AGENT_RUN_RETRY_MAX_INTERVAL(
            "agent-run-retry-max-interval", SettingType.DURATION, "30s", "without effect", Trait.IGNORED),
    DISABLE_USAGE_STATS(
            "disable-usage-stats", SettingType.BOOL, "true", "without effect, since usage is never reported");

    /** Further properties of a setting. */
    public enum Trait {
        /** Not available yet: checked, but refused if given. */
        LATER,
        /** Accepted with a warning, without effect. */
        IGNORED,
        /** An error if switched on, since ignoring it would weaken security. */
        REFUSED,
        /** The value is never shown. */
        SECRET,
        /** Only in the file, neither as flag nor as environment variable. */
        FILE_ONLY,
        /** Only in environment and file. */
        NOT_A_FLAG,
        /** Only as flag and in the environment. */
        NOT_IN_FILE
    }

    private static final Map<String, Setting> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Setting::key, Function.identity()));

    private final String key;
    private final SettingType type;
    private final String fallback;
    private final String text;
    private final List<String> choices;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final long min;
    private final long max;

    Setting(String key, SettingType type, String fallback, String text, Object... more) {
        this.key = key;
        this.type = type;
        this.fallback = fallback;
        this.text = text;
        List<String> words = List.of();
        long[] bounds = {0, Long.MAX_VALUE};
        int bound = 0;
        for (Object each : more) {
            if (each instanceof Trait trait) {
                traits.add(trait);
            } else if (each instanceof Integer number) {
                bounds[bound++] = number;
            } else {
                words = ((List<?>) each).stream().map(String::valueOf).toList();
            }
        }
        this.choices = words;
        this.min = bounds[0];
        this.max = bounds[1];
    }

    /** The setting of this name, in any case, with {@code -} or {@code _}. */
    public static Optional<Setting> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name.toLowerCase(Locale.ROOT).replace('_', '-')));
    }

    /** The name: {@code http-addr}. */
    public String key() {
        return key;
    }

    /** {@code --http-addr}. */
    public String flag() {
        return "--" + key;
    }

    /** {@code DKRON_HTTP_ADDR}. */
    public String variable() {
        return "DKRON_" + key.toUpperCase(Locale.ROOT).replace('-', '_').replace('.', '_');
    }

    /** {@code dkron.http-addr}, the name in MicroProfile Config. */
    public String property() {
        return "dkron." + key;
    }

    public SettingType type() {
        return type;
    }

    /** The default as text; empty for none. */
    public String fallback() {
        return fallback;
    }

    /** The description in help and documentation. */
    public String text() {
        return text;
    }

    /** The valid values of a {@link SettingType#CHOICE}. */
    public List<String> choices() {
        return choices;
    }

    public long min() {
        return min;
    }

    public long max() {
        return max;
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    public boolean isFlag() {
        return !is(Trait.FILE_ONLY) && !is(Trait.NOT_A_FLAG);
    }

    public boolean isVariable() {
        return !is(Trait.FILE_ONLY);
    }

    public boolean isFileKey() {
        return !is(Trait.NOT_IN_FILE);
    }

    /** Whether the setting takes several values. */
    public boolean isList() {
        return type == SettingType.LIST || type == SettingType.TAGS || type == SettingType.MAP;
    }
}
