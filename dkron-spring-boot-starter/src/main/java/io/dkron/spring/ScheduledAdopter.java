package io.dkron.spring;

import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobHandler;
import io.dkron.worker.JobRegistry;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Takes the place of Spring's processor of {@code @Scheduled}. So it sees exactly the methods that Spring would run, and
 * each becomes either a job or a local task.
 */
final class ScheduledAdopter extends ScheduledAnnotationBeanPostProcessor {
    private static final System.Logger LOG = System.getLogger(ScheduledAdopter.class.getName());
    private static final boolean REACTIVE =
            ClassUtils.isPresent("org.reactivestreams.Publisher", ScheduledAdopter.class.getClassLoader());

    private final ConfigurableListableBeanFactory beans;
    private final List<String> keptLocal;
    private final ThreadLocal<String> beanName = new ThreadLocal<>();
    private final Map<List<Object>, Integer> schedulesOfMethod = new ConcurrentHashMap<>();
    private volatile boolean started;

    private ScheduledAdopter(ConfigurableListableBeanFactory beans, List<String> keptLocal) {
        this.beans = beans;
        this.keptLocal = keptLocal;
    }

    /** Replaces Spring's processor if the settings ask for it. */
    record Installer(SpringSettings settings) implements BeanFactoryPostProcessor {
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            if (!settings.adoptsScheduled()) {
                return;
            }
            String name = TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME;
            BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beans;
            if (registry.containsBeanDefinition(name)) {
                registry.removeBeanDefinition(name);
            }
            RootBeanDefinition adopter = new RootBeanDefinition(
                    ScheduledAdopter.class, () -> new ScheduledAdopter(beans, settings.keptLocal()));
            adopter.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
            registry.registerBeanDefinition(name, adopter);
        }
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
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        String name = jobName(beanName.get(), method.getName());
        if (keptLocal.contains(name) || method.getDeclaringClass().getName().startsWith("org.springframework.")) {
            super.processScheduled(scheduled, method, bean);
        } else if (started) {
            LOG.log(Level.WARNING, "@Scheduled method runs on every instance, since its bean is lazy name=" + name);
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
        JobDeclaration job = JobDeclaration.named(number == 1 ? name : name + "-" + number);
        new ScheduleTranslator(new EmbeddedValueResolver(beans))
                .translate(scheduled, job)
                .ifPresent(declared -> beans.getBean(JobRegistry.class).add(declared, handler(method, bean)));
    }

    private static boolean isReactive(Class<?> type) {
        return REACTIVE
                && !Future.class.isAssignableFrom(type)
                && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }

    private static JobHandler handler(Method method, Object bean) {
        Method callable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(callable);
        return run -> {
            try {
                if (callable.invoke(bean) instanceof Future<?> work) {
                    work.get(); // bounded by the job's timeout, which interrupts
                }
            } catch (InvocationTargetException e) {
                ReflectionUtils.rethrowException(e.getCause());
            }
        };
    }

    /** {@code price-cache-refresh} for {@code priceCache.refresh()}. An imported bean is named with its package. */
    private static String jobName(String bean, String method) {
        return (bean.replaceFirst(".*[.$]", "") + "-" + method)
                .replaceAll("([a-z0-9])([A-Z])", "$1-$2")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9_-]", "-");
    }
}
