package io.dkron.jaxrs.message;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.config.PathPrefix;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.access.Authentication;
import io.dkron.server.access.Identification;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.route.Deadlines;
import io.dkron.server.service.route.LaggingAnswers;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A request as resources see it: dialect, parameters, headers, and how to answer in JSON. The filter creates it on the
 * request's thread and attaches it to the request. It copies everything that resources need, since most changes are
 * answered on another thread, where the container's request object is invalid or belongs to another client. Immutable.
 */
public final class Call {
    /** The media type of answers, as Dkron writes it. */
    public static final String JSON = "application/json; charset=utf-8";

    private static final String KEY = Call.class.getName();
    private static final Identification NOBODY = new Identification.Unknown("this server requires a login");
    private static final ThreadLocal<Call> CURRENT = new ThreadLocal<>();

    private final String method;
    private final String path;
    private final PathPrefix prefix;
    private final String rawQuery;
    private final Map<String, String> headers;
    private final Profile dialect;
    private final Query query;
    private final String id;
    private final Optional<Server> server;
    private final Optional<Deadlines.Stamp> atArrival;
    private final Identification identification;
    private final String address;

    /**
     * State of the server that answers depend on.
     *
     * @param lagging which answers are newer than this node's copy
     * @param deadlines stamps changes as they arrive
     */
    public record Server(LaggingAnswers lagging, Deadlines deadlines, Authentication accounts) {
        public Server {
            Objects.requireNonNull(lagging, "lagging");
            Objects.requireNonNull(deadlines, "deadlines");
            Objects.requireNonNull(accounts, "accounts");
        }

        /** Empty if the stamp can wait until the body is read. A stall or a wait for the copy must count towards the age. */
        private Optional<Deadlines.Stamp> stampAtArrival() {
            return Optional.of(deadlines.next()).filter(stamp -> stamp.afterStall() || !accounts.isCaughtUp());
        }
    }

    /**
     * Must be called on the request's thread.
     *
     * @param server empty until the server is up
     * @param identification who sends the request
     * @param prefix below which the client sees this server
     * @param address of the client, which may be behind a trusted proxy
     */
    public Call(
            HttpServletRequest http,
            Profile dialect,
            Optional<Server> server,
            Identification identification,
            PathPrefix prefix,
            String address) {
        this.prefix = Objects.requireNonNull(prefix, "prefix");
        method = http.getMethod();
        path = http.getRequestURI();
        rawQuery = Optional.ofNullable(http.getQueryString()).orElse("");
        Map<String, String> sent = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Collections.list(http.getHeaderNames()).forEach(name -> sent.putIfAbsent(name, http.getHeader(name)));
        headers = Collections.unmodifiableMap(sent);
        this.dialect = Objects.requireNonNull(dialect, "dialect");
        query = Query.parse(Optional.ofNullable(http.getQueryString()));
        id = header("Idempotency-Key")
                .orElseGet(() -> changes() ? UUID.randomUUID().toString() : "");
        this.server = Objects.requireNonNull(server, "server");
        atArrival = server.filter(s -> changes()).flatMap(Server::stampAtArrival);
        this.identification = Objects.requireNonNull(identification, "identification");
        this.address = Objects.requireNonNull(address, "address");
    }

    /** Of a server whose access is not controlled. */
    public Call(HttpServletRequest http, Profile dialect, Optional<Server> server) {
        this(http, dialect, server, new Identification.Anybody(), PathPrefix.NONE, peer(http));
    }

    /** Stands for an unknown request. */
    private Call() {
        method = "";
        path = "";
        prefix = PathPrefix.NONE;
        rawQuery = "";
        headers = Map.of();
        dialect = Profile.V4;
        query = Query.parse(Optional.empty());
        id = "";
        server = Optional.empty();
        atArrival = Optional.empty();
        identification = NOBODY;
        address = "";
    }

    /** The work of the request's thread. */
    @FunctionalInterface
    public interface Handling {
        void run() throws IOException, ServletException;
    }

    /** Runs the work with this as the thread's {@link #current} call. */
    public void handle(Handling handling) throws IOException, ServletException {
        CURRENT.set(this);
        try {
            handling.run();
        } finally {
            CURRENT.remove();
        }
    }

    /** The call that this thread handles. On any other thread an empty call, never that of another client. */
    public static Call current() {
        return Optional.ofNullable(CURRENT.get()).orElseGet(Call::new);
    }

    /** Attaches this to its request. */
    public Call attached(HttpServletRequest http) {
        http.setAttribute(KEY, this);
        return this;
    }

    /** The call attached to the request. Must be called on the request's thread. */
    public static Call of(HttpServletRequest http) {
        return http.getAttribute(KEY) instanceof Call call
                ? call
                : new Call(http, Profile.V4, Optional.empty(), NOBODY, PathPrefix.NONE, peer(http));
    }

