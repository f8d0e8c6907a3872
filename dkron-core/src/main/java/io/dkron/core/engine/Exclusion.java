package io.dkron.core.engine;

import java.util.Locale;

/** Why a member cannot take a job. The texts are public API. */
public enum Exclusion {
    /** It has {@code run-jobs: false}. */
    RUNS_NO_JOBS,
    /** It lacks one of the job's tags. */
    TAGS,
    /** It has fewer slots than the job's weight. */
    TOO_SMALL,
    /** It cannot run such an order, or does not allow the job's namespace or template in Kubernetes. */
    UNSUPPORTED,
    /** It does not run such containers, or runs nothing else. */
    NO_EXECUTOR,
    /** Its release does not know the job's {@code workspace} or {@code shm_size}, and would ignore it. */
    TOO_OLD,
    /** It is not in the leader's region. */
    REGION,
    /** An operator has cordoned it, whatever its state. */
    CORDONED,
    /** It has left the cluster. */
    LEFT,
    /** It is out of reach or shutting down, and expected back; or it is replaceable, and its successor is expected. */
    AWAY;

    /** Whether it may end by itself, so that an execution which is bound to the member waits for a while. */
    public boolean isTemporary() {
        return this == AWAY || this == CORDONED;
    }

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
