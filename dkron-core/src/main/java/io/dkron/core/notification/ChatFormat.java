package io.dkron.core.notification;

import io.dkron.core.job.JobLink;
import io.dkron.core.json.Json;
import io.dkron.core.notification.NoticeSummary.Fact;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Ready-made bodies for the incoming webhooks of chat services. Each stays within the service's limits, and puts users'
 * texts where they are not read as markup or mentions. Pure.
 */
public enum ChatFormat {
    /** Block Kit. Rich text has no markup; only the top-level text for notifications does. */
    SLACK(12_000) {
        @Override
        Map<String, Object> body(NoticeSummary summary) {
            List<Object> content = new ArrayList<>();
            List<Object> facts = new ArrayList<>();
            for (Fact fact : summary.facts()) {
                facts.add(Map.of("type", "text", "text", fact.label() + ": ", "style", Map.of("bold", true)));
                facts.add(slackText(fact.value() + "\n"));
            }
            if (!summary.description().isBlank()) {
                facts.add(slackText(summary.description() + "\n"));
            }
            for (JobLink link : summary.allLinks()) {
                facts.add(Map.of("type", "link", "text", link.title(), "url", link.url()));
                facts.add(slackText("\n"));
            }
            content.add(Map.of("type", "rich_text_section", "elements", facts));
            if (!summary.output().isEmpty()) {
                String output = String.join("\n", summary.output());
                content.add(Map.of("type", "rich_text_preformatted", "elements", List.of(slackText(output))));
            }
            return Map.of(
                    "text",
                    summary.title().replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"),
                    "unfurl_links",
                    false,
                    "blocks",
                    List.of(
                            Map.of(
                                    "type",
                                    "header",
                                    "text",
                                    Map.of("type", "plain_text", "text", summary.title(), "emoji", false)),
                            Map.of("type", "rich_text", "elements", content)));
        }
    },

