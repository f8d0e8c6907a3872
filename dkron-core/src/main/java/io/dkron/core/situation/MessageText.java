package io.dkron.core.situation;

import io.dkron.core.text.ShellWord;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Parts of messages. Pure. */
final class MessageText {
    private static final DateTimeFormatter MINUTES = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm z", Locale.US);
    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss z", Locale.US);

    private static final int MAX_LISTED = 3;

    private MessageText() {}

    static String time(Instant at, ZoneId zone) {
        ZonedDateTime local = at.atZone(zone.equals(ZoneOffset.UTC) ? ZoneId.of("UTC") : zone); // else it reads "Z"
        return (local.getSecond() == 0 ? MINUTES : SECONDS).format(local);
    }

    /** Such as " for 12 minutes". Empty in the first minute, since seconds would be outdated when they are read. */
    static String lasting(Instant since, Instant now) {
        Duration length = Duration.between(since, now);
        if (length.toDays() >= 2) {
            return " for " + count(length.toDays(), "day");
        } else if (length.toHours() >= 2) {
            return " for " + count(length.toHours(), "hour");
        }
        return length.toMinutes() < 1 ? "" : " for " + count(length.toMinutes(), "minute");
    }

    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Such as "a, b and c". */
    static String list(List<String> items) {
        int last = items.size() - 1;
        if (last > MAX_LISTED) {
            return String.join(", ", items.subList(0, MAX_LISTED)) + " and " + (items.size() - MAX_LISTED) + " more";
        }
        return last < 1
                ? String.join("", items)
                : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }

    static String argument(Object value) {
        return ShellWord.of(value);
    }
}
