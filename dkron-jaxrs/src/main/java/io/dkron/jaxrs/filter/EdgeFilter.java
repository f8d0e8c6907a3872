package io.dkron.jaxrs.filter;

import io.dkron.agent.disk.TemporaryFolder;
import io.dkron.core.access.OriginPolicy;
import io.dkron.core.config.PathPrefix;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.config.TrustedProxies;
import io.dkron.core.job.JobName;
import io.dkron.core.json.ProblemJson;
import io.dkron.core.json.Profile;
import io.dkron.jaxrs.access.LoginRecorder;
import io.dkron.jaxrs.message.BodyPlaces;
import io.dkron.jaxrs.message.BodyReceiver;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Held;
import io.dkron.jaxrs.microprofile.InternalHost;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Authentication;
import io.dkron.server.access.ClientCertificates;
import io.dkron.server.access.Credentials;
import io.dkron.server.access.Identification;
import io.dkron.server.hook.HookReceiver;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.output.ClientWriters;
import io.dkron.server.service.route.Consistency;
import io.dkron.server.service.route.Deadlines;
import io.dkron.server.service.route.LaggingAnswers;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The first to see a request to the API. Refuses requests from other sites' pages and bodies whose Content-Length is
 * too large, sets the headers that every answer has, and selects the dialect.
 */
@WebFilter(urlPatterns = "/*", asyncSupported = true, dispatcherTypes = DispatcherType.REQUEST)
public class EdgeFilter implements Filter {
    private static final int BARRIER_SECONDS = 10;
    private static final Duration NEW_TOKEN_WAIT = Duration.ofMillis(500);
    private static final PathPrefix DASHBOARD = new PathPrefix("/ui");
    private static final String COMPAT = "Dkron-Api-Compat";

    // Instances, since the container creates this filter before the server is up.
    @Inject
    private Instance<Settings> settings;

    @Inject
    private Instance<ClusterService> cluster;

    @Inject
    private Instance<Consistency> consistency;

    @Inject
    private Instance<LaggingAnswers> lagging;

    @Inject
    private Instance<Deadlines> deadlines;

    @Inject
    private Instance<AccessService> access;

    @Inject
    private Instance<JobService> jobs;

    @Inject
    private Instance<HookReceiver> hooks;

    @Inject
    private Instance<ClientWriters> writers;

    @Inject
    private LoginRecorder logins;

    @Inject
    private InternalHost internalHost;

    private volatile Optional<Edge> edge = Optional.empty();

    /** Values that are constant once the server is up. */
    private record Edge(
            String node,
            OriginPolicy policy,
            Optional<PathPrefix> prefix,
            TrustedProxies proxies,
            boolean v1,
            long maxBody,
            long maxRestore,
            Consistency consistency,
            Callers callers,
            JobReads reads,
            ClientWriters writers,
            Call.Server server) {
        static Edge of(
                Settings settings,
                ClusterService cluster,
                Consistency consistency,
                Authentication authentication,
                JobService jobs,
                ClientWriters writers,
                Call.Server server) {
            String node = cluster.self().name();
            List<String> hosts = new ArrayList<>(settings.list(Setting.HTTP_HOSTS));
            hosts.add(node);
            hosts.add(settings.httpAddress().host());
            return new Edge(
                    node,
                    new OriginPolicy(
                            hosts.stream().filter(h -> !h.isEmpty()).toList(),
                            settings.list(Setting.HTTP_CORS_ORIGINS)),
                    PathPrefix.configured(settings),
                    new TrustedProxies(settings),
                    settings.string(Setting.API_COMPAT).equals("v1"),
                    settings.bytes(Setting.HTTP_MAX_BODY),
                    settings.bytes(Setting.HTTP_MAX_RESTORE),
                    consistency,
                    new Callers(
                            authentication,
                            ClientCertificates.of(settings),
                            new CopyRefresher(consistency, cluster::leads, NEW_TOKEN_WAIT)),
                    new JobReads(jobs, authentication),
                    writers,
                    server);
        }
    }

    private Edge edge() {
        Optional<Edge> known = edge;
        if (known.isEmpty()) {
            known = Optional.of(Edge.of(
                    settings.get(),
                    cluster.get(),
                    consistency.get(),
                    access.get().authentication(),
                    jobs.get(),
                    writers.get(),
                    new Call.Server(lagging.get(), deadlines.get(), access.get().authentication())));
            edge = known;
        }
        return known.get();
    }

