package io.dkron.web.page;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The page for an address below the context root. Immutable.
 *
 * @param job the job's name, decoded; empty if the page is not about an existing job
 * @param run the execution's id, decoded; empty except for {@link Page#RUN}
 */
public record Route(Page page, String job, String run) {
    /**
     * All pages. A page named {@code x} has the view {@code views/x.xhtml}, the script {@code assets/js/x.js}, perhaps
     * the style sheet {@code assets/css/x.css}, and the text {@code x.title}. A {@link NavigationEntry} gives it its address.
     */
    public enum Page {
        OVERVIEW("overview"),
        RUNS("runs"),
        JOBS("jobs"),
        JOB("job"),
        RUN("run"),
        EDITOR("editor"),
        ALERTS("alerts"),
        MEMBERS("members"),
        PIPELINES("pipelines"),
        QUEUE("queue"),
        CALENDARS("calendars"),
        REPORTS("reports"),
        APPS("apps"),
        ACCESS("access"),
        SECRETS("secrets"),
        AUDIT("audit"),
        LOGIN("login"),
        REFERENCE("reference"),
        NOT_FOUND("not-found");

        private final String text;

        Page(String text) {
            this.text = text;
        }

        /** The name of its view and of its custom element. */
        public String text() {
            return text;
        }
    }

    /** The page for unknown addresses. */
    public static final Route NOT_FOUND = new Route(Page.NOT_FOUND, "", "");

    /** The form for a new job. The page of a job named {@code new} has the same address with a {@code /} at the end. */
    private static final String NEW_JOB = "/jobs/new";

    public Route {
        Objects.requireNonNull(page, "page");
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(run, "run");
    }

    /** Parses a path below the context root, still encoded, with its leading {@code /}. */
    public static Route of(String rawPath) {
        if (rawPath.equals(NEW_JOB)) {
            return new Route(Page.EDITOR, "", "");
        }
        return segments(rawPath).map(Route::of).orElse(NOT_FOUND);
    }

    private static Route of(List<String> segments) {
        if (segments.isEmpty()) {
            return new Route(Page.OVERVIEW, "", "");
        }
        if (segments.equals(List.of("login"))) {
            return new Route(Page.LOGIN, "", "");
        }
        if (segments.size() == 1) {
            return NavigationEntry.at(segments.get(0))
                    .map(entry -> new Route(entry.page(), "", ""))
                    .orElse(NOT_FOUND);
        }
        if (!segments.get(0).equals("jobs")) {
            return NOT_FOUND;
        }
        return switch (segments.size()) {
            case 2 -> new Route(Page.JOB, segments.get(1), "");
            case 3 -> segments.get(2).equals("edit") ? new Route(Page.EDITOR, segments.get(1), "") : NOT_FOUND;
            case 4 ->
                segments.get(2).equals("runs") ? new Route(Page.RUN, segments.get(1), segments.get(3)) : NOT_FOUND;
            default -> NOT_FOUND;
        };
    }

    private static Optional<List<String>> segments(String rawPath) {
        String path = rawPath.startsWith("/") ? rawPath.substring(1) : rawPath;
        if (path.length() > 1 && path.endsWith("/")) {
            path = path.substring(0, path.length() - 1);
        }
        List<String> segments = new ArrayList<>();
        for (String raw : path.isEmpty() ? new String[0] : path.split("/", -1)) {
            Optional<String> segment = decode(raw);
            if (segment.isEmpty()) {
                return Optional.empty();
            }
            segments.add(segment.get());
        }
        return Optional.of(segments);
    }

    /** Decodes a segment; empty if it is empty, a dot segment, wrongly escaped, or has a path parameter. */
    private static Optional<String> decode(String raw) {
        try {
            String text = URLDecoder.decode(raw.replace("+", "%2B"), StandardCharsets.UTF_8);
            return text.isEmpty() || text.equals(".") || text.equals("..") || raw.contains(";")
                    ? Optional.empty()
                    : Optional.of(text);
        } catch (IllegalArgumentException wrongEscape) {
            return Optional.empty();
        }
    }

    /** The address of a job's page below the context root. */
    public static String jobPage(String job) {
        String path = "/jobs/" + encode(job);
        return path.equals(NEW_JOB) ? path + "/" : path;
    }

    /** Encodes a path segment. */
    public static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
