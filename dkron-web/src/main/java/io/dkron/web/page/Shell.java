package io.dkron.web.page;

import io.dkron.core.config.PathPrefix;
import io.dkron.server.access.AccessService;
import io.dkron.server.live.LiveHub;
import io.dkron.server.service.model.NotLoadedException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Data for the views of a request: the page, its texts and its files. */
@Named
@RequestScoped
public class Shell {
    /** The request attribute with the {@link Route}. */
    public static final String ROUTE = Route.class.getName();

    /** The request attribute with the {@link PathPrefix}. */
    public static final String PREFIX = PathPrefix.class.getName();

    /** The dashboard's context root. */
    public static final String ROOT = "/ui";

    private static final int LONGEST_TITLE = 200;

    @Inject
    private HttpServletRequest request;

    @Inject
    private Words allWords;

    @Inject
    private Assets allAssets;

    @Inject
    private Instance<LiveHub> events;

    @Inject
    private Instance<AccessService> access;

    private Map<String, String> texts = Map.of();

    private Route route() {
        return request.getAttribute(ROUTE) instanceof Route route ? route : Route.NOT_FOUND;
    }

    /** The path below which the browser sees this server; empty for the root of the host. */
    public String getPrefix() {
        return request.getAttribute(PREFIX) instanceof PathPrefix prefix ? prefix.path() : "";
    }

    /** The address of the dashboard, without a trailing slash. */
    public String getRoot() {
        return getPrefix() + ROOT;
    }

    /** The name of the page. */
    public String getPage() {
        return route().page().text();
    }

    /** The language of the page, as a BCP 47 tag. */
    public String getLanguage() {
        return allWords.choose(Collections.list(request.getLocales()));
    }

    /** The texts by key. */
    public Map<String, String> getWords() {
        if (texts.isEmpty()) {
            texts = allWords.in(getLanguage());
        }
        return texts;
    }

    /** The address of the directory with the files. */
    public String getAssets() {
        return getRoot() + "/assets/" + allAssets.hash();
    }

    /** The entries of a group of the navigation. */
    public List<NavigationEntry> navigation(String group) {
        return NavigationEntry.in(NavigationEntry.Group.valueOf(group));
    }

    /** The text of an entry of the navigation. */
    public String label(NavigationEntry entry) {
        return getWords().get(entry.page().text() + ".title");
    }

    /** Whether the page belongs to this entry of the navigation. */
    public boolean isCurrent(NavigationEntry entry) {
        return entry.covers(route().page());
    }

    /** The page's style sheets, relative to {@link #getAssets()}. */
    public List<String> getStyles() {
        return allAssets.styles(route().page());
    }

    /** The scripts to preload, relative to {@link #getAssets()}. */
    public List<String> getModules() {
        return allAssets.modules(getLanguage(), route().page());
    }

    /**
     * The first request of the page's script, to preload its answer; empty if it depends on the rest of the address.
     */
    public String getFirstData() {
        return switch (route().page()) {
            case OVERVIEW -> "/v1/overview?broken=20&explain";
            case MEMBERS -> "/v1/overview";
            case REFERENCE -> "/v1/openapi.json";
            case JOBS ->
                request.getQueryString() == null ? "/v1/jobs?_start=0&_end=50&_sort=name&_order=ASC&explain" : "";
            case JOB -> "/v1/jobs/" + Route.encode(route().job());
            case EDITOR -> route().job().isEmpty() ? "/v1/executors" : "/v1/jobs/" + Route.encode(route().job());
            default -> "";
        };
    }

    /** The id of the newest event, after which the page's event stream begins; empty until the server is up. */
    public String getNewestEvent() {
        try {
            return events.get().newest().toString();
        } catch (NotLoadedException notUpYet) {
            return ""; // then the page reads its data again once its event stream is connected
        }
    }

    /** Whether the server requires a login; also while it starts, since that asks for nothing that is not needed. */
    public boolean isLogin() {
        try {
            return access.get().authentication().required();
        } catch (NotLoadedException notUpYet) {
            return true;
        }
    }

    /** What the company's login is called; empty if there is none. */
    public String getCompany() {
        try {
            return access.get()
                    .authentication()
                    .company()
                    .map(company -> company.name())
                    .orElse("");
        } catch (NotLoadedException notUpYet) {
            return "";
        }
    }

    /** The browser's title. */
    public String getTitle() {
        Map<String, String> words = getWords();
        String title = switch (route().page()) {
            case JOB, RUN -> shown(route().job());
            case EDITOR ->
                route().job().isEmpty()
                        ? words.get("editor.new")
                        : words.get("editor.edit") + " " + shown(route().job());
            case NOT_FOUND -> words.get("notFound.title");
            default -> words.get(getPage() + ".title");
        };
        return title + " · Dkron";
    }

    /** The job's name for display. */
    public String getJobShown() {
        return shown(route().job());
    }

    /** The address of the job's page. */
    public String getJobAddress() {
        return getRoot() + Route.jobPage(route().job());
    }

    /** The execution's id for display. */
    public String getRunShown() {
        return shown(route().run());
    }

    /**
     * Prepares text from an address for display: cuts it, and replaces characters that hide or reorder text by their
     * code.
     */
    static String shown(String text) {
        StringBuilder shown = new StringBuilder();
        text.codePoints().limit(LONGEST_TITLE).forEach(c -> {
            int type = Character.getType(c);
            if (type == Character.CONTROL
                    || type == Character.FORMAT
                    || type == Character.SURROGATE
                    || type == Character.LINE_SEPARATOR
                    || type == Character.PARAGRAPH_SEPARATOR) {
                shown.append(String.format("[U+%04X]", c));
            } else {
                shown.appendCodePoint(c);
            }
        });
        return text.codePointCount(0, text.length()) > LONGEST_TITLE ? shown + "…" : shown.toString();
    }
}
