package io.dkron.kubernetes.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.core.config.HostPort;
import io.dkron.core.text.SavedText;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One context of a kubeconfig. The client's own reading is not used: it ignores several fields, and goes on without credentials
 * when a user is missing or a login program fails.
 *
 * @param file absolute; other paths are relative to it
 */
record KubeConfig(Path file, String context, Cluster cluster, AuthInfo user) {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    /** @param context empty for the current one */
    static KubeConfig read(Path file, Optional<String> context) throws LoginException {
        Config all = parse(content(file, "the file"));
        String name = context.orElse(text(all.getCurrentContext()));
        if (name.isEmpty()) {
            throw new LoginException("there is no current-context");
        }
        Context found = find("context", name, all.getContexts(), NamedContext::getName, NamedContext::getContext);
        return new KubeConfig(
                file,
                name,
                find("cluster", found.getCluster(), all.getClusters(), NamedCluster::getName, NamedCluster::getCluster),
                text(found.getUser()).isEmpty()
                        ? new AuthInfo()
                        : find(
                                "user",
                                found.getUser(),
                                all.getUsers(),
                                NamedAuthInfo::getName,
                                NamedAuthInfo::getUser));
    }

    /** The service account of the node's pod. */
    static KubeConfig ofPod(Map<String, String> environment) throws LoginException {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        Path token = ACCOUNT.resolve("token");
        if (host == null || !Files.isReadable(token)) {
            throw new LoginException(
                    "the node has no service account token; mount one in its pod, or set kubernetes-config");
        }
        int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
        Cluster cluster = new Cluster();
        cluster.setServer("https://" + new HostPort(host, port));
        cluster.setCertificateAuthority("ca.crt");
        AuthInfo user = new AuthInfo();
        user.setTokenFile("token");
        return new KubeConfig(token, "pod", cluster, user);
    }

    private static Config parse(String content) throws LoginException {
        // The client takes all that begins with a brace for JSON. After a comment, it reads YAML.
        return unmarshal(content, Config.class)
                .or(() -> unmarshal("#\n" + content, Config.class))
                .orElseThrow(() ->
                        new LoginException("this is no kubeconfig in YAML or JSON; kubectl config view shows why"));
    }