    /** An Adaptive Card, as the workflows of Teams take it. Text runs have no Markdown, unlike text blocks and facts. */
    TEAMS(27_000) {
        @Override
        Map<String, Object> body(NoticeSummary summary) {
            String colour = switch (summary.state()) {
                case SUCCESS -> "Good";
                case FAILED, LOST -> "Attention";
                case WAITING, RUNNING, CANCELLED -> "Default";
            };
            List<Object> rows = new ArrayList<>();
            rows.add(teamsRow(
                    "None", textRun(summary.title(), Map.of("weight", "Bolder", "size", "Medium", "color", colour))));
            for (Fact fact : summary.facts()) {
                rows.add(teamsRow(
                        "Small",
                        textRun(fact.label() + ": ", Map.of("weight", "Bolder")),
                        textRun(fact.value(), Map.of())));
            }
            if (!summary.description().isBlank()) {
                rows.add(teamsRow("Default", textRun(summary.description(), Map.of())));
            }
            for (int i = 0; i < summary.output().size(); i++) { // clients differ in what a line feed does
                String line = summary.output().get(i);
                rows.add(teamsRow(
                        i == 0 ? "Default" : "None",
                        textRun(line.isEmpty() ? " " : line, Map.of("fontType", "Monospace"))));
            }
            List<Map<String, String>> actions = summary.allLinks().stream()
                    .map(link -> Map.of("type", "Action.OpenUrl", "title", link.title(), "url", link.url()))
                    .toList();
            Map<String, Object> card = Map.of(
                    "type",
                    "AdaptiveCard",
                    "version",
                    "1.4",
                    "msteams",
                    Map.of("width", "Full"),
                    "body",
                    rows,
                    "actions",
                    actions);
            return Map.of(
                    "type",
                    "message",
                    "attachments",
                    List.of(Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card)));
        }
    },

    /** An embed. Its texts may have 6,000 characters together, and a field's value 1,024. */
    DISCORD(6_000) {
        @Override
        Map<String, Object> body(NoticeSummary summary) {
            List<Object> fields = new ArrayList<>();
            summary.facts()
                    .forEach(fact ->
                            fields.add(Map.of("name", fact.label(), "value", escaped(fact.value()), "inline", true)));
            // Discord refuses the whole message if the title's link has a host without a dot. In a field it is only
            // text.
            Optional<JobLink> titleLink = summary.page()
                    .filter(page -> DOTTED_HOST
                            .matcher(URI.create(page.url()).getRawAuthority())
                            .matches());
            List<JobLink> links = titleLink.isPresent() ? summary.links() : summary.allLinks();
            links.stream()
                    .filter(link -> link.url().length() <= MAX_DISCORD_URL)
                    .forEach(
                            link -> fields.add(Map.of("name", escaped(link.title()), "value", "<" + link.url() + ">")));
            String output =
                    String.join("\n", summary.output()).replace("```", "'''"); // nothing can be escaped in a code block
            Map<String, Object> embed = new HashMap<>();
            embed.put("title", escaped(summary.title()));
            embed.put(
                    "description",
                    escaped(summary.description()) + (output.isEmpty() ? "" : "\n```\n" + output + "\n```"));
            embed.put("fields", fields);
            embed.put(
                    "color",
                    switch (summary.state()) {
                        case SUCCESS -> 0x2da44eL;
                        case FAILED, LOST -> 0xcf222eL;
                        case WAITING, RUNNING, CANCELLED -> 0x8c959fL;
                    });
            titleLink.ifPresent(page -> embed.put("url", page.url()));
            return Map.of("embeds", List.of(embed), "allowed_mentions", Map.of("parse", List.of()));
        }

        @Override
        int size(Object value) {
            if (value instanceof Map<?, ?> object) {
                return size(List.copyOf(object.values()));
            }
            if (value instanceof List<?> list) {
                return list.stream().mapToInt(this::size).sum();
            }
            return value instanceof String text ? text.length() : 0;
        }
    };

    private static final int MAX_TITLE = 125; // Slack takes 150; Discord 256, where escapes can double it
    private static final int MAX_VALUE = 150;
    private static final int MAX_DESCRIPTION = 500;
    private static final int MAX_LINES = 10;
    private static final int MAX_OUTPUT = 1_500;
    private static final int MAX_LINKS = 5; // with the page, the six buttons that Teams shows
    private static final int MAX_URL = 2_000;
    private static final int MAX_DISCORD_URL = 1_000;
    private static final Pattern DOTTED_HOST = Pattern.compile("(.*@)?[\\w-]+\\.[\\w.-]+(:\\d+)?");
    private static final Pattern MARKDOWN = Pattern.compile("[\\\\*_~`|<>#\\[\\]]");

    private final int maxSize;

    ChatFormat(int maxSize) {
        this.maxSize = maxSize;
    }

    /** The form in settings. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<ChatFormat> named(String text) {
        return Arrays.stream(values())
                .filter(format -> format.text().equalsIgnoreCase(text))
                .findFirst();
    }

    /** The JSON to post. Texts are cut; links that do not fit are left out, the last first. */
    public byte[] render(NoticeSummary summary) {
        // An alert has no output, and its title may end with the command that helps.
        boolean titleIsCut = !TextExcerpts.start(summary.title(), MAX_TITLE).equals(summary.title());
        String output =
                summary.output().isEmpty() && titleIsCut ? summary.title() : String.join("\n", summary.output());
        return render(summary, TextExcerpts.lastLines(output, MAX_LINES, MAX_OUTPUT));
    }

    private byte[] render(NoticeSummary summary, List<String> output) {
        List<JobLink> links = new ArrayList<>(summary.allLinks().stream()
                .map(link -> new JobLink(
                        TextExcerpts.start(link.title(), MAX_TITLE),
                        URI.create(link.url()).toASCIIString()))
                .toList());
        boolean hasPage = summary.page().isPresent() && links.get(0).url().length() <= MAX_URL;
        links.removeIf(link -> link.url().length() > MAX_URL);
        for (int count = Math.min(links.size(), MAX_LINKS + (hasPage ? 1 : 0)); ; count--) {
            Map<String, Object> body = body(shortened(summary, output, links.subList(0, count), hasPage && count > 0));
            if (count == 0 || size(body) <= maxSize) {
                return Json.write(body);
            }
        }
    }

    /** The JSON to post for a {@link BacklogSummary}, of which nothing may be cut. */
    public byte[] renderBacklog(NoticeSummary summary) {
        return render(summary, summary.output());
    }

    private static NoticeSummary shortened(
            NoticeSummary summary, List<String> output, List<JobLink> links, boolean firstIsPage) {
        return new NoticeSummary(
                TextExcerpts.start(summary.title(), MAX_TITLE),
                summary.state(),
                summary.facts().stream()
                        .map(fact -> new Fact(fact.label(), TextExcerpts.start(fact.value(), MAX_VALUE)))
                        .toList(),
                output,
                TextExcerpts.start(summary.description(), MAX_DESCRIPTION),
                firstIsPage ? Optional.of(links.get(0)) : Optional.empty(),
                links.subList(firstIsPage ? 1 : 0, links.size()));
    }

    abstract Map<String, Object> body(NoticeSummary summary);

    /** The size of a body as the service counts it; by default in bytes. */
    int size(Object body) {
        return Json.write(body).length;
    }

    private static Map<String, Object> slackText(String text) {
        return Map.of("type", "text", "text", text);
    }

    private static Map<String, Object> teamsRow(String spacing, Object... runs) {
        return Map.of("type", "RichTextBlock", "spacing", spacing, "inlines", List.of(runs));
    }

    private static Map<String, Object> textRun(String text, Map<String, String> style) {
        Map<String, Object> run = new HashMap<>(style);
        run.put("type", "TextRun");
        run.put("text", text);
        return run;
    }

    private static String escaped(String text) {
        return MARKDOWN.matcher(text).replaceAll("\\\\$0");
    }
}
