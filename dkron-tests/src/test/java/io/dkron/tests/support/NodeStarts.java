package io.dkron.tests.support;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Counts the processes of servers and agents that tests start, restarts included, and prints the number at the end of
 * the run. They are the largest cost of the tests. JUnit loads this class by itself.
 */
public final class NodeStarts implements TestExecutionListener {
    private static final Map<String, Integer> BY_TEST_CLASS = new ConcurrentSkipListMap<>();

    static void add() {
        BY_TEST_CLASS.merge(StackWalker.getInstance().walk(RepeatedRefusals::testClass), 1, Integer::sum);
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        int all = BY_TEST_CLASS.values().stream().mapToInt(Integer::intValue).sum();
        if (all > 0) {
            System.out.println("nodes started by the tests: " + all + " " + BY_TEST_CLASS);
        }
    }
}