    /** Empty if it cannot be parsed. The parser's message is dropped, since it can quote a token. */
    static <T> Optional<T> unmarshal(String content, Class<T> type) {
        try {
            return Optional.ofNullable(type.cast(Serialization.unmarshal(content, type)));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    private static <E, T> T find(
            String kind, String name, List<E> entries, Function<E, String> nameOf, Function<E, T> valueOf)
            throws LoginException {
        return Stream.ofNullable(entries)
                .flatMap(List::stream)
                .filter(entry -> text(name).equals(nameOf.apply(entry)))
                .findFirst()
                .map(valueOf)
                .orElseThrow(() -> new LoginException("there is no " + kind + " \"" + text(name) + "\""));
    }

    /** @param environment names the proxy if the cluster has no {@code proxy-url} */
    ApiEndpoint endpoint(Map<String, String> environment) throws LoginException {
        URI server = url("server", cluster.getServer(), "https");
        if (!List.of("https", "http").contains(server.getScheme())) {
            throw new LoginException("server must begin with https://");
        }
        String authorities =
                pem("certificate-authority", cluster.getCertificateAuthorityData(), cluster.getCertificateAuthority());
        boolean insecure = Boolean.TRUE.equals(cluster.getInsecureSkipTlsVerify());
        if (insecure && !authorities.isEmpty()) {
            throw new LoginException("insecure-skip-tls-verify cannot be combined with a certificate-authority");
        }
        HttpProxy proxy = text(cluster.getProxyUrl()).isEmpty() ? proxyOf(environment, server) : namedProxy();
        return new ApiEndpoint(
                server,
                authorities,
                insecure,
                text(cluster.getTlsServerName()),
                proxy.address(),
                proxy.authorization());
    }

    private record HttpProxy(Optional<InetSocketAddress> address, String authorization) {}

    private HttpProxy namedProxy() throws LoginException {
        URI proxy = url("proxy-url", cluster.getProxyUrl(), "http");
        if (!proxy.getScheme().equals("http")) { // a limit of the JDK's client
            throw new LoginException(
                    "a proxy-url with " + proxy.getScheme() + ":// is not supported; use a proxy with http://");
        }
        return new HttpProxy(
                Optional.of(InetSocketAddress.createUnresolved(
                        proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort())),
                proxy.getUserInfo() == null ? "" : HttpClientUtils.basicCredentials(proxy.getUserInfo()));
    }

    private static HttpProxy proxyOf(Map<String, String> environment, URI server) throws LoginException {
        EnvironmentProxies proxies = new EnvironmentProxies(environment);
        try {
            String authorization = proxies.authorization(server).orElse("");
            return new HttpProxy(
                    Optional.ofNullable(
                            (InetSocketAddress) proxies.select(server).get(0).address()),
                    authorization);
        } catch (BadConfigException e) {
            throw new LoginException(e.getMessage());
        }
    }

    /** The messages leave the value out, since it can contain a password. */
    private static URI url(String field, String value, String defaultScheme) throws LoginException {
        try {
            URI url = new URI(text(value).contains("://") ? value : defaultScheme + "://" + text(value));
            if (url.getHost() == null || url.getScheme() == null) {
                throw new LoginException(field + " has no valid host");
            }
            return url;
        } catch (URISyntaxException e) {
            throw new LoginException(field + " is not a URL: " + e.getReason());
        }
    }

    /** What the user's entry and its files hold. Empty if the user has nothing, or a program or provider. */
    ApiCredential storedCredential() throws LoginException {
        String certificate = pem("client-certificate", user.getClientCertificateData(), user.getClientCertificate());
        String key = certificate.isEmpty() ? "" : pem("client-key", user.getClientKeyData(), user.getClientKey());
        if (key.isEmpty() != certificate.isEmpty()) {
            throw new LoginException("the client-certificate has no client-key");
        }
        return new ApiCredential(authorization(), certificate, key, Instant.MAX);
    }

    private String authorization() throws LoginException {
        if (!text(user.getTokenFile()).isEmpty()) {
            Path tokenFile = file.resolveSibling(user.getTokenFile());
            if (text(user.getToken()).isEmpty() || Files.exists(tokenFile)) {
                return ApiCredential.bearer(content(tokenFile, "tokenFile " + tokenFile), "tokenFile " + tokenFile);
            }
        }
        if (!text(user.getToken()).isEmpty()) {
            return ApiCredential.bearer(user.getToken(), "the token");
        }
        return text(user.getUsername()).isEmpty()
                ? ""
                : HttpClientUtils.basicCredentials(user.getUsername(), text(user.getPassword()));
    }

    /** The headers for {@code as} and its companions. */
    Map<String, List<String>> impersonation() throws LoginException {
        Map<String, List<String>> headers = new HashMap<>();
        headers.put("Impersonate-User", unlessEmpty(user.getAs()));
        headers.put("Impersonate-Uid", unlessEmpty(user.getAsUid()));
        headers.put("Impersonate-Group", user.getAsGroups());
        Objects.requireNonNullElse(user.getAsUserExtra(), Map.<String, List<String>>of())
                .forEach((key, values) -> headers.put(
                        "Impersonate-Extra-" + URLEncoder.encode(key, UTF_8).replace("+", "%20"), values));
        headers.values().removeIf(values -> values == null || values.isEmpty());
        if (!headers.isEmpty() && text(user.getAs()).isEmpty()) {
            throw new LoginException("as-uid, as-groups and as-user-extra need a user in as");
        }
        // The JDK's client would send other characters as question marks, and so ask for another identity.
        if (!headers.values().stream().flatMap(List::stream).allMatch(value -> value.matches("[ -~]*"))) {
            throw new LoginException("as, as-uid, as-groups and as-user-extra support only printable ASCII");
        }
        return headers;
    }

    private static List<String> unlessEmpty(String value) {
        return text(value).isEmpty() ? List.of() : List.of(value);
    }

    /** The content of {@code FIELD-data}, or else of the file that the field names. Empty only if neither is set. */
    String pem(String field, String data, String name) throws LoginException {
        if (text(data).isEmpty() && text(name).isEmpty()) {
            return "";
        }
        String source = text(data).isEmpty() ? field + " " + file.resolveSibling(name) : field + "-data";
        String pem;
        try {
            pem = text(data).isEmpty()
                    ? content(file.resolveSibling(name), source)
                    : new String(Base64.getDecoder().decode(data.replaceAll("\\s", "")), UTF_8);
        } catch (IllegalArgumentException e) {
            throw new LoginException(source + " is not base64");
        }
        if (pem.isBlank()) {
            throw new LoginException(source + " is empty");
        }
        return pem;
    }

    private static String content(Path path, String source) throws LoginException {
        try {
            return SavedText.decode(Files.readAllBytes(path))
                    .match(Optional::of, problems -> Optional.<String>empty())
                    .orElseThrow(() -> new LoginException(source + " is not text"));
        } catch (NoSuchFileException e) {
            throw new LoginException(source + " does not exist");
        } catch (IOException e) {
            throw new LoginException(source + " cannot be read: " + e);
        }
    }

    /** The model has null for a missing field. */
    static String text(String field) {
        return Objects.requireNonNullElse(field, "");
    }

    @Override
    public String toString() {
        return file + ", context " + context;
    }
}
