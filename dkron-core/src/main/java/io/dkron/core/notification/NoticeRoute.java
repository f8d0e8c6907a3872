package io.dkron.core.notification;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.text.WebAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends some messages to a further receiver: {@code owner=Billing & status=failed -> billing@example.com}. Immutable.
 *
 * @param conditions all must hold: {@code owner}, {@code status}, or a key of the job's metadata; keys in lower case
 * @param target a mail address, or the URL of a webhook, which may hold a secret
 * @param format named before the URL; empty for that of the settings
 */
public record NoticeRoute(Map<String, String> conditions, String target, Optional<ChatFormat> format) {
    private static final String KEY = "[\\p{L}\\p{N}_./:-]++";
    private static final String AND = "(?:\\s*+(?:&&?|,(?=\\s|(?i:owner|status)))\\s*+|\\s++(?i:and)\\s++)";

    /** An unquoted value such as {@code R&D} ends only where another condition begins. */
    private static final Pattern CONDITION =
            Pattern.compile("(?s)([^=]*+)==?\\s*+(?:\"([^\"]*+)\"|'([^']*+)'|[“„]([^“”]*+)[“”]|(.*?))" + "(?:" + AND
                    + "(?=[\"']?" + KEY + "[\"']?\\s*+!?=)|\\s*+$)");

    /** What is left in an unquoted value by {@code or}, a forgotten {@code &}, a stray one, or an unclosed quote. */
    private static final Pattern NOT_A_VALUE = Pattern.compile("(?s)[\"'“„~].*|.*(\\s" + KEY + "\\s*=|[|;]\\s*" + KEY
            + "\\s*=|\\|\\||&&).*|.*[&\"]" + "|.*(&|\\sand)\\s*(failed|success|alert)");

    /** @throws IllegalArgumentException with what is wrong, and without the target */
    public static NoticeRoute parse(String text) {
        String[] sides = text.split("->", 2);
        String receiver = sides[sides.length - 1].strip();
        String[] words = receiver.split("\\s+", 2);
        Optional<ChatFormat> format = words.length == 2 && WebAddress.isValid(unquoted(words[1]))
                ? ChatFormat.named(words[0])
                : Optional.empty();
        String target = unquoted(format.isPresent() ? words[1] : receiver);
        if (sides.length < 2 || !(target.matches("[^\\s@/]+@[^\\s@/]+") || WebAddress.isValid(target))) {
            throw new IllegalArgumentException("must end with -> and a mail address or a URL");
        }
        Map<String, String> conditions = conditions(sides[0].strip());
        if (!conditions.getOrDefault("status", "alert").matches("(?i)success|failed|alert")) {
            throw new IllegalArgumentException("takes for status only success, failed or alert");
        }
        return new NoticeRoute(Map.copyOf(conditions), target.replaceFirst("^mailto:", ""), format);
    }

    private static Map<String, String> conditions(String text) {
        Map<String, String> conditions = new TreeMap<>();
        Matcher condition = CONDITION.matcher(text);
        int at = 0;
        do {
            if (!condition.region(at, text.length()).lookingAt()
                    || conditions.put(key(condition), value(condition)) != null) {
                throw new IllegalArgumentException(
                        "must begin with key=value, or several different ones with & between them");
            }
            at = condition.end();
        } while (at < text.length());
        return conditions;
    }

    private static String key(Matcher condition) {
        String written = condition.group(1).strip();
        String key = unquoted(written).toLowerCase(Locale.ROOT).replaceFirst("^metadata\\.", "");
        if (key.isEmpty()
                || written.equals(unquoted(written)) && written.matches("(?is).*[!~<>&|(\"'].*|(not|if|and|or)\\s.*")) {
            throw new IllegalArgumentException("can only compare as key=value; there is no !=, not, or bracket");
        }
        return key;
    }

    private static String value(Matcher condition) {
        for (int quoted = 2; quoted <= 4; quoted++) {
            if (condition.group(quoted) != null) {
                return condition.group(quoted);
            }
        }
        if (NOT_A_VALUE.matcher(condition.group(5)).matches()) {
            throw new IllegalArgumentException("has an unclear value: join conditions with &, write a route for each"
                    + " alternative, and put a value with special characters in quotes");
        }
        return condition.group(5);
    }

    private static String unquoted(String text) {
        return text.matches("(?s)\".*\"|'.*'|<.*>") ? text.substring(1, text.length() - 1) : text;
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

    /** Whether all conditions hold, in any case of keys and values. */
    public boolean takes(JobDefinition job, String status) {
        return conditions.entrySet().stream().allMatch(condition -> switch (condition.getKey()) {
            case "owner" -> condition.getValue().equalsIgnoreCase(job.owner().strip());
            case "status" -> condition.getValue().equalsIgnoreCase(status);
            default -> hasMetadata(job, condition.getKey(), condition.getValue());
        });
    }

    private static boolean hasMetadata(JobDefinition job, String key, String value) {
        boolean hasKey = false;
        for (Map.Entry<String, String> entry : job.metadata().entrySet()) {
            if (entry.getKey().equalsIgnoreCase(key)) {
                if (entry.getValue().equalsIgnoreCase(value)) {
                    return true;
                }
                hasKey = true;
            }
        }
        return !hasKey && value.isEmpty();
    }

    @Override
    public String toString() {
        return conditions + " -> " + recipient();
    }
}