    @Override
    public void doFilter(ServletRequest servletRequest, ServletResponse servletResponse, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest request = (HttpServletRequest) servletRequest;
        HttpServletResponse response = (HttpServletResponse) servletResponse;
        response.setHeader("X-Content-Type-Options", "nosniff");
        Edge edge;
        try {
            // With microprofile the dashboard has no port. It is served before the server has started.
            if (isForDashboard(request) && settings.get().bool(Setting.MICROPROFILE)) {
                dashboard().orElseThrow(NotLoadedException::new).forward(request, response);
                return;
            }
            edge = edge();
        } catch (NotLoadedException e) { // exception mappers do not see what a filter throws
            refuse(
                    response,
                    new Call(request, Profile.V4, Optional.empty()),
                    ProblemType.STORE_UNAVAILABLE,
                    e.getMessage());
            return;
        }
        InternalHost.attach(request, response);
        Optional<HttpServletRequest> stripped = edge.prefix()
                .flatMap(prefix -> prefix.strip(request.getRequestURI()))
                .map(path -> new StrippedRequest(request, path));
        Optional<RequestDispatcher> dashboard =
                stripped.filter(EdgeFilter::isForDashboard).flatMap(page -> dashboard());
        if (dashboard.isPresent()) {
            dashboard.get().forward(stripped.get(), response);
        } else {
            filter(edge, stripped.orElse(request), response, chain);
        }
    }

    private static boolean isForDashboard(HttpServletRequest request) {
        return DASHBOARD.strip(request.getRequestURI()).isPresent();
    }

    /** The dashboard's module, once it has started. A dispatch by name lets no path select a file there. */
    private Optional<RequestDispatcher> dashboard() {
        return internalHost.dashboard().map(module -> module.getNamedDispatcher("prefixed"));
    }

    /** The key of {@code access init} is no account's token, and must not count as a failed login. */
    private boolean showsNodeKey(HttpServletRequest request) {
        return request.getRequestURI().equals("/v1/access/init")
                && CredentialHeaders.read(request) instanceof Credentials.Token token
                && access.get().isNodeKey(Optional.of(token.text()));
    }

    private void recordFailedLogin(Call call, HttpServletRequest request) {
        if (call.identification() instanceof Identification.Refused) { // only certificates are
            logins.failed(call, "certificate");
        } else if (call.identification() instanceof Identification.Unknown) {
            logins.check(call, CredentialHeaders.read(request), call.identification());
        }
    }

    private void filter(Edge edge, HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        response.setHeader("X-Whom", edge.node());
        Optional<PathPrefix> prefix =
                PathPrefix.resolve(edge.prefix(), Optional.ofNullable(request.getHeader(PathPrefix.HEADER)));
        Optional<String> wanted = Optional.ofNullable(request.getHeader(COMPAT));
        boolean v1 = wanted.map("v1"::equalsIgnoreCase).orElse(edge.v1());
        HttpServletRequest passed = JsonRequest.of(request);
        OriginPolicy.Request from = origin(request);
        String address = edge.proxies()
                .clientAddress(Call.peer(request), Collections.list(request.getHeaders(TrustedProxies.HEADER)));
        Identification caller = isHook(request)
                ? new Identification.Unknown("a webhook has no login")
                : edge.callers().of(passed, from, address);
        Call call = new Call(
                        passed,
                        v1 ? Profile.V1 : Profile.V4,
                        Optional.of(edge.server()),
                        caller,
                        prefix.orElse(PathPrefix.NONE),
                        address)
                .attached(passed);

        if (!isHook(request) && !showsNodeKey(passed)) {
            recordFailedLogin(call, passed);
        }
        OriginPolicy.Decision decision = edge.policy().decide(from);
        if (!decision.admitted()) {
            refuse(response, call, ProblemType.CROSS_SITE, decision.refusal().orElseThrow());
            return;
        }
        decision.cors().ifPresent(origin -> cors(response, origin));
        if (decision.cors().isPresent() && isPreflight(request)) {
            preflight(response);
            return;
        }
        if (wanted.isPresent() && !wanted.get().matches("(?i)v[14]")) {
            refuse(response, call, ProblemType.MALFORMED, "Header " + COMPAT + " must be v1 or v4.");
            return;
        }
        if (prefix.isEmpty()) {
            refuse(response, call, ProblemType.MALFORMED, "Header " + PathPrefix.HEADER + " " + PathPrefix.RULE + ".");
            return;
        }
        long limit = isRestore(request) ? edge.maxRestore() : edge.maxBody();
        if (request.getContentLengthLong() > limit) {
            hookOf(request).ifPresent(job -> hooks.get().tooLarge(job, address, limit));
            response.setHeader("Connection", "close"); // the rest of the body is not read
            refuse(response, call, ProblemType.TOO_LARGE, "The body is larger than " + limit + " bytes.");
            return;
        }
        boolean known = caller instanceof Identification.Known || caller instanceof Identification.Anybody;
        boolean consistent = known && isRead(request) && call.query().flag("consistent");
        Optional<String> stale = consistent ? stale(edge) : Optional.empty();
        if (stale.isPresent()) {
            refuse(response, call, ProblemType.NO_LEADER, stale.get());
            return;
        }
        if (edge.reads().answer(call, response)) {
            return;
        }
        if (known && isRestore(request) && JsonRequest.isMultipart(request)) {
            try {
                TemporaryFolder.ensure(); // the container puts the parts there
            } catch (IOException e) {
                refuse(response, call, ProblemType.STORE_UNAVAILABLE, "The form cannot be received: " + e.getMessage());
                return;
            }
        }
        boolean body = !isRestore(request) && BodyPlaces.isNeeded(passed);
        if (body && !BodyPlaces.enter()) {
            BodyReceiver.begin(passed, response, limit, edge.writers().threads());
            return;
        }
        try {
            call.handle(() -> chain.doFilter(passed, response));
        } finally {
            Held.release(passed);
            if (body) {
                BodyPlaces.leave();
            }
        }
    }

