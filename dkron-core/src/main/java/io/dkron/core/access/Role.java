package io.dkron.core.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What a caller may do; up to {@link #ADMIN}, each role includes those before it. */
public enum Role {
    /** See jobs, executions and members. */
    READ,
    /** Run, cancel, enable and disable jobs. */
    RUN,
    /** Create, change and delete jobs: whoever may do that runs commands on every node that a job can reach. */
    EDIT,
    /** Members, the store, restoring, and who else has access. */
    ADMIN,
    /** Declare and run the jobs of an application. It includes no other role, and only {@link #ADMIN} includes it. */
    WORK;

    /** The role of this name, in any case. */
    public static Optional<Role> of(String text) {
        return Arrays.stream(values())
                .filter(role -> role.text().equalsIgnoreCase(text.strip()))
                .findFirst();
    }

    /** Its name for people and in records. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether a caller with this role may do what needs the other. */
    public boolean covers(Role needed) {
        return this == WORK ? needed == WORK : this == ADMIN || compareTo(needed) >= 0;
    }
}
