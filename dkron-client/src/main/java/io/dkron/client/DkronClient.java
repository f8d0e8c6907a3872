package io.dkron.client;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * A client of the REST API. Thread-safe; create one and share it.
 *
 * <p>If a server does not respond or has no leader, the request goes to the next one. A change is repeated under one {@code
 * Idempotency-Key}, so it is made once. Every method throws {@link DkronException} if the request is refused, if no server
 * responds in time, or if the thread is interrupted.
 */
public final class DkronClient {
    private static final String JOB = "/v1/jobs/{job}";
    private static final String JOB_UID = "Dkron-Job-Uid";
    private static final String EXECUTION = JOB + "/executions/{id}";
    private static final String TASK = JOB + "/tasks/{key}";

    private final Supplier<FailoverTransport> transport;

    private DkronClient(Supplier<FailoverTransport> transport) {
        this.transport = transport;
    }

    /**
     * @param servers URLs such as {@code https://dkron-1:8080}; each text may list several, with commas
     * @throws IllegalArgumentException if there is none, or one is not an HTTP URL
     */
    public static Builder builder(String... servers) {
        return new Builder(servers);
    }

    /**
     * A client that can be injected where no server must be contacted. Each request throws {@link IllegalStateException}.
     *
     * @param reason ends that exception's message
     */
    public static DkronClient offline(String reason) {
        return new DkronClient(() -> {
            throw new IllegalStateException("this Dkron client contacts no server: " + reason);
        });
    }

    /** All jobs that the caller may read. */
    public List<Job> jobs() {
        return jobs(Map.of());
    }

    /** @param filter parameters of {@code GET /v1/jobs}, such as {@code status} or {@code metadata[team]} */
    public List<Job> jobs(Map<String, String> filter) {
        return send(filtered(ApiRequest.of("GET", "/v1/jobs"), filter)).objects().stream()
                .map(Job::new)
                .toList();
    }

    public Optional<Job> job(String name) {
        return find(ApiRequest.of("GET", JOB, name)).map(DkronClient::jobIn);
    }

    /** Stores a job, unless one has its name: then the error's type is {@code version-mismatch}. */
    public Job create(Job job) {
        return jobIn(send(put(job).withHeader("If-None-Match", "*")));
    }

    /**
     * Creates or replaces a job. One that has an {@linkplain Job#etag ETag} is stored only if nobody changed it since it was
     * read; otherwise the error's type is {@code version-mismatch}.
     */
    public Job save(Job job) {
        return jobIn(send(ifUnchanged(put(job), job)));
    }

    /** Changes single fields of a job, as a JSON merge patch: {@code null} restores a default. */
    public Job patch(String name, Map<String, ?> changes) {
        return jobIn(send(ApiRequest.of("PATCH", JOB, name).withBody(JsonMap.of(changes))));
    }

    /** Deletes a job and its executions, on the same condition as {@link #save}. Returns whether it existed. */
    public boolean delete(Job job) {
        return find(ifUnchanged(ApiRequest.of("DELETE", JOB, job.name()), job)).isPresent();
    }

    /** Like {@link #run(String, Map)}, without parameters. */
    public OptionalLong run(String job) {
        return run(job, Map.of());
    }

    /**
     * Runs a job now, and does not wait for its end. The run obeys the job's {@code overlap}: if that is {@code skip} and an
     * earlier run has not ended, the error's type is {@code run-skipped}.
     *
     * @return the {@linkplain Execution#group group} of its executions; empty if the run is queued and has none yet
     */
    public OptionalLong run(String job, Map<String, ?> params) {
        return start(ApiRequest.of("POST", JOB + "/run", job), params);
    }

    /** Like {@link #run(String, Map)}, but starts beside earlier runs of the job, whatever its {@code overlap} says. */
    public OptionalLong forceRun(String job, Map<String, ?> params) {
        return start(ApiRequest.of("POST", JOB + "/run", job).withQuery("force", "true"), params);
    }

    private OptionalLong start(ApiRequest run, Map<String, ?> params) {
        ApiRequest request = run.withHeader("Prefer", "respond-async");
        return send(params.isEmpty() ? request : request.withBody(JsonMap.of(Map.of("params", params))))
                .header("Dkron-Execution-Group")
                .stream()
                .mapToLong(Long::parseLong)
                .findFirst();
    }

    /** The retained executions of a job, newest first. */
    public List<Execution> executions(String job) {
        return send(ApiRequest.of("GET", JOB + "/executions", job)).objects().stream()
                .map(Execution::new)
                .toList();
    }

    public Optional<Execution> execution(String job, String id) {
        return find(ApiRequest.of("GET", EXECUTION, job, id)).map(response -> new Execution(response.object()));
    }

    /** Asks an execution to end. If it has ended, the error's type is {@code not-running}. */
    public void cancel(Execution execution) {
        send(ApiRequest.of("POST", EXECUTION + "/cancel", execution.job(), execution.id()));
    }

