package io.dkron.spring;

import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobHandler;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.OnLost;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Takes the place of Spring's processor of {@code @Scheduled}. So it sees exactly the methods that Spring would run, and
 * each becomes either a job or a local task. It warns of what then differs from Spring.
 */
final class ScheduledAdopter extends ScheduledAnnotationBeanPostProcessor {
    private static final System.Logger LOG = System.getLogger(ScheduledAdopter.class.getName());
    private static final boolean REACTIVE =
            ClassUtils.isPresent("org.reactivestreams.Publisher", ScheduledAdopter.class.getClassLoader());

    private final ConfigurableListableBeanFactory beans;
    private final List<String> keptLocal;
    private final OnLost onLost;
    private final ThreadLocal<String> beanName = new ThreadLocal<>();
    private final Map<List<Object>, Integer> schedulesOfMethod = new ConcurrentHashMap<>();
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Set<String> onDefaultScheduler = ConcurrentHashMap.newKeySet();
    private final Registrar registrar;
    private final SchedulerGate gate = new SchedulerGate();
    private volatile boolean started;

    private ScheduledAdopter(
            ConfigurableListableBeanFactory beans, List<String> keptLocal, OnLost onLost, Registrar registrar) {
        super(registrar);
        this.beans = beans;
        this.keptLocal = keptLocal;
        this.onLost = onLost;
        this.registrar = registrar;
        registrar.onConfigured = this::limitClaims;
    }

    /** Spring initialises it after each {@code SchedulingConfigurer} has set its scheduler and tasks. */
    private static final class Registrar extends ScheduledTaskRegistrar {
        private final CompletableFuture<ScheduledTaskRegistrar> configured = new CompletableFuture<>();
        private Runnable onConfigured;

        @Override
        public void afterPropertiesSet() {
            super.afterPropertiesSet();
            for (ScheduledTask task : getScheduledTasks()) { // those of annotations are not among them
                warn("the task " + task + " of a SchedulingConfigurer is not adopted, and runs in every instance;"
                        + " to run it once, add it to the JobRegistry bean instead");
            }
            onConfigured.run();
            configured.complete(this);
        }
    }

