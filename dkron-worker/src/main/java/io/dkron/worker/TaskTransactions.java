package io.dkron.worker;

/** Ties {@link DkronTasks} to a transaction manager. The libraries for Spring and CDI provide one. Thread-safe. */
@FunctionalInterface
public interface TaskTransactions {
    /**
     * Runs the action after the current thread's transaction has committed, and never after a rollback. The actions of one
     * transaction run in the order of these calls.
     *
     * @param action throws nothing; its {@code toString} describes it for a log
     * @return false if the thread has no transaction; the action is then not run
     */
    boolean afterCommit(Runnable action);
}