    /**
     * Like {@link #cancel}, but a lost execution ends at once, with the reason {@code outcome-unknown}. That stops nothing, so
     * call it only if the process has ended.
     */
    public void settle(Execution execution) {
        send(ApiRequest.of("POST", EXECUTION + "/cancel?settle", execution.job(), execution.id()));
    }

    /**
     * Ends the lost executions of a job, which may have been deleted, and leaves its other runs alone. That stops no process.
     *
     * @param retry whether they run again, unless they were cancelled or the job was deleted
     * @return those executions; empty if none was lost
     */
    public List<Execution> settleAll(String job, boolean retry) {
        return send(ApiRequest.of("POST", JOB + "/settle?retry=" + retry, job)).objects().stream()
                .map(Execution::new)
                .toList();
    }

    /**
     * Drops the queued runs of a job, and asks its executions to end. If it has neither, the error's type is {@code not-running}.
     *
     * @return those executions
     */
    public List<Execution> cancelAll(String job) {
        return send(ApiRequest.of("POST", JOB + "/cancel?queued", job)).objects().stream()
                .map(Execution::new)
                .toList();
    }

    /**
     * Copies the output of an execution while it is written, and returns the execution when it has ended.
     *
     * @throws IOException if {@code to} throws it
     */
    public Execution follow(Execution execution, OutputStream to) throws IOException {
        ApiRequest request = ApiRequest.of("GET", EXECUTION + "/output", execution.job(), execution.id());
        try (EventStream stream = new EventStream(transport.get(), request)) {
            while (true) {
                Optional<Event> event = stream.next(Duration.ofMinutes(1));
                String type = event.map(Event::type).orElse("");
                if (type.equals("end")) {
                    return new Execution(event.get().data());
                } else if (type.equals("output")) {
                    to.write(bytesIn(event.get().data()));
                    to.flush();
                }
            }
        }
    }

    /**
     * Adds a task to a job that takes tasks. Beyond a limit, the error's type is {@code task-limit}.
     *
     * @return the task of that key, which may be an earlier one; see {@link Task#wasCreated}
     */
    public Task addTask(String job, TaskRequest task) {
        return addTask(job, task, UUID.randomUUID().toString());
    }

    /** @param idempotencyKey lets the caller repeat the call without replacing a task twice */
    public Task addTask(String job, TaskRequest task, String idempotencyKey) {
        ApiRequest request = ApiRequest.of("PUT", TASK, job, task.key())
                .withBodyText(task.body())
                .withHeader("Idempotency-Key", idempotencyKey);
        return taskIn(send(task.isReplace() ? request.withQuery("replace", "true") : request));
    }

    /**
     * Adds up to 1,000 tasks with different keys in one request. If one is invalid or a limit is reached, none is added.
     *
     * @return the tasks of these keys, in their order
     * @throws IllegalArgumentException if one of the requests replaces
     */
    public List<Task> addTasks(String job, List<TaskRequest> tasks) {
        if (tasks.stream().anyMatch(TaskRequest::isReplace)) {
            throw new IllegalArgumentException("a batch cannot replace tasks; use addTask");
        }
        String body = tasks.stream().map(TaskRequest::body).collect(Collectors.joining(",", "[", "]"));
        return send(ApiRequest.of("POST", JOB + "/tasks", job).withBodyText(body)).objects().stream()
                .map(Task::of)
                .toList();
    }

    /** Empty if the job or the key is unknown. */
    public Optional<Task> task(String job, String key) {
        return find(ApiRequest.of("GET", TASK, job, key), Set.of("job-not-found", "not-found"))
                .map(DkronClient::taskIn);
    }

    /**
     * Cancels a task, even one that has yet to arrive, or discards a failed one. A running one is asked to end, but may still
     * succeed. If it has succeeded, the error's type is {@code task-conflict}.
     */
    public Task cancelTask(String job, String key) {
        return cancelTask(job, key, UUID.randomUUID().toString());
    }

    /** @param idempotencyKey lets the caller repeat the call without cancelling a task that has replaced this one */
    public Task cancelTask(String job, String key, String idempotencyKey) {
        return taskIn(send(ApiRequest.of("DELETE", TASK, job, key).withHeader("Idempotency-Key", idempotencyKey)));
    }

    /** Schedules a failed task again, or releases a held one. For any other, the error's type is {@code task-conflict}. */
    public Task retryTask(String job, String key) {
        return taskIn(send(ApiRequest.of("POST", TASK + "/retry", job, key)));
    }

    /** Makes a scheduled task due now. For any other, or a held one, the error's type is {@code task-conflict}. */
    public Task runTask(String job, String key) {
        return runTask(job, key, UUID.randomUUID().toString());
    }