    private static boolean isRead(HttpServletRequest request) {
        boolean reads = request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
        return reads && request.getRequestURI().startsWith("/v1");
    }

    /** Why this node's data may be older than the leader's; empty if it is up to date. */
    private static Optional<String> stale(Edge edge) {
        return edge.consistency()
                .barrier()
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(Optional.of("The leader did not answer in time."), BARRIER_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** A sender's Authorization header holds its hook's token, which must not count as a failed login. */
    private static boolean isHook(HttpServletRequest request) {
        return request.getMethod().equals("POST") && request.getRequestURI().startsWith("/v1/hooks/");
    }

    /** The container has decoded the path. */
    private static Optional<JobName> hookOf(HttpServletRequest request) {
        String path = request.getServletPath() + Objects.toString(request.getPathInfo(), "");
        return Optional.of(path.substring(path.lastIndexOf('/') + 1))
                .filter(name -> isHook(request) && !name.isEmpty())
                .map(JobName::new);
    }

    private static boolean isRestore(HttpServletRequest request) {
        return request.getRequestURI().startsWith("/v1/restore");
    }

    private static OriginPolicy.Request origin(HttpServletRequest request) {
        return new OriginPolicy.Request(
                request.getMethod(),
                Optional.ofNullable(request.getHeader("Host")),
                Optional.ofNullable(request.getHeader("Origin")),
                Optional.ofNullable(request.getHeader("Sec-Fetch-Site")),
                Optional.ofNullable(request.getHeader("Sec-Fetch-Mode")));
    }

    private static void refuse(HttpServletResponse response, Call call, ProblemType type, String detail)
            throws IOException {
        ProblemAnswers.Body body = ProblemAnswers.body(call, type, detail, ProblemJson.Kind.FIELD, List.of());
        response.setStatus(body.status());
        if (body.status() == HttpServletResponse.SC_SERVICE_UNAVAILABLE) {
            response.setHeader("Retry-After", "1");
        }
        response.setContentType(body.mediaType());
        response.setContentLength(body.bytes().length);
        response.getOutputStream().write(body.bytes());
    }

    private static boolean isPreflight(HttpServletRequest request) {
        return request.getMethod().equals("OPTIONS") && request.getHeader("Access-Control-Request-Method") != null;
    }

    private static void cors(HttpServletResponse response, String origin) {
        response.setHeader("Access-Control-Allow-Origin", origin);
        response.setHeader("Vary", "Origin");
        response.setHeader(
                "Access-Control-Expose-Headers",
                "X-Total-Count, X-Whom, Location, ETag, Link, Warning, Dkron-Execution-Group, Idempotent-Replayed,"
                        + " Dkron-Applied, Dkron-Queue-Id, Dkron-Drop-Reason, Dkron-Queued-Count, Dkron-Dequeued-Count,"
                        + " Dkron-Backfill-Count, Dkron-Stopped-Backfill-Count, Dkron-Job-Uid");
    }

    private static void preflight(HttpServletResponse response) {
        response.setHeader("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS");
        response.setHeader(
                "Access-Control-Allow-Headers",
                "Content-Type, Accept, Authorization, If-Match, If-None-Match, Idempotency-Key, Dkron-Key-Retention, Prefer, "
                        + "Dkron-Job-Uid, "
                        + COMPAT);
        response.setHeader("Access-Control-Max-Age", "600");
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }
}
