package io.dkron.tests.support;

import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Stops servers that several classes share as soon as the last of these classes has ended: idle servers take processor time
 * from the tests that follow. The classes are those with the same {@link ResourceLock}. JUnit loads this class by itself.
 */
public final class Shared implements TestExecutionListener {
    /** The {@link Order} of short classes that compute and hardly wait: they keep the processors busy to the end of a run. */
    public static final int LAST = Order.DEFAULT + 1;

    private static final Map<String, Integer> CLASSES = new HashMap<>(); // by lock, those that have not ended
    private static final Map<String, List<Runnable>> STOPS = new HashMap<>();

    /** Stops something once no class is left that has this lock. */
    public static void untilLast(String lock, Runnable stop) {
        synchronized (STOPS) {
            STOPS.computeIfAbsent(lock, l -> new ArrayList<>()).add(stop);
        }
    }

    private static List<String> locks(Class<?> test) {
        return findRepeatableAnnotations(test, ResourceLock.class).stream()
                .map(ResourceLock::value)
                .toList();
    }

    private static List<String> locks(TestIdentifier ended) {
        return ended.getSource()
                .filter(ClassSource.class::isInstance)
                .map(source -> locks(((ClassSource) source).getJavaClass()))
                .orElse(List.of());
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        synchronized (STOPS) {
            plan.getRoots().stream()
                    .flatMap(engine -> plan.getDescendants(engine).stream())
                    .flatMap(test -> locks(test).stream())
                    .forEach(lock -> CLASSES.merge(lock, 1, Integer::sum));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        ended(test);
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        ended(test);
    }

    private static void ended(TestIdentifier test) {
        List<Runnable> stops = new ArrayList<>();
        synchronized (STOPS) {
            for (String lock : locks(test)) {
                if (CLASSES.merge(lock, -1, Integer::sum) == 0 && STOPS.containsKey(lock)) {
                    stops.addAll(STOPS.remove(lock));
                }
            }
        }
        stops.forEach(Runnable::run);
    }

    /**
     * Classes that share something run after each other, so that it is needed for a short time only. The more classes a class
     * shares with, the sooner it runs; {@link Order} goes before that.
     */
    public static final class Together implements ClassOrderer {
        @Override
        public void orderClasses(ClassOrdererContext context) {
            Map<String, Integer> sharers = new HashMap<>();
            context.getClassDescriptors()
                    .forEach(test -> locks(test.getTestClass()).forEach(lock -> sharers.merge(lock, 1, Integer::sum)));
            ToIntFunction<ClassDescriptor> order =
                    test -> test.findAnnotation(Order.class).map(Order::value).orElse(Order.DEFAULT);
            ToIntFunction<ClassDescriptor> shares = test ->
                    locks(test.getTestClass()).stream().mapToInt(sharers::get).sum();
            context.getClassDescriptors()
                    .sort(Comparator.comparingInt(order)
                            .thenComparing(Comparator.comparingInt(shares).reversed()));
        }
    }
}
