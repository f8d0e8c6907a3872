package io.dkron.tests.support;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Reports the answers 503 that {@link Api} has repeated: each at once, and their number at the end of the run. Most clients
 * of Dkron do not retry, so each would have been an error for them. JUnit loads this class by itself.
 */
public final class RepeatedRefusals implements TestExecutionListener {
    private static final Map<String, Integer> BY_TEST_CLASS = new ConcurrentSkipListMap<>();

    static void add(String refusal) {
        String test = StackWalker.getInstance().walk(RepeatedRefusals::testClass);
        BY_TEST_CLASS.merge(test, 1, Integer::sum);
        System.out.println("503 repeated in " + test + ": " + refusal);
    }

    static String testClass(Stream<StackWalker.StackFrame> frames) {
        return frames.map(StackWalker.StackFrame::getClassName)
                .filter(name -> name.endsWith("IT"))
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .findFirst()
                .orElse("a background thread");
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        int all = BY_TEST_CLASS.values().stream().mapToInt(Integer::intValue).sum();
        System.out.println("503 answers repeated by the tests' client: " + all + (all > 0 ? " " + BY_TEST_CLASS : ""));
    }
}
