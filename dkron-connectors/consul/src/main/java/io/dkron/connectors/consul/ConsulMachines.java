package io.dkron.connectors.consul;

import io.dkron.core.pem.ReloadingTls;
import io.dkron.core.store.MachineAddress;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The agents of one Consul cluster, tried in turn. A call goes to the agent that answered last. It goes on to the next
 * one only if it certainly had no effect, or may be repeated. Connections are reused. Uses at most three threads. Safe
 * for many threads.
 */
final class ConsulMachines implements AutoCloseable {
    /** An answer that the API specifies: status 200, 404 or 409. */
    record Answer(String machine, int status, java.net.http.HttpHeaders headers, byte[] body) {
        Answer {
            Objects.requireNonNull(machine, "machine");
            Objects.requireNonNull(headers, "headers");
            Objects.requireNonNull(body, "body");
        }

        boolean found() {
            return status == 200;
        }
    }

    /** A request. */
    private record Call(String method, String path, byte[] body, boolean repeatable) {
        HttpRequest request(MachineAddress machine, String token, Duration timeout) {
            HttpRequest.Builder builder = HttpRequest.newBuilder(
                            URI.create((machine.tls() ? "https://" : "http://") + machine + path))
                    .timeout(timeout)
                    .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
            if (!token.isEmpty()) {
                builder.header("X-Consul-Token", token);
            }
            return builder.build();
        }
    }

    private static final System.Logger LOG = System.getLogger(ConsulMachines.class.getName());

    private final List<MachineAddress> machines;
    private final ResolvedNames names;
    private final String token;
    private final Duration timeout;
    private final AtomicReference<Optional<HttpClient>> client;
    private final ThreadPoolExecutor callbacks;
    private final Set<CompletableFuture<?>> running = ConcurrentHashMap.newKeySet();
    private volatile int preferred;

    private ConsulMachines(
            List<MachineAddress> machines,
            ResolvedNames names,
            String token,
            Duration timeout,
            HttpClient client,
            ThreadPoolExecutor callbacks) {
        this.machines = List.copyOf(machines);
        this.names = names;
        this.token = token;
        this.timeout = timeout;
        this.client = new AtomicReference<>(Optional.of(client));
        this.callbacks = callbacks;
    }

    /**
     * @param token empty for none
     * @throws StoreException if a TLS file or the token cannot be used
     */
    static ConsulMachines open(List<MachineAddress> machines, StoreRequest request, String token) {
        if (!token.chars().allMatch(c -> c > ' ' && c < 127)) {
            throw new StoreException("consul: the token (backend-password) contains characters that no token has");
        }
        ThreadPoolExecutor callbacks = new ThreadPoolExecutor(
                2,
                2,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("dkron-consul-", 1).factory(),
                (task, pool) -> task.run()); // tasks that arrive after the end
        callbacks.allowCoreThreadTimeOut(true);
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(request.timeout().dividedBy(machines.size()))
                .executor(callbacks);
        ResolvedNames names = new ResolvedNames();
        if (machines.stream().anyMatch(MachineAddress::tls)) {
            client.sslContext(
                    ReloadingTls.of(request.tls(), Files::readAllBytes, LOG).context(names::nameOf));
        }
        return new ConsulMachines(machines, names, token, request.timeout(), client.build(), callbacks);
    }

    /** The deadline of calls that begin now, as {@link System#nanoTime}. */
    long deadline() {
        return System.nanoTime() + timeout.toNanos();
    }

    /** Whether half of the time is over. */
    boolean isLate(long deadline) {
        return deadline - System.nanoTime() < timeout.toNanos() / 2;
    }

    Answer get(String path, long deadline) throws ConsulFailure {
        return call(new Call("GET", path, new byte[0], true), deadline);
    }

    /** @param repeatable whether it may be sent twice */
    Answer put(String path, byte[] body, boolean repeatable, long deadline) throws ConsulFailure {
        return call(new Call("PUT", path, body, repeatable), deadline);
    }

    private Answer call(Call call, long deadline) throws ConsulFailure {
        Set<String> reasons = new LinkedHashSet<>();
        int tries = machines.size() + 1; // one more for the first machine: its connection may just have been closed
        int index = preferred;
        while (true) {
            try {
                Answer answer = ask(machines.get(index), call, part(call, tries, deadline));
                preferred = index;
                return answer;
            } catch (ConsulFailure e) {
                reasons.add(e.getMessage());
                tries--;
                boolean again = e.kind() == ConsulFailure.Kind.NOT_SENT
                        || (call.repeatable() && e.kind() == ConsulFailure.Kind.LOST);
                index = (index + 1) % machines.size();
                if (e.kind() != ConsulFailure.Kind.REFUSED) {
                    preferred = index;
                }
                if (!again || tries == 0 || deadline - System.nanoTime() <= 0) {
                    throw e.with(String.join("; ", reasons));
                }
            }
        }
    }

    /** The time for one try: all that is left, or a share of it if another machine can be asked after this one. */
    private Duration part(Call call, int tries, long deadline) {
        long left = Math.max(1_000_000, deadline - System.nanoTime());
        boolean shared = call.repeatable() && machines.size() > 1 && tries > 1;
        return Duration.ofNanos(shared ? left / tries : left);
    }

    private Answer ask(MachineAddress machine, Call call, Duration longest) throws ConsulFailure {
        HttpClient open = client.get().orElseThrow(() -> ConsulFailure.closed(toString()));
        String name = machine.toString();
        // The request's own timeout ends with the headers; the wait covers the body too.
        CompletableFuture<HttpResponse<byte[]>> sent = open.sendAsync(
                call.request(names.forUri(machine), token, longest.plusSeconds(1)),
                HttpResponse.BodyHandlers.ofByteArray());
        running.add(sent);
        try {
            if (client.get().isEmpty()) {
                sent.cancel(true);
            }
            return checked(name, sent.get(longest.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            throw ConsulFailure.of(name, e.getCause());
        } catch (TimeoutException | CancellationException e) {
            throw ConsulFailure.of(name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ConsulFailure.of(name, e);
        } finally {
            sent.cancel(true);
            running.remove(sent);
        }
    }

    private static Answer checked(String machine, HttpResponse<byte[]> response) throws ConsulFailure {
        int status = response.statusCode();
        byte[] body = response.body();
        if (status != 200 && status != 404 && status != 409) {
            throw ConsulFailure.of(machine, status, new String(body, StandardCharsets.UTF_8));
        }
        if (status == 404 && response.headers().firstValue("X-Consul-Index").isEmpty()) {
            throw ConsulFailure.refused(
                    machine,
                    "is not Consul (HTTP status 404); check backend-machine"); // must not look like an empty store
        }
        if (response.headers()
                .firstValue("X-Consul-Results-Filtered-By-ACLs")
                .filter("true"::equals)
                .isPresent()) {
            throw ConsulFailure.refused(machine, ConsulFailure.deniedAdvice("it hides keys"));
        }
        return new Answer(machine, status, response.headers(), body);
    }

    /** Running calls fail, and the threads end. */
    @Override
    public void close() {
        Optional<HttpClient> open = client.getAndSet(Optional.empty());
        running.forEach(call -> call.cancel(true));
        open.ifPresent(HttpClient::close);
        callbacks.shutdown();
    }

    @Override
    public String toString() {
        return String.join(", ", machines.stream().map(MachineAddress::toString).toList());
    }
}
