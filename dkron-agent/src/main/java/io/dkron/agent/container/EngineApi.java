package io.dkron.agent.container;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.dkron.core.job.ImageReference;
import io.dkron.core.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.HttpResponse;

/**
 * The calls of the Engine API that jobs need. The first one agrees on a version. For one thread; only a
 * {@link Transfer} may be handed to another.
 *
 * @see "api/swagger.yaml of moby/moby"
 */
final class EngineApi {
    private static final int OLDEST_MINOR = 40;
    /** The newest version whose specification these calls were checked against. Engines drop old versions over time. */
    private static final int NEWEST_MINOR = 56;

    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");
    private static final int MAX_ANSWER_BYTES = 32 << 20;
    private static final JsonFactory PROGRESS = new JsonFactory();

    /** Reads the body of a long response. */
    interface BodyReader {
        void read(InputStream body) throws IOException, EngineException;
    }

    /** A call that lasts. Any thread may abort it. */
    final class Transfer {
        private final EngineCall request;
        private final BodyReader reader;

        private Transfer(EngineCall request, BodyReader reader) {
            this.request = request;
            this.reader = reader;
        }

        void run() throws EngineException {
            transport.send(request, (head, body) -> {
                reader.read(body);
                return head;
            });
        }

        void abort() {
            request.close();
        }
    }

    private final EngineTransport transport;
    private final Duration timeout;
    private Optional<String> prefix = Optional.empty();
    private boolean reached;
    private String podmanVersion = "";

    /** @param timeout how long the engine may be silent in a call that does not last */
    EngineApi(EngineTransport transport, Duration timeout) {
        this.transport = transport;
        this.timeout = timeout;
    }

    /** Whether an engine has ever answered. */
    boolean wasReached() {
        return reached;
    }

    /** The engine that answers next may be of another version. */
    void forgetVersion() {
        prefix = Optional.empty();
    }

    private EngineCall request(String method, String target, Duration silence) throws EngineException {
        if (prefix.isEmpty()) {
            HttpResponse ping = transport.send(new EngineCall("GET", "/_ping", timeout), (head, body) -> head);
            prefix = Optional.of(negotiated(header(ping, "Api-Version", "none")));
            podmanVersion = header(ping, "Libpod-Api-Version", "");
            reached = true;
        }
        return new EngineCall(method, prefix.get() + target, silence);
    }

    private static String header(HttpResponse response, String name, String fallback) {
        return response.containsHeader(name) ? response.getFirstHeader(name).getValue() : fallback;
    }

    /** Of the engine that answered last. */
    EngineTraits traits() {
        return EngineTraits.of(podmanVersion);
    }

    /** The prefix of paths for an engine that supports versions up to this one. */
    static String negotiated(String newest) throws EngineException {
        Matcher version = VERSION.matcher(newest);
        int major = version.matches() ? Integer.parseInt(version.group(1)) : 0;
        int minor = major == 1 ? Integer.parseInt(version.group(2)) : major * NEWEST_MINOR;
        if (minor < OLDEST_MINOR) {
            throw EngineException.refused(
                    200,
                    "the engine must offer API version 1." + OLDEST_MINOR + " or newer, but offers "
                            + EngineTransport.oneLine(newest));
        }
        return "/v1." + Math.min(minor, NEWEST_MINOR);
    }

    private void post(String target) throws EngineException {
        transport.send(request("POST", target, timeout), (head, body) -> head);
    }

