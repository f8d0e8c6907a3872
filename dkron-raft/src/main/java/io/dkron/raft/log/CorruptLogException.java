package io.dkron.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** A log file is damaged. Names the file and the offset. */
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;

    CorruptLogException(Path file, long offset, String problem) {
        super(file + ": damaged at byte " + offset + ": " + problem
                + ". If most servers are healthy: stop this one, move store/ and raft/ out of its data directory, and"
                + " start it with --join. With one server: stop it, move raft/ away, and start it without --join");
        this.file = file.toString();
        this.offset = offset;
    }

    /** The file that is damaged. */
    public String file() {
        return file;
    }

    /** Where it is damaged, in bytes from its start. */
    public long offset() {
        return offset;
    }
}
