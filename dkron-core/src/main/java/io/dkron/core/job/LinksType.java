package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.WebAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The type of the job field {@code links}. */
final class LinksType extends FieldType<List<JobLink>> {
    private static final int MAX_LINKS = 10;
    private static final int MAX_TITLE = 100;
    private static final int MAX_URL = 2_000;
    private static final ValueSchema LINK = ValueSchema.object(
            new Key("title", ValueSchema.TEXT.limit("maxLength", MAX_TITLE), "Title", "One line of text. Required."),
            new Key(
                    "url",
                    ValueSchema.TEXT.format("url").limit("maxLength", MAX_URL),
                    "URL",
                    "An http or https URL without a user name or password. Required."));
    private static final List<String> KEYS = LINK.keyNames();

    LinksType() {
        super(ValueSchema.arrayOf(LINK).limit("maxItems", MAX_LINKS), List.of());
    }

    @Override
    List<JobLink> read(Input in, String name, List<JobLink> fallback) {
        List<JobLink> links = new ArrayList<>();
        for (Object element : in.fields().list(name)) {
            String path = name + "[" + links.size() + "]";
            if (!(element instanceof Map)) {
                in.fields().wrong(path, "must be an object with title and url, not " + Json.kind(element));
                return fallback;
            }
            JsonFields link = new JsonFields(Json.object(element), KEYS, in.prefix() + path + ".", in.invalid());
            link.unknown().forEach(key -> in.invalid().add(key, "is unknown; a link has title and url"));
            links.add(new JobLink(
                    link.text("title", "").strip(), link.text("url", "").strip()));
            if (links.size() > MAX_LINKS) {
                break; // enough for check to refuse it, and bounds the number of problems
            }
        }
        return links;
    }

    @Override
    void check(String name, List<JobLink> links, Problems problems) {
        problems.unless(links.size() <= MAX_LINKS, name, "must have at most " + MAX_LINKS + " links");
        for (int i = 0; i < links.size(); i++) {
            checkTitle(name + "[" + i + "].title", links.get(i).title(), problems);
            checkUrl(name + "[" + i + "].url", links.get(i).url(), problems);
        }
    }

    private static void checkTitle(String path, String title, Problems problems) {
        problems.unless(!title.isEmpty(), path, "must not be empty")
                .unless(title.chars().noneMatch(Character::isISOControl), path, "must be one line of text");
        ScalarTypes.checkLength(path, title, MAX_TITLE, problems);
    }

    private static void checkUrl(String path, String url, Problems problems) {
        ScalarTypes.checkLength(path, url, MAX_URL, problems);
        if (!WebAddress.isValid(url)) {
            problems.add(path, "must be an http or https URL; write spaces and the characters \"<>\\^`{|} as %XX");
        } else if (URI.create(url).getRawAuthority().contains("@")) {
            // Every reader of the job would see them, and https://trusted@other hides the real host.
            problems.add(path, "must not contain a user name or password");
        }
    }

    @Override
    void write(JsonOut json, List<JobLink> links, Profile profile) {
        if (links.isEmpty()) {
            json.nothing();
            return;
        }
        json.startArray();
        for (JobLink link : links) {
            json.startObject()
                    .text("title", link.title())
                    .text("url", link.url())
                    .endObject();
        }
        json.endArray();
    }

    @Override
    long footprint(List<JobLink> links) {
        return links.stream()
                .mapToLong(link -> Footprint.ENTRY + Footprint.text(link.title()) + Footprint.text(link.url()))
                .sum();
    }

    @Override
    List<JobLink> intern(List<JobLink> links) {
        return List.copyOf(links);
    }
}
