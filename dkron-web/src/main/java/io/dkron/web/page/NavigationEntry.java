package io.dkron.web.page;

import io.dkron.web.page.Route.Page;
import java.util.List;
import java.util.Optional;

/**
 * An entry of the navigation. Its label is the title of its page.
 *
 * @param path the page's address below the context root, without slashes
 * @param icon an SVG path of strokes on a grid of 16
 */
public record NavigationEntry(Group group, Page page, String path, String icon) {
    /** The groups of entries, from top to bottom. */
    public enum Group {
        /** Always in view, also on a phone, which has room for four. */
        MAIN,
        RESOURCES,
        ADMINISTRATION,
        /** Hidden from callers without the role admin. Last, so that nothing moves when a script reveals it. */
        ADMINS_ONLY
    }

    private static final List<NavigationEntry> ALL = List.of(
            new NavigationEntry(
                    Group.MAIN,
                    Page.OVERVIEW,
                    "",
                    "M2.5 2.5h4.5v6h-4.5zM9 2.5h4.5v3.5h-4.5zM9 8h4.5v5.5h-4.5zM2.5 10.5h4.5v3h-4.5z"),
            new NavigationEntry(Group.MAIN, Page.RUNS, "runs", "M2.5 4h6M5.5 8h8M4 12h5"),
            new NavigationEntry(Group.MAIN, Page.JOBS, "jobs", "M5.5 4h8M5.5 8h8M5.5 12h8M2.5 4h.5M2.5 8h.5M2.5 12h.5"),
            new NavigationEntry(
                    Group.MAIN, Page.ALERTS, "alerts", "M4 7a4 4 0 0 1 8 0v2.5l1.5 2h-11l1.5-2zM6.8 13.8h2.4"),
            new NavigationEntry(
                    Group.RESOURCES,
                    Page.PIPELINES,
                    "pipelines",
                    "M1.5 6h4v4h-4zM10.5 2h4v4h-4zM10.5 10h4v4h-4zM5.5 8H8M10.5 4H8v8h2.5"),
            new NavigationEntry(
                    Group.RESOURCES,
                    Page.QUEUE,
                    "queue",
                    "M4 2.5h8M4 13.5h8M5 2.5v2L8 8l-3 3.5v2M11 2.5v2L8 8l3 3.5v2"),
            new NavigationEntry(Group.RESOURCES, Page.REPORTS, "reports", "M2.5 13.5h11M4.5 11V8M8 11V3M11.5 11V6"),
            new NavigationEntry(
                    Group.RESOURCES,
                    Page.CALENDARS,
                    "calendars",
                    "M2.5 3.5h11v10h-11zM2.5 6.5h11M5.5 2v2.5M10.5 2v2.5"),
            new NavigationEntry(Group.RESOURCES, Page.APPS, "apps", "M8 2l6 3v6l-6 3-6-3V5zM2 5l6 3 6-3M8 8v6"),
            new NavigationEntry(Group.RESOURCES, Page.REFERENCE, "api", "M5.5 3.5 2 8l3.5 4.5M10.5 3.5 14 8l-3.5 4.5"),
            new NavigationEntry(
                    Group.ADMINISTRATION,
                    Page.MEMBERS,
                    "cluster",
                    "M2.5 2.5h11v4h-11zM2.5 9.5h11v4h-11zM5 4.5h.5M5 11.5h.5"),
            new NavigationEntry(
                    Group.ADMINS_ONLY, Page.ACCESS, "access", "M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2"),
            new NavigationEntry(
                    Group.ADMINS_ONLY,
                    Page.SECRETS,
                    "secrets",
                    "M5.2 8a2.8 2.8 0 1 0 0 5.6 2.8 2.8 0 1 0 0-5.6M7.2 8.8 13 3M11 5l2 2"),
            new NavigationEntry(Group.ADMINS_ONLY, Page.AUDIT, "audit", "M3.5 2.5h9v11h-9zM6 5.5h4M6 8h4M6 10.5h2"));

    static List<NavigationEntry> in(Group group) {
        return ALL.stream().filter(entry -> entry.group == group).toList();
    }

    static Optional<NavigationEntry> at(String path) {
        return ALL.stream().filter(entry -> entry.path.equals(path)).findFirst();
    }

    /** Whether this entry is marked as the current one while that page is shown. */
    public boolean covers(Page shown) {
        return shown == page
                || (page == Page.JOBS
                        && List.of(Page.JOB, Page.RUN, Page.EDITOR).contains(shown));
    }
}
