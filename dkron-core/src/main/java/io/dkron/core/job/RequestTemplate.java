package io.dkron.core.job;

import io.dkron.core.job.JobParameter.Type;
import io.dkron.core.json.Json;
import io.dkron.core.problem.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts secrets and parameters into the configuration of a request: of an http or grpc job, or of one for a broker. Both are
 * replaced in one pass, so a value that looks like a reference stays as it is.
 */
public final class RequestTemplate {
    private static final Map<String, List<String>> PARAMETER_KEYS = Map.of(
            "http", List.of("url", "headers", "body"),
            "grpc", List.of("headers", "body"),
            "kafka", List.of("message"),
            "nats", List.of("message"),
            "rabbitmq", List.of("message.body"));

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(secret|param):([^{}]*)}");
    /** User and password of a URL; of each one, where several are listed. */
    private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^/?#]*(?=@)");
    /** The start of a URL, up to and including the character that ends its host. A secret may hold scheme and host. */
    private static final Pattern ORIGIN = Pattern.compile("(?:[^/?#]*://)?+[^/?#]*[^/?#:][/?#]");
    /** What follows the name of a field in a form. */
    private static final Pattern FORM_VALUE = Pattern.compile("(?<==)[^&]+");

    private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");
    private static final Pattern UNRESERVED = Pattern.compile("[\\w.~!$'()*-]*");
    private static final Pattern JSON_START = Pattern.compile("\\s*[\\[{\"]");
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final UnaryOperator<String> UNCHANGED = value -> value;

    private final Map<String, String> secrets;
    private final Map<String, String> params;

    private RequestTemplate(Map<String, String> secrets, Map<String, String> params) {
        this.secrets = secrets;
        this.params = params;
    }

    /**
     * The configuration with values in place of references: escaped where the text is JSON, percent-encoded in a URL and in a
     * form, and unchanged elsewhere. A secret may hold the start of a URL, so there it is encoded only as user or password.
     * References without a value stay.
     */
    public static SortedMap<String, String> filled(
            String executor, SortedMap<String, String> config, SecretValues secrets, Map<String, String> params) {
        SortedMap<String, String> filled = new TreeMap<>(config);
        for (String key : SecretUse.textKeys(executor)) {
            RequestTemplate template = new RequestTemplate(
                    secrets.byName(), parameterKeys(executor).contains(key) ? params : Map.of());
            boolean form = executor.equals("http") && key.equals("body") && isForm(config);
            filled.computeIfPresent(key, (k, text) -> {
                if (!text.contains("${")) {
                    return text;
                }
                return key.equals("url") ? template.url(text) : template.content(text, form);
            });
        }
        return filled;
    }

    /** The keys in which parameters are replaced. All of them take secrets too. */
    static List<String> parameterKeys(String executor) {
        return PARAMETER_KEYS.getOrDefault(executor, List.of());
    }

    /** Complains of references to parameters at places where no escaping makes a value harmless. */
    static void check(JobDefinition job, String key, Consumer<String> complain) {
        String text = job.executorConfig().getOrDefault(key, "");
        int first = text.indexOf(ParameterUse.BEGIN);
        if (first < 0) {
            return;
        }
        if (key.equals("url")) {
            if (!ORIGIN.matcher(text.substring(0, first)).lookingAt()) {
                complain.accept("must not contain a parameter before the / or ? that ends the host");
            }
        } else if (key.equals("headers")) {
            checkHeaders(text, complain);
        } else if (isJsonWithNumbers(text)) {
            for (JobParameter each : job.get(JobFields.PARAMS)) {
                boolean literal = each.type() == Type.INTEGER || each.type() == Type.BOOLEAN;
                if (!literal && !isJsonWithNumbers(text.replace(ParameterUse.reference(each), "x"))) {
                    complain.accept("is JSON, so " + ParameterUse.reference(each) + " must stand between quotes");
                }
            }
        }
    }

    private static void checkHeaders(String text, Consumer<String> complain) {
        String mark = "\u00a7"; // valid in the value of a header, but not in its name
        HeaderLines.parse(
                        ParameterUse.REFERENCE.matcher(text).replaceAll(mark),
                        why -> complain.accept(why + "; a parameter can stand only in the value of a header"))
                .orElse(List.of())
                .stream()
                .filter(header ->
                        header.name().equalsIgnoreCase("Host") && header.value().contains(mark))
                .forEach(header -> complain.accept("must not contain a parameter in the header Host"));
    }

    /** Why the value cannot stand at the places of this reference; empty if it can. */
    static Optional<String> fault(JobDefinition job, String reference, String value) {
        List<String> keys = parameterKeys(job.executor());
        Map<String, String> config = job.executorConfig();
        if (keys.contains("headers")
                && config.getOrDefault("headers", "").contains(reference)
                && value.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
            return Optional.of("must be one line without control characters, since it stands in a header");
        }
        if (keys.contains("url")
                && (value.equals(".") || value.equals(".."))
                && config.getOrDefault("url", "").split("\\?", 2)[0].contains(reference)) {
            return Optional.of("must not be . or .., since it stands in the path of a URL");
        }
        return Optional.empty();
    }

    private String url(String text) {
        int query = text.indexOf('?');
        int end = query < 0 ? text.length() : query;
        return within(USER_INFO, text.substring(0, end), this::userInfo)
                + replaced(text.substring(end), SecretValues::encoded, SecretValues::encoded);
    }

    /** A secret that stands alone before the {@code @} may hold both parts, so its first colon stays. */
    private String userInfo(String text) {
        UnaryOperator<String> both = value ->
                Stream.of(value.split(":", 2)).map(RequestTemplate::encodedOnce).collect(Collectors.joining(":"));
        boolean apart = REFERENCE.matcher(text).replaceAll("").contains(":");
        return replaced(text, apart ? RequestTemplate::encodedOnce : both, SecretValues::encoded);
    }

    private String content(String text, boolean form) {
        if (isJson(text) || !params.isEmpty() && text.contains(ParameterUse.BEGIN) && isJsonWithNumbers(text)) {
            // A secret outside of quotes holds JSON itself.
            boolean quoted = isJson(ParameterUse.REFERENCE.matcher(text).replaceAll("1"));
            return replaced(text, quoted ? SecretUse::inJson : UNCHANGED, SecretUse::inJson);
        }
        return form
                ? within(
                        FORM_VALUE, text, value -> replaced(value, RequestTemplate::encodedOnce, SecretValues::encoded))
                : replaced(text, UNCHANGED, UNCHANGED);
    }

    /** Fills the matches of {@code parts} by {@code fill}. Between them, secrets are unchanged and parameters encoded. */
    private String within(Pattern parts, String text, UnaryOperator<String> fill) {
        StringBuilder filled = new StringBuilder();
        Matcher part = parts.matcher(text);
        int done = 0;
        while (part.find()) {
            filled.append(replaced(text.substring(done, part.start()), UNCHANGED, SecretValues::encoded))
                    .append(fill.apply(part.group()));
            done = part.end();
        }
        return filled + replaced(text.substring(done), UNCHANGED, SecretValues::encoded);
    }

    private String replaced(String text, UnaryOperator<String> secretForm, UnaryOperator<String> paramForm) {
        return REFERENCE.matcher(text).replaceAll(reference -> {
            boolean secret = reference.group(1).equals("secret");
            return Matcher.quoteReplacement(Optional.ofNullable((secret ? secrets : params).get(reference.group(2)))
                    .map(secret ? secretForm : paramForm)
                    .orElse(reference.group()));
        });
    }

    /** Leaves a value that is fully percent-encoded already, as secrets for these places used to be stored. */
    private static String encodedOnce(String value) {
        return UNRESERVED.matcher(ESCAPE.matcher(value).replaceAll("")).matches() ? value : SecretValues.encoded(value);
    }

    private static boolean isForm(Map<String, String> config) {
        return HeaderLines.parse(config.getOrDefault("headers", ""), fault -> {}) // the run reports it
                .orElse(List.of())
                .stream()
                .anyMatch(header -> header.name().equalsIgnoreCase("Content-Type")
                        && header.value().toLowerCase(Locale.ROOT).startsWith(FORM));
    }

    /** Whether it is JSON if references may stand outside of quotes, as in <code>{"limit": ${param:limit}}</code>. */
    private static boolean isJsonWithNumbers(String text) {
        return JSON_START.matcher(text).lookingAt()
                && isJson(REFERENCE.matcher(text).replaceAll("1"));
    }

    private static boolean isJson(String text) {
        try {
            Json.read(text.getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (MalformedInputException e) {
            return false;
        }
    }
}
