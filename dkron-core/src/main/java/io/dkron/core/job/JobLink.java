package io.dkron.core.job;

import java.util.Objects;

/**
 * A link from a job to a web page, such as its runbook.
 *
 * @param title one line of plain text
 * @param url http or https if it came from a client. Whoever makes it clickable still has to escape it
 */
public record JobLink(String title, String url) {
    public JobLink {
        Objects.requireNonNull(title, "title");
        Objects.requireNonNull(url, "url");
    }
}