    /** Replaces Spring's processor if the settings ask for it. */
    record Installer(SpringSettings settings) implements BeanFactoryPostProcessor {
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            if (!settings.adoptsScheduled()) {
                return;
            }
            String name = springBeanName("SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME");
            for (String other : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
                if (!other.equals(name)) {
                    warn("the bean " + other
                            + " runs @Scheduled methods in every instance; use only @EnableScheduling");
                }
            }
            if (!beans.containsBeanDefinition(name)) {
                warn("dkron.adopt-scheduled has no effect, since @EnableScheduling is not active");
                return;
            }
            OnLost onLost = settings.adoptedOnLost();
            BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beans;
            registry.removeBeanDefinition(name);
            RootBeanDefinition adopter = new RootBeanDefinition(
                    ScheduledAdopter.class,
                    () -> new ScheduledAdopter(beans, settings.keptLocal(), onLost, new Registrar()));
            adopter.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
            registry.registerBeanDefinition(name, adopter);
        }
    }

    /** The compiler would inline the constant, whose value differs between Spring 6 and 7. */
    private static String springBeanName(String constant) {
        return (String)
                ReflectionUtils.getField(ReflectionUtils.findField(TaskManagementConfigUtils.class, constant), null);
    }

    private static void warn(String text) {
        LOG.log(Level.WARNING, text);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        String outer = beanName.get(); // resolving an expression can create another bean
        beanName.set(name);
        try {
            return super.postProcessAfterInitialization(bean, name);
        } finally {
            beanName.set(outer);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        started = true;
        super.afterSingletonsInstantiated();
        keptLocal.stream()
                .filter(name -> !names.contains(name))
                .forEach(name -> warn("dkron.keep-local lists " + name + ", but the @Scheduled methods are " + names));
        LOG.log(
                Level.INFO,
                "adopted @Scheduled methods run on Dkron's threads, skip a run while the last one has not ended,"
                        + " and are not among Spring's scheduled tasks; tasks given to a TaskScheduler run in every instance");
        for (String decorator : beans.getBeanNamesForType(TaskDecorator.class, true, false)) {
            warn("thread-local values of the TaskDecorator " + decorator
                    + " do not reach adopted methods; set them in a JobInterceptor");
        }
    }

    /** A claimed run that waits for a thread would be lost with this instance, so claim no more than the scheduler can run. */
    private void limitClaims() {
        if (onDefaultScheduler.isEmpty()) {
            return;
        }
        TaskScheduler scheduler = registrar.getScheduler() instanceof TaskSchedulerRouter
                ? beans.getBeanProvider(TaskScheduler.class).getIfUnique()
                : registrar.getScheduler();
        if (scheduler instanceof ThreadPoolTaskScheduler pool
                && pool.getScheduledExecutor() instanceof ThreadPoolExecutor threads) {
            beans.getBean(JobRegistry.class).limit(Math.max(1, threads.getCorePoolSize()), onDefaultScheduler);
        }
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        String name = jobName(beanName.get(), method.getName());
        names.add(name);
        if (keptLocal.contains(name) || method.getDeclaringClass().getName().startsWith("org.springframework.")) {
            super.processScheduled(scheduled, method, bean);
        } else if (started) {
            warn("@Scheduled method runs on every instance, since its bean is lazy name=" + name);
            super.processScheduled(scheduled, method, bean);
        } else {
            try {
                adopt(name, scheduled, method, bean);
            } catch (IllegalArgumentException e) {
                throw new IllegalStateException(
                        "Dkron cannot adopt @Scheduled " + ClassUtils.getQualifiedMethodName(method) + ": "
                                + e.getMessage() + ". Change it, or list " + name + " in dkron.keep-local",
                        e);
            }
        }
    }

    private void adopt(String name, Scheduled scheduled, Method method, Object bean) {
        if (method.getParameterCount() > 0 || isReactive(method.getReturnType())) {
            throw new IllegalArgumentException("it is reactive, or has parameters");
        }
        int number = schedulesOfMethod.merge(List.of(beanName.get(), method), 1, Integer::sum);
        JobDeclaration job =
                JobDeclaration.named(number == 1 ? name : name + "-" + number).withOnLost(onLost);
        new ScheduleTranslator(new EmbeddedValueResolver(beans))
                .translate(scheduled, job)
                .ifPresent(declared -> {
                    if (declared.fields().string("schedule").orElseThrow().matches("@(every|after) .*")) {
                        warn("job " + job.name() + " first runs one period after it was declared, not at each start or"
                                + " after an initialDelay; if every instance needs it, use dkron.keep-local");
                    }
                    beans.getBean(JobRegistry.class).add(declared, handler(job.name(), scheduled, method, bean));
                    if (scheduled.scheduler().isEmpty()
                            && !JobScanner.isAsync(method)
                            && !Future.class.isAssignableFrom(method.getReturnType())) {
                        onDefaultScheduler.add(job.name());
                    }
                });
    }

    private JobHandler handler(String job, Scheduled scheduled, Method method, Object bean) {
        JobHandler handler = ShedLockGuard.around(
                job, method, new AdoptedMethod(scheduled, method, bean, registrar.configured, gate));
        boolean woven =
                JobScanner.isAsync(method) && beans.containsBean(springBeanName("ASYNC_EXECUTION_ASPECT_BEAN_NAME"));
        if (!woven || method.getReturnType() != void.class) {
            return handler;
        }
        String problem =
                "job " + job + " is @Async by AspectJ weaving, which hides its outcome: its runs start the method"
                        + " and count as failed. Return a Future, or remove @Async";
        warn(problem);
        return run -> {
            handler.run(run);
            throw new IllegalStateException(problem);
        };
    }

    private static boolean isReactive(Class<?> type) {
        return REACTIVE
                && !Future.class.isAssignableFrom(type)
                && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }

    /** {@code price-cache-refresh} for {@code priceCache.refresh()}. An imported bean is named with its package. */
    private static String jobName(String bean, String method) {
        return (bean.replaceFirst(".*[.$]", "") + "-" + method)
                .replaceAll("([a-z0-9])([A-Z])", "$1-$2")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9_-]", "-");
    }
}
