package io.dkron.worker;

/** What happens to a run that is due while an earlier one has not ended, on whichever instance. */
public enum Overlap {
    /** It starts beside the other. */
    ALLOW,
    /** It is skipped. */
    SKIP,
    /** The newest such run waits. */
    QUEUE_ONE,
    /** All such runs wait, in order. */
    QUEUE,
    /** The earlier run is cancelled; then it starts. */
    REPLACE
}
