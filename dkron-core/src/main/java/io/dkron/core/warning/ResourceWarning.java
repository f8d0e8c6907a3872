package io.dkron.core.warning;

import java.util.List;
import java.util.Locale;

/**
 * Something that an operator should fix before it stops work.
 *
 * @param subject the name of the node, token or job, depending on the kind
 * @param text what runs out, and when
 */
public record ResourceWarning(Kind kind, String subject, String text) {
    /** What runs out. Its text is part of the API, the metrics and gossip. */
    public enum Kind {
        BACKUP,
        DISK,
        CERTIFICATE,
        TOKEN,
        CALENDAR,
        SECRET;

        /** The kinds whose subject is a node. */
        public static final List<Kind> OF_NODES = List.of(BACKUP, DISK, CERTIFICATE, SECRET);

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
