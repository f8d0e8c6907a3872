package io.dkron.kubernetes.login;

import io.dkron.core.time.GoDuration;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a client whose login is current. Safe for many threads; no method blocks.
 *
 * <p>All callers share one attempt to log in, which has a thread of its own, so that each can stop waiting. An attempt reads the
 * files again, and its result serves for a second. A login program runs again only when its credential has expired or was
 * rejected. A changed login gets a new client, since open connections and resumed TLS sessions keep their certificate. The
 * former client is left to the garbage collector, since closing it would break the logs that it still follows.
 *
 * <p>After the first success, every failure is temporary, and the context stays the same: in another cluster, all running Jobs
 * would seem deleted.
 */
public final class LoginManager implements AutoCloseable {
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);
    private static final String SUBJECT = "the login to the API server";

    /** Creates the client for a login. */
    public interface Connector {
        /** @param onRejected to be run when the API server responds with 401 */
        KubernetesClient connect(ClientLogin login, Runnable onRejected) throws LoginException;
    }

    private record Session(KubeConfig config, ApiCredential credential, ClientLogin login, KubernetesClient client) {}

    private final Optional<Path> kubeconfig;
    private final Connector connector;
    private final Executor threads;
    private final Duration timeout;

    private Optional<Session> session = Optional.empty();
    private CompletableFuture<KubernetesClient> attempt = CompletableFuture.completedFuture(null);
    private long recheckAt = System.nanoTime();
    private long renewalAllowedAt = System.nanoTime();
    private boolean rejected;
    private boolean closed;
    private volatile String subject = SUBJECT;

    /**
     * @param kubeconfig empty for the service account of the node's pod
     * @param timeout of an attempt
     */
    public LoginManager(Optional<Path> kubeconfig, Connector connector, Executor threads, Duration timeout) {
        this.kubeconfig = kubeconfig.map(Path::toAbsolutePath);
        this.connector = connector;
        this.threads = threads;
        this.timeout = timeout;
    }

    /** Completes within the timeout. It fails with a {@link LoginException}. */
    public synchronized CompletableFuture<KubernetesClient> client() {
        if (closed) {
            return CompletableFuture.failedFuture(new LoginException("the node is shutting down", true));
        }
        long now = System.nanoTime();
        boolean renew = rejected && now - renewalAllowedAt >= 0;
        if (attempt.isDone() && (renew || now - recheckAt >= 0)) {
            CompletableFuture<KubernetesClient> next = new CompletableFuture<>();
            Optional<Session> previous = session;
            rejected &= !renew; // if the renewal fails, the credential gets another chance
            subject = SUBJECT;
            threads.execute(() -> logIn(next, previous, renew));
            CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS, threads)
                    .execute(() -> abort(next, "has not ended within " + GoDuration.format(timeout)));
            attempt = next;
        }
        return attempt.copy();
    }

    /** What callers are waiting for, if an attempt is under way. */
    public synchronized Optional<String> pending() {
        return attempt.isDone() ? Optional.empty() : Optional.of(subject + " has not ended");
    }

    /** Fails the attempt that is under way, and kills its program. */
    public void abort() {
        CompletableFuture<KubernetesClient> current;
        synchronized (this) {
            current = attempt;
        }
        abort(current, "was stopped");
    }

    private void abort(CompletableFuture<KubernetesClient> target, String why) {
        target.completeExceptionally(new LoginException(subject + " " + why, true));
    }

    private synchronized void reject(ClientLogin login) {
        rejected |= session.filter(current -> current.login().equals(login)).isPresent();
    }

    private void logIn(CompletableFuture<KubernetesClient> target, Optional<Session> previous, boolean renew) {
        String source =
                kubeconfig.map(file -> "kubernetes-config " + file + ": ").orElse("");
        try {
            Session next = open(target, previous, renew);
            record(target, Optional.of(next), renew);
            target.complete(next.client());
        } catch (LoginException e) {
            record(target, Optional.empty(), renew);
            target.completeExceptionally(new LoginException(source + e.getMessage(), previous.isPresent()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abort(target, "was stopped");
        } catch (RuntimeException e) { // its message can quote a token
            record(target, Optional.empty(), renew);
            target.completeExceptionally(new LoginException(
                    source + "the login has failed with " + e.getClass().getName(), previous.isPresent()));
        }
    }

    private synchronized void record(CompletableFuture<?> target, Optional<Session> next, boolean renewed) {
        if (target.isDone()) {
            return;
        }
        if (next.isPresent()) {
            rejected &= next.map(Session::login).equals(session.map(Session::login));
            session = next;
        }
        // A failure before the first success ends its callers' runs, so nobody repeats it in a loop.
        recheckAt = System.nanoTime() + (session.isPresent() ? RECHECK_INTERVAL.toNanos() : 0);
        if (renewed) {
            renewalAllowedAt = recheckAt;
        }
    }

    private Session open(CompletableFuture<?> target, Optional<Session> previous, boolean renew)
            throws LoginException, InterruptedException {
        KubeConfig config = kubeconfig.isPresent()
                ? KubeConfig.read(
                        kubeconfig.get(), previous.map(last -> last.config().context()))
                : KubeConfig.ofPod(System.getenv());
        ApiEndpoint endpoint = config.endpoint(kubeconfig.isPresent() ? System.getenv() : Map.of());
        Map<String, List<String>> headers = new HashMap<>(config.impersonation());
        ApiCredential credential = config.storedCredential();
        boolean issued = credential.isEmpty()
                && (config.user().getExec() != null || config.user().getAuthProvider() != null);
        checkTransport(config, endpoint, issued || !credential.isEmpty());
        if (issued) {
            Optional<ApiCredential> last =
                    previous.filter(known -> known.config().equals(config)).map(Session::credential);
            if (last.isPresent() && !renew && Instant.now().isBefore(last.get().expiry())) {
                credential = last.get();
            } else if (config.user().getExec() != null) {
                LoginProgram program = new LoginProgram(config, threads);
                subject = program.name();
                credential = program.run(endpoint, target);
            } else {
                credential = OidcProvider.credential(config, renew && last.isPresent(), timeout);
            }
        }
        if (!credential.authorization().isEmpty()) {
            headers.put("Authorization", List.of(credential.authorization()));
        }
        ClientLogin login = new ClientLogin(endpoint, headers, credential.certificate(), credential.key());
        Optional<Session> same = previous.filter(known -> known.login().equals(login));
        return new Session(
                config,
                credential,
                login,
                same.isPresent() ? same.get().client() : connector.connect(login, () -> reject(login)));
    }

    /** Without TLS, the server is a proxy such as {@code kubectl proxy}, which has a login of its own. */
    private static void checkTransport(KubeConfig config, ApiEndpoint endpoint, boolean hasCredential)
            throws LoginException {
        boolean secure = endpoint.server().getScheme().equals("https");
        if (secure && !hasCredential) {
            throw new LoginException("the context \"" + config.context()
                    + "\" has no user with a token, tokenFile, client-certificate or exec");
        }
        if (!secure && hasCredential) {
            throw new LoginException("credentials are not sent to a server with http://; use https://");
        }
    }

    @Override
    public void close() {
        Optional<Session> last;
        synchronized (this) {
            closed = true;
            last = session;
        }
        abort();
        last.ifPresent(open -> open.client().close());
    }
}