    /** @param idempotencyKey lets the caller repeat the call after the task has started */
    public Task runTask(String job, String key, String idempotencyKey) {
        return taskIn(
                send(ApiRequest.of("POST", TASK + "/run", job, key).withHeader("Idempotency-Key", idempotencyKey)));
    }

    /** @param filter parameters of {@code GET /v1/events}: {@code job} and {@code types} */
    public EventStream events(Map<String, String> filter) {
        return new EventStream(transport.get(), filtered(ApiRequest.of("GET", "/v1/events"), filter));
    }

    /** Sends a request to any route, such as those of calendars and pools. */
    public ApiResponse send(ApiRequest request) {
        return transport.get().send(request);
    }

    private Optional<ApiResponse> find(ApiRequest request) {
        return find(request, Set.of("job-not-found", "execution-not-found"));
    }

    private Optional<ApiResponse> find(ApiRequest request, Set<String> absentTypes) {
        try {
            return Optional.of(send(request));
        } catch (DkronException e) {
            if (absentTypes.contains(e.type())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static ApiRequest put(Job job) {
        return ApiRequest.of("PUT", JOB, job.name()).withBody(job.fields());
    }

    private static ApiRequest ifUnchanged(ApiRequest request, Job job) {
        ApiRequest same = job.uid().map(uid -> request.withHeader(JOB_UID, uid)).orElse(request);
        return job.etag().map(etag -> same.withHeader("If-Match", etag)).orElse(same);
    }

    private static ApiRequest filtered(ApiRequest request, Map<String, String> filter) {
        ApiRequest filtered = request;
        for (Map.Entry<String, String> entry : filter.entrySet()) {
            filtered = filtered.withQuery(entry.getKey(), entry.getValue());
        }
        return filtered;
    }

    private static Job jobIn(ApiResponse response) {
        return new Job(response.object(), response.header("ETag"), response.header(JOB_UID));
    }

    private static Task taskIn(ApiResponse response) {
        return Task.of(response.object());
    }

    private static byte[] bytesIn(JsonMap output) {
        return output.string("base64")
                .map(Base64.getDecoder()::decode)
                .orElseGet(() -> output.string("text").orElse("").getBytes(StandardCharsets.UTF_8));
    }

    /** The settings of a client. Not thread-safe. */
    public static final class Builder {
        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

        private final List<URI> servers;
        private Optional<String> token = Optional.empty();
        private Optional<SSLContext> tls = Optional.empty();
        private Duration timeout = Duration.ofSeconds(30);
        private Duration retryFor = Duration.ofSeconds(30);

        private Builder(String... addresses) {
            servers = Arrays.stream(addresses)
                    .flatMap(text -> Arrays.stream(text.split(",")))
                    .filter(text -> !text.isBlank())
                    .map(Builder::server)
                    .distinct()
                    .toList();
            if (servers.isEmpty()) {
                throw new IllegalArgumentException("name at least one server, such as http://localhost:8080");
            }
        }

        private static URI server(String address) {
            if (address.contains("@")) {
                throw new IllegalArgumentException("the URL of a server must not contain credentials; use a token");
            }
            String problem = "a server must be a URL such as http://localhost:8080, not " + address;
            try {
                URI uri = new URI(address.strip().replaceAll("/+$", ""));
                boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
                if (!http
                        || uri.getHost() == null
                        || uri.getPort() > 0xffff
                        || uri.getQuery() != null
                        || uri.getFragment() != null) {
                    throw new IllegalArgumentException(problem);
                }
                return uri;
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException(problem, e);
            }
        }

        /** The bearer token; empty text for none. White space around it, as at the end of a file, is ignored. */
        public Builder token(String value) {
            String stripped = value.strip();
            if (!stripped.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
                throw new IllegalArgumentException("the token contains white space or a character that is not ASCII");
            }
            token = Optional.of(stripped).filter(text -> !text.isEmpty());
            return this;
        }

        /** Trusted authorities and the client certificate. By default those of the JVM. */
        public Builder sslContext(SSLContext context) {
            tls = Optional.of(context);
            return this;
        }

        /** The time that one server has for a response: 30 s by default. */
        public Builder timeout(Duration limit) {
            if (limit.toMillis() < 1) {
                throw new IllegalArgumentException("the timeout must be positive, not " + limit);
            }
            timeout = limit;
            return this;
        }

        /** For how long a request is repeated: 30 s by default. Each server is tried once in any case. */
        public Builder retryFor(Duration limit) {
            retryFor = Objects.requireNonNull(limit);
            return this;
        }

        /** Creates the client, without connecting. */
        public DkronClient build() {
            HttpClient.Builder http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
            tls.ifPresent(http::sslContext);
            FailoverTransport transport =
                    new FailoverTransport(new RecoveringHttpClient(http::build), servers, token, timeout, retryFor);
            return new DkronClient(() -> transport);
        }
    }
}
