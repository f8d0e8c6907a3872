package io.dkron.agent.libc;

import java.io.IOException;

/** A function of the C library has failed. */
public final class SystemCallException extends IOException {
    public static final int ENOENT = 2;
    public static final int EINTR = 4;
    public static final int ENOEXEC = 8;
    public static final int EAGAIN = 11;
    public static final int ENOMEM = 12;
    public static final int EEXIST = 17;
    public static final int ENFILE = 23;
    public static final int EMFILE = 24;

    private final int errno;
    private final String reason;

    SystemCallException(String function, int errno, String reason) {
        super(function + ": " + reason);
        this.errno = errno;
        this.reason = reason;
    }

    public int errno() {
        return errno;
    }

    /** Such as {@code Permission denied}. */
    public String reason() {
        return reason;
    }

    /** Whether a limit on processes, memory or open files is reached, so that the call may succeed later. */
    public boolean isShortage() {
        return errno == EAGAIN || errno == ENOMEM || errno == ENFILE || errno == EMFILE;
    }
}
