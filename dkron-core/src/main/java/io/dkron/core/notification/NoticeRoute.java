package io.dkron.core.notification;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.JobDefinition;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Sends some messages to a further receiver: {@code owner=Billing & status=failed -> billing@example.com}. Immutable.
 *
 * @param conditions all must hold: {@code owner}, {@code status}, or a key of the job's metadata
 * @param target a mail address, or the URL of a webhook, which may hold a secret
 */
public record NoticeRoute(Map<String, String> conditions, String target) {
    /** @throws IllegalArgumentException with what is wrong, and without the target */
    public static NoticeRoute parse(String text) {
        String[] sides = text.split("->", 2);
        String target = sides[sides.length - 1].strip();
        if (sides.length < 2 || !(target.matches("[^\\s@/]+@[^\\s@/]+") || isUrl(target))) {
            throw new IllegalArgumentException("must end with -> and a mail address or a URL");
        }
        Map<String, String> conditions = new HashMap<>();
        for (String condition : sides[0].split("&(?=\\s*[\\w.-]+\\s*=)", -1)) {
            String[] pair = condition.split("=", 2);
            if (pair.length < 2
                    || conditions.put(pair[0].strip().replaceFirst("^metadata\\.", ""), pair[1].strip()) != null) {
                throw new IllegalArgumentException(
                        "must begin with key=value, or several different ones with & between them");
            }
        }
        if (!conditions.getOrDefault("status", "alert").matches("success|failed|alert")) {
            throw new IllegalArgumentException("takes for status only success, failed or alert");
        }
        return new NoticeRoute(Map.copyOf(conditions), target);
    }

    private static boolean isUrl(String text) {
        try {
            return text.matches("https?://.*") && new URI(text).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    public boolean isMail() {
        return !target.contains("/");
    }

    /** The mail address, or a name for the webhook that can be stored. */
    public String recipient() {
        return isMail()
                ? target
                : UUID.nameUUIDFromBytes(target.getBytes(UTF_8)).toString();
    }

    public boolean takes(JobDefinition job, String status) {
        return conditions.entrySet().stream()
                .allMatch(condition -> condition
                        .getValue()
                        .equalsIgnoreCase(
                                switch (condition.getKey()) {
                                    case "owner" -> job.owner().strip();
                                    case "status" -> status;
                                    default -> job.metadata().getOrDefault(condition.getKey(), "");
                                }));
    }

    @Override
    public String toString() {
        return conditions + " -> " + recipient();
    }
}