    /** The address of the connection's other end; empty if it is unknown. That of the client is in {@link #origin}. */
    public static String peer(HttpServletRequest http) {
        return Objects.requireNonNullElse(http.getRemoteAddr(), "");
    }

    public Profile dialect() {
        return dialect;
    }

    public boolean v1() {
        return dialect == Profile.V1;
    }

    public Query query() {
        return query;
    }

    /** The path below which the client sees this server. Each path in a response needs it. */
    public PathPrefix prefix() {
        return prefix;
    }

    /** The path as it was sent, without prefix and query. */
    public String path() {
        return path;
    }

    public String method() {
        return method;
    }

    /** Who sends the request. */
    public Identification identification() {
        return identification;
    }

    /** @throws ApiProblem if this server's copy no longer gives the caller the access that it had when the request arrived */
    public void refuseIfRevoked() {
        boolean admitted =
                identification instanceof Identification.Known || identification instanceof Identification.Anybody;
        if (admitted
                && server.filter(s -> !s.accounts().stillAdmits(identification)).isPresent()) {
            throw ApiProblem.of(ProblemType.NOT_LOGGED_IN, "The login was revoked, changed or has expired.");
        }
    }

    /** What the leader must confirm of the caller. */
    public Optional<VerifiedAccess> verified() {
        return server.flatMap(s -> s.accounts().verified(identification));
    }

    /** The caller whom the leader is told; where access is not controlled, anybody. */
    public Caller caller() {
        if (identification instanceof Identification.Known known) {
            return known.caller();
        }
        return identification instanceof Identification.Anybody ? Caller.ANONYMOUS : Caller.NOBODY;
    }

    /** What is recorded of the caller with a change. */
    public Origin origin() {
        String login = identification instanceof Identification.Known known ? known.login() : "none";
        return new Origin(caller().name(), login, address, header("User-Agent").orElse(""));
    }

    /** Whether the request can change something. */
    public boolean changes() {
        return !method.equals("GET") && !method.equals("HEAD") && !method.equals("OPTIONS");
    }

    /** The id of the request to the leader: the client's {@code Idempotency-Key} or a random one. Empty for reads. */
    String id() {
        return id;
    }

    /** The stamp of a change whose body is read by now. If its head was read after a stall, so may its body be old. */
    Deadlines.Stamp stamp() {
        return atArrival.orElseGet(
                () -> server.orElseThrow(NotLoadedException::new).deadlines().next());
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name)).map(String::strip).filter(v -> !v.isEmpty());
    }

    /** Whether the client accepts plain text, but not JSON. */
    public boolean wantsText() {
        String accept = header("Accept").orElse("*/*");
        return accept.contains("text/plain")
                && !accept.contains("json")
                && !accept.contains("*/*")
                && !accept.contains("application/*");
    }

    /** Answers 200 with this compact JSON, indented if the client asked for it. */
    public Response.ResponseBuilder ok(byte[] json) {
        return answer(200, json);
    }

    /** Answers the status with this compact JSON, indented if the client asked for it. */
    public Response.ResponseBuilder answer(int status, byte[] json) {
        byte[] body = query.has("pretty") ? Json.pretty(json) : json;
        Response.ResponseBuilder answer = Response.status(status).entity(body).header("Content-Type", JSON);
        boolean behind = server.filter(s -> changes() && s.lagging().take(id)).isPresent();
        return behind ? answer.header("Dkron-Applied", "behind") : answer;
    }

    /** Answers 200 with JSON that is streamed. The caller has to indent it if {@link #pretty}. */
    public Response.ResponseBuilder ok(StreamingOutput json) {
        return Response.ok(json).header("Content-Type", JSON);
    }

    public boolean pretty() {
        return query.has("pretty");
    }

    /** The query as sent, with its rows replaced by these. */
    String queryWith(int start, int end) {
        return queryWithout("_start", "_end") + "_start=" + start + "&_end=" + end;
    }

    /** The value of a {@code Link} header for the same request with another cursor. */
    public String nextLink(String cursor) {
        return "<" + prefix().link(path()) + "?" + queryWithout("cursor") + "cursor=" + cursor + ">; rel=\"next\"";
    }

    /** Each remaining parameter is followed by {@code &}. */
    private String queryWithout(String... names) {
        StringBuilder out = new StringBuilder();
        for (String part : rawQuery.split("&")) {
            if (!part.isEmpty() && Stream.of(names).noneMatch(name -> part.startsWith(name + "="))) {
                out.append(part.replaceAll("[^\\x21-\\x7e]|[<>\"]", "")).append('&');
            }
        }
        return out.toString();
    }
}
