package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptionAndLinksTest {
    private static final String URL = "https://wiki.example/backup";

    @Test
    void emptyOnesAreOmitted() {
        JobDefinition job = parse(Map.of("description", "", "links", List.of()));
        for (Profile profile : Profile.values()) {
            byte[] json = JobJson.write(new Job(job, JobState.created("u", Instant.EPOCH)), List.of(), profile);
            assertThat(Json.readObject(json)).doesNotContainKeys("description", "links");
        }
    }

    @Test
    void theLengthOfADescriptionIsCountedInCharacters() {
        String longest = "\uD83D\uDE00".repeat(4_000);
        assertThat(parse(Map.of("description", longest)).get(JobFields.DESCRIPTION))
                .isEqualTo(longest);
        assertThat(problems(Map.of("description", longest + "x")))
                .containsExactly("description: must have at most 4000 characters, not 4001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://wiki_1:8080", "HTTPS://[::1]/a%20b?q=a@b#top", "https://wiki.example/Größe"})
    void webAddressesAreKeptAsWritten(String url) {
        assertThat(parse(links(link(" Runbook ", url + "\n"))).get(JobFields.LINKS))
                .containsExactly(new JobLink("Runbook", url));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "javascript:alert(1)",
                "javascript://wiki.example/%0aalert(1)",
                "data:text/html,x",
                "file:///etc/hosts",
                "//wiki.example",
                "/runbook",
                "https:wiki.example",
                "https://",
                "https://wiki.example/a b",
                "https://wiki.example/a\nb",
                "https://wiki.example/\"><b>",
                "https://wiki.example\\@other.example"
            })
    void otherAddressesAreRefused(String url) {
        assertThat(problems(links(link("Runbook", url))))
                .singleElement()
                .asString()
                .startsWith("links[0].url: must be an http or https URL");
    }

    @Test
    void eachProblemNamesItsLink() {
        assertThat(problems(links(
                        link("Good", URL),
                        link(" ", "https://anna:secret@wiki.example"),
                        link("Two\nlines", URL + "/" + "x".repeat(2_000)),
                        Map.of("title", "x".repeat(101), "url", URL, "icon", "book"))))
                .containsExactlyInAnyOrder(
                        "links[1].title: must not be empty",
                        "links[1].url: must not contain a user name or password",
                        "links[2].title: must be one line of text",
                        "links[2].url: must have at most 2000 characters, not 2028",
                        "links[3].title: must have at most 100 characters, not 101",
                        "links[3].icon: is unknown; a link has title and url");
        assertThat(problems(links(URL)))
                .containsExactly("links[0]: must be an object with title and url, not a string");
    }

    @Test
    void aJobHasAtMostTenLinks() {
        assertThat(parse(Map.of("links", Collections.nCopies(10, link("a", URL))))
                        .get(JobFields.LINKS))
                .hasSize(10);
        assertThat(problems(Map.of("links", Collections.nCopies(11, link("a", URL)))))
                .containsExactly("links: must have at most 10 links");
        assertThat(problems(Map.of("links", Collections.nCopies(5_000, Map.of()))))
                .hasSizeLessThan(30);
    }

    private static Map<String, Object> link(String title, String url) {
        return Map.of("title", title, "url", url);
    }

    private static Map<String, Object> links(Object... links) {
        return Map.of("links", List.of(links));
    }

    private static JobDefinition parse(Map<String, Object> fields) {
        Map<String, Object> job = new HashMap<>(fields);
        job.putAll(Map.of("name", "a", "schedule", "@daily"));
        return JobJson.parse(Json.write(job), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }

    private static List<String> problems(Map<String, Object> fields) {
        return assertThrows(InvalidInputException.class, () -> parse(fields)).problems().stream()
                .map(problem -> problem.field() + ": " + problem.message())
                .toList();
    }
}
