package io.dkron.core.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Cleans values from the environment and from files of variables: removes quotes, which only a shell would remove, and
 * carriage returns of Windows. Stateless.
 */
final class Typed {
    /** Kubernetes sets {@code X_PORT} to such a value in every container if there is a service named x. */
    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    private Typed() {}

    /** The value of that setting, or the items of a list; empty if the text counts as unset. */
    static Optional<List<String>> texts(Setting setting, String text) {
        String plain = setting.type() == SettingType.STRING && setting != Setting.NODE_NAME
                ? text.replaceFirst("[\r\n]+$", "") // spaces may belong to the value
                : text.strip();
        if (plain.isEmpty() || setting.type() == SettingType.INT && isServiceLink(plain)) {
            return Optional.empty();
        }
        return Optional.of(
                switch (setting.type()) {
                    case LIST -> ListText.split(setting.is(Setting.Trait.SECRET) ? plain : unquoted(plain));
                    case TAGS -> tags(plain);
                    default -> List.of(unquoted(plain));
                });
    }

    static boolean isServiceLink(String text) {
        return SERVICE_LINK.matcher(text).matches();
    }

    /** Quotes around all tags are removed; those around a single tag protect the spaces in its value. */
    private static List<String> tags(String text) {
        List<String> parted = ListText.splitAtBlanks(unquoted(text));
        return parted.stream().allMatch(tag -> tag.contains("=")) ? parted : ListText.splitAtBlanks(text);
    }

    private static String unquoted(String text) {
        char quote = text.charAt(0);
        boolean around =
                (quote == '"' || quote == '\'') && text.length() > 1 && text.indexOf(quote, 1) == text.length() - 1;
        return around ? text.substring(1, text.length() - 1) : text;
    }
}
