package io.dkron.cli.client;

import io.dkron.core.json.Json;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An answer of the API.
 *
 * @param headers by name; names are case-insensitive
 */
public record Answer(int status, Map<String, List<String>> headers, byte[] body) {
    public Answer {
        Map<String, List<String>> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        anyCase.putAll(headers);
        headers = anyCase;
    }

    public boolean ok() {
        return status >= 200 && status < 300;
    }

    /** The first header with this name. */
    public Optional<String> header(String name) {
        return headers.getOrDefault(name, List.of()).stream().findFirst();
    }

    /**
     * The body as a JSON object.
     *
     * @throws io.dkron.core.problem.MalformedInputException if it is not an object
     */
    public Map<String, Object> object() {
        return Json.readObject(body);
    }

    /** The objects in the body's array; other elements are left out. */
    public List<Map<String, Object>> objects() {
        return Json.read(body) instanceof List<?> list ? Fields.objects(list) : List.of();
    }

    /** The texts of its {@code Warning} headers. */
    public List<String> warnings() {
        return headers().entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Warning"))
                .flatMap(header -> header.getValue().stream())
                .map(Answer::warningText)
                .toList();
    }

    /** The text of a {@code Warning} header, which is quoted and percent-encoded. */
    private static String warningText(String header) {
        String text = header.replaceFirst("^[^\"]*\"(.*)\"$", "$1").replaceAll("\\\\(.)", "$1");
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
