package io.dkron.core.job;

import java.util.Optional;
import java.util.OptionalInt;

/** The key {@code file_mode} of the processor {@code files}. Stateless. */
public final class LogFileMode {
    public static final String KEY = "file_mode";

    /** Completes a sentence that begins with the key. */
    public static final String RULE = "must be an octal mode such as \"0640\": 4 (read) or 6 (read and write) for the"
            + " owner, then 0, 4 or 6 for the group and for others";

    private LogFileMode() {}

    /**
     * The permission bits; empty if the text breaks the {@link #RULE}. The rule keeps outputs from being executable, and
     * catches the usual modes after a YAML parser has made them decimal, such as 416 for 0640.
     */
    public static OptionalInt parse(String text) {
        return text.matches("0?[46][046]{2}") ? OptionalInt.of(Integer.parseInt(text, 8)) : OptionalInt.empty();
    }

    /** The text that the job sets, valid or not. */
    static Optional<String> of(JobDefinition job) {
        return Optional.ofNullable(job.processors().get("files"))
                .map(config -> config.getOrDefault(KEY, ""))
                .filter(text -> !text.isEmpty());
    }
}
