package io.dkron.connectors.embedded;

/**
 * Decides when a store file is shrunk. An attempt has a budget, since gaps can be too small for what is moved. After one that
 * fails, the next waits until there is much more to gain, so an idle store comes to rest. For one thread.
 */
final class ShrinkPolicy {
    /** Waste that is never worth an attempt. */
    private static final long SLACK = 4L << 20;

    /** A chunk's space comes free only some commits after its last page has moved, so a step that moves nothing costs too. */
    private static final long MIN_STEP_COST = 256 << 10;

    private static final long MIN_BUDGET = 32 * MIN_STEP_COST;

    private long budget;
    private long toleratedWaste;

    /** Whether to take a step now. @param live the bytes of the file that are in use */
    boolean wantsStep(long size, long live) {
        long waste = size - live;
        if (waste <= live / 3 + SLACK / 2) {
            budget = 0;
            toleratedWaste = 0;
        } else if (budget <= 0) {
            toleratedWaste = Math.min(toleratedWaste, waste);
            if (waste > Math.max(2 * live / 3 + SLACK, 3 * toleratedWaste / 2)) {
                budget = MIN_BUDGET + 3 * live;
            }
        }
        if (budget > 0) {
            toleratedWaste = waste;
        }
        return budget > 0;
    }

    void moved(long bytes) {
        budget -= Math.max(MIN_STEP_COST, bytes);
    }
}