    /** Empty if the engine answers 404. */
    private <T> Optional<T> find(String method, String target, EngineTransport.Reader<T> reader)
            throws EngineException {
        EngineCall request = request(method, target, timeout);
        try {
            return Optional.of(transport.send(request, reader));
        } catch (EngineException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<Object> get(String target) throws EngineException {
        return find("GET", target, (head, body) -> Json.read(body.readNBytes(MAX_ANSWER_BYTES)));
    }

    // ---- images

    /** @param name a reference or an id; both have only characters that may stand in a path, but for IPv6's brackets */
    Optional<EngineJson> image(String name) throws EngineException {
        return get("/images/" + name.replace("[", "%5B").replace("]", "%5D") + "/json")
                .map(EngineJson::of);
    }

    /** The login of a registry. */
    record Login(String user, String password) {
        /** In place of a user, as credential helpers have it: the password is an identity token. */
        static final String TOKEN = "<token>";

        Map<String, String> json(String registry) {
            return user.equals(TOKEN)
                    ? Map.of("identitytoken", password, "serveraddress", registry)
                    : Map.of("username", user, "password", password, "serveraddress", registry);
        }

        @Override
        public String toString() {
            return "login";
        }
    }

    /** Always names a tag or digest: without one, the engine would pull all tags. */
    Transfer pull(ImageReference image, Optional<Login> login) throws EngineException {
        EngineCall request = request(
                "POST",
                "/images/create?fromImage=" + encoded(image.repository()) + "&tag=" + encoded(image.version()),
                Duration.ZERO);
        login.map(each -> each.json(image.registry()))
                .map(auth -> Base64.getUrlEncoder().encodeToString(Json.write(auth)))
                .ifPresent(auth -> request.header("X-Registry-Auth", auth));
        return new Transfer(request, EngineApi::readProgress);
    }

    /**
     * The status 200 comes before the work, so an error is one of the JSON objects that follow: in
     * {@code errorDetail.message}, and before API 1.48 deprecated it, in {@code error} too.
     */
    static void readProgress(InputStream body) throws IOException, EngineException {
        try (JsonParser json = PROGRESS.createParser(body).disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                String at = token == JsonToken.VALUE_STRING
                        ? json.getParsingContext().pathAsPointer().toString()
                        : "";
                if ((at.equals("/error") || at.equals("/errorDetail/message")) && json.getTextLength() > 0) {
                    throw EngineException.refused(200, EngineTransport.oneLine(json.getText()));
                }
            }
        }
    }

    // ---- containers

    void create(String name, Map<String, Object> description) throws EngineException {
        EngineCall request = request("POST", "/containers/create?name=" + name, timeout);
        request.body("application/json", Json.write(description));
        transport.send(request, (head, body) -> head);
    }

    Optional<InspectedContainer> inspect(String name) throws EngineException {
        return get("/containers/" + name + "/json").map(json -> new InspectedContainer(EngineJson.of(json)));
    }

    /** Summaries of all containers, also ended ones. @param label {@code key} or {@code key=value} */
    List<EngineJson> list(String label) throws EngineException {
        String filters = new String(Json.write(Map.of("label", List.of(label))), StandardCharsets.UTF_8);
        if (get("/containers/json?all=true&filters=" + encoded(filters)).orElse("") instanceof List<?> found) {
            return found.stream().map(EngineJson::of).toList();
        }
        throw EngineException.refused(200, "the engine does not list its containers");
    }

    /** Starts a container that has ended once more, so never repeat this without looking. */
    void start(String id) throws EngineException {
        post("/containers/" + id + "/start");
    }

    /** Refused if the container has ended. */
    void signal(String id, String signal) throws EngineException {
        post("/containers/" + id + "/kill?signal=" + encoded(signal));
    }

    /** All that the engine has of its output, in frames with timestamps. */
    Transfer logs(String id, boolean follow, BodyReader reader) throws EngineException {
        String target = "/containers/" + id + "/logs?stdout=true&stderr=true&timestamps=true&follow=" + follow;
        return new Transfer(request("GET", target, follow ? Duration.ZERO : timeout), reader);
    }

    /** The first bytes of a regular file in a container; empty if there is none. */
    Optional<byte[]> file(String id, String path, int limit) throws EngineException {
        return find(
                        "GET",
                        "/containers/" + id + "/archive?path=" + encoded(path),
                        (head, body) -> TarReader.firstFile(body, limit))
                .flatMap(found -> found);
    }

    /** Writes or replaces a file in the root of a container, which need not have started. */
    void putFile(String id, String name, byte[] content) throws EngineException {
        EngineCall request = request("PUT", "/containers/" + id + "/archive?path=" + encoded("/"), timeout);
        request.body("application/x-tar", TarWriter.singleFile(name, content));
        transport.send(request, (head, body) -> head);
    }

    /** Removes it with its anonymous volumes, and kills it first if it runs. Does nothing if it is gone. */
    void remove(String name) throws EngineException {
        var unused = find("DELETE", "/containers/" + name + "?force=true&v=true", (head, body) -> head);
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
