package io.dkron.spring;

import io.dkron.spring.SchedulerGate.Placeholder;
import io.dkron.worker.JobHandler;
import io.dkron.worker.JobRun;
import io.micrometer.observation.Observation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;

/** Calls a {@code @Scheduled} method with Spring's limits, error handlers and observation, and waits for its work. */
final class AdoptedMethod implements JobHandler {
    private final Scheduled scheduled;
    private final Future<ScheduledTaskRegistrar> registrar;
    private final SchedulerGate gate;
    private final List<Advisor> async;
    private final Object bean;
    private final Method method;

    /** @param registrar completes when the application has configured it */
    AdoptedMethod(
            Scheduled scheduled,
            Method method,
            Object bean,
            Future<ScheduledTaskRegistrar> registrar,
            SchedulerGate gate) {
        this.scheduled = scheduled;
        this.registrar = registrar;
        this.gate = gate;
        this.async = asyncAdvisors(method, bean);
        this.bean = async.isEmpty() ? bean : without(async, (Advised) bean);
        this.method = AopUtils.selectInvocableMethod(method, this.bean.getClass());
        ReflectionUtils.makeAccessible(this.method);
    }

    private static List<Advisor> asyncAdvisors(Method method, Object bean) {
        return Arrays.stream(bean instanceof Advised proxy ? proxy.getAdvisors() : new Advisor[0])
                .filter(advisor -> advisor.getAdvice() instanceof AsyncExecutionInterceptor
                        && advisor instanceof PointcutAdvisor advice
                        && advice.getPointcut().getMethodMatcher().matches(method, AopUtils.getTargetClass(bean)))
                .toList();
    }

    /** A second proxy, so that the method stays asynchronous for the application's own calls. */
    private static Object without(List<Advisor> advisors, Advised proxy) {
        ProxyFactory copy = new ProxyFactory(proxy.getProxiedInterfaces());
        copy.setTargetSource(proxy.getTargetSource());
        copy.setProxyTargetClass(proxy.isProxyTargetClass());
        copy.setExposeProxy(proxy.isExposeProxy());
        copy.addAdvisors(proxy.getAdvisors());
        advisors.forEach(copy::removeAdvisor);
        return copy.getProxy(proxy.getClass().getClassLoader());
    }

    @Override
    public void run(JobRun run) throws Exception {
        ScheduledTaskRegistrar tasks = registrar.get();
        Object result =
                gate.call(run, placeholder -> submit(tasks.getScheduler(), placeholder), () -> invokeObserved(tasks));
        if (result instanceof Future<?> work) { // outside the gate: it may need the scheduler's thread
            work.get(); // bounded by the job's timeout, which interrupts
        }
    }

    private Future<?> submit(TaskScheduler scheduler, Placeholder placeholder) {
        Runnable task = new PlaceholderTask(placeholder);
        // The scheduler for virtual threads runs the tasks with a fixed delay one at a time, and others in parallel.
        return scheduled.fixedDelay() >= 0 || !scheduled.fixedDelayString().isEmpty()
                ? scheduler.scheduleWithFixedDelay(task, Duration.ofMinutes(1))
                : scheduler.schedule(task, Instant.EPOCH);
    }

    private Object invoke() throws Exception {
        try {
            return method.invoke(bean);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Takes the way that the method would: to its scheduler, and from there to the executor of {@code @Async}. */
    private final class PlaceholderTask implements SchedulingAwareRunnable {
        private final Placeholder placeholder;

        PlaceholderTask(Placeholder placeholder) {
            this.placeholder = placeholder;
        }

        @Override
        public String getQualifier() {
            return scheduled.scheduler();
        }

        @Override
        public void run() {
            List<Object> advice = async.stream().<Object>map(Advisor::getAdvice).toList();
            try {
                new ReflectiveMethodInvocation(bean, bean, method, new Object[0], null, advice) {
                    @Override
                    protected Object invokeJoinpoint() throws Exception {
                        placeholder.hold();
                        return null;
                    }
                }.proceed();
            } catch (Throwable failure) {
                placeholder.reject(failure);
                ReflectionUtils.rethrowRuntimeException(failure);
            }
        }
    }

    private Object invokeObserved(ScheduledTaskRegistrar tasks) throws Exception {
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, method);
        Observation observation = ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION.observation(
                null, new DefaultScheduledTaskObservationConvention(), () -> context, tasks.getObservationRegistry());
        return observation.observeChecked(() -> {
            Object result = invoke();
            context.setComplete(true);
            return result;
        });
    }
}
