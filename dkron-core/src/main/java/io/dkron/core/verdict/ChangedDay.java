package io.dkron.core.verdict;

import java.util.List;
import java.util.Locale;

/**
 * An undone day that cannot simply be continued, so that a person has to choose where it starts again (protocol P52).
 *
 * @param first the verdict of its first job
 * @param start the steps from which it would run completely. Empty if the only undone step was removed, or if a parameter leaves
 *     one out, so that it takes a new run
 * @param isUnderWay whether one of its steps is running or queued, as after a person has chosen
 */
public record ChangedDay(Verdict first, Cause cause, List<Verdict> start, boolean isUnderWay) {
    /** The names are public API. Of several, the first counts. */
    public enum Cause {
        STEP_GONE("a step that it had was renamed or removed"),
        LEFT_OUT("today's conditions would leave out an undone step"),
        FILES_OVERWRITTEN("its steps share files (overlap_scope), and another chain run has begun since"),
        WORKSPACE_GONE("its workspace no longer exists");

        private final String description;

        Cause(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }

        /** The form in JSON. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public ChangedDay {
        start = List.copyOf(start);
    }
}
