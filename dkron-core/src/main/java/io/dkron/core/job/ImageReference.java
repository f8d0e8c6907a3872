package io.dkron.core.job;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an image, {@code [registry/]path[:tag][@digest]}. The grammar is that of the distribution project's
 * {@code reference} package. It also keeps out Podman's transports, such as {@code oci-archive:/path}, which read the
 * host's files.
 *
 * @param repository the name without tag and digest
 * @param version the digest if there is one, else the tag; {@code latest} by default
 */
public record ImageReference(String repository, String version) {
    private static final int MAX_LENGTH = 512;
    private static final String HOST = "(?:[A-Za-z0-9][A-Za-z0-9.-]*+|\\[[0-9A-Fa-f:]++])(?::[0-9]{1,5})?";
    private static final String PART = "[a-z0-9][a-z0-9._-]*+";
    private static final Pattern REFERENCE = Pattern.compile("(?<repository>(?:" + HOST + "/)?" + PART + "(?:/" + PART
            + ")*+)(?::(?<tag>\\w[\\w.-]{0,127}))?(?:@(?<digest>[a-z0-9]++:[0-9a-f]{32,}+))?");

    /** Empty if the text is not the name of an image. */
    public static Optional<ImageReference> parse(String text) {
        Matcher match = REFERENCE.matcher(text);
        if (text.length() > MAX_LENGTH || !match.matches()) {
            return Optional.empty();
        }
        String version = Optional.ofNullable(match.group("digest"))
                .or(() -> Optional.ofNullable(match.group("tag")))
                .orElse("latest");
        return Optional.of(new ImageReference(match.group("repository"), version));
    }

    /** Host and port of its registry. As in Docker, the first part is one only if it cannot be a user's name. */
    public String registry() {
        String first = repository.substring(0, Math.max(0, repository.indexOf('/')));
        return first.equals("localhost") || first.matches(".*[.:A-Z].*") ? first : "docker.io";
    }

    @Override
    public String toString() {
        return repository + (version.contains(":") ? "@" : ":") + version;
    }
}
