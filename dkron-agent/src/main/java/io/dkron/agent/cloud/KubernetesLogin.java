package io.dkron.agent.cloud;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.platform.Platform;
import io.dkron.agent.yaml.BoundedYaml;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** How to reach the API of Kubernetes. Read for each use, since tokens of pods expire. */
record KubernetesLogin(String server, SSLContext tls, String token, String namespace) {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    static KubernetesLogin of(CloudClient client, JoinQuery query) throws IOException {
        Optional<Path> file = query.get("kubeconfig")
                .or(() -> client.variable("KUBECONFIG"))
                .map(Path::of)
                .or(() -> client.variable(Platform.homeVariable())
                        .map(home -> Path.of(home, ".kube/config"))
                        .filter(Files::exists));
        return file.isPresent() ? ofFile(file.get().toAbsolutePath()) : ofPod(client, ACCOUNT);
    }

    static KubernetesLogin ofPod(CloudClient client, Path account) throws IOException {
        String host = client.variable("KUBERNETES_SERVICE_HOST")
                .orElseThrow(() -> new IOException("this node is in no pod; name a kubeconfig"));
        int port = Integer.parseInt(client.variable("KUBERNETES_SERVICE_PORT").orElse("443"));
        return new KubernetesLogin(
                "https://" + new HostPort(host, port),
                tls(Optional.of(account.resolve("ca.crt")), Optional.empty(), Optional.empty()),
                Files.readString(account.resolve("token")).strip(),
                Files.readString(account.resolve("namespace")).strip());
    }

    private static KubernetesLogin ofFile(Path file) throws IOException {
        List<Path> copies = new ArrayList<>();
        try {
            Tree all = new Tree(BoundedYaml.load(BoundedYaml.settings().build(), Files.readString(file)));
            Tree context = named(all, "context", all.text("current-context"));
            Tree cluster = named(all, "cluster", context.text("cluster"));
            Tree user = named(all, "user", context.text("user"));
            if (!user.text("exec", "command").isEmpty()) {
                throw new IOException(file + ": a login by a program is not supported; use a token or a certificate");
            }
            return new KubernetesLogin(
                    cluster.text("server"),
                    tls(
                            pem(file, cluster, "certificate-authority", copies),
                            pem(file, user, "client-certificate", copies),
                            pem(file, user, "client-key", copies)),
                    user.text("token"),
                    context.text("namespace").isEmpty() ? "default" : context.text("namespace"));
        } catch (BoundedYaml.TooLongException e) {
            throw new IOException(file + " " + e.getMessage(), e);
        } catch (YamlEngineException e) {
            throw new IOException(file + " is not YAML", e);
        } finally {
            for (Path copy : copies) {
                Files.delete(copy);
            }
        }
    }

    private static Tree named(Tree all, String kind, String name) throws IOException {
        return all.all(kind + "s")
                .filter(each -> each.text("name").equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("the kubeconfig has no " + kind + " \"" + name + "\""))
                .at(kind);
    }

    private static Optional<Path> pem(Path file, Tree owner, String key, List<Path> copies) throws IOException {
        String data = owner.text(key + "-data");
        if (data.isEmpty()) {
            return Optional.of(owner.text(key)).filter(name -> !name.isEmpty()).map(file::resolveSibling);
        }
        Path copy = PrivateFiles.temporary("dkron-", ".pem");
        copies.add(copy);
        return Optional.of(Files.write(copy, Base64.getMimeDecoder().decode(data)));
    }

    private static SSLContext tls(Optional<Path> authority, Optional<Path> certificate, Optional<Path> key)
            throws IOException {
        try {
            return new CallTls(true, true, certificate, key.or(() -> certificate), authority, List.of()).context();
        } catch (BadConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return server;
    }
}
