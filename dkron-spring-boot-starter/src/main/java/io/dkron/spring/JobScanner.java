package io.dkron.spring;

import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobInterceptor;
import io.dkron.worker.JobMethod;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.PayloadConverter;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/** Adds the beans' job and task methods and interceptors to the registry. Each run asks for the bean's proxy. */
final class JobScanner implements SmartInitializingSingleton {
    private static final System.Logger LOG = System.getLogger(JobScanner.class.getName());

    private final ConfigurableListableBeanFactory beans;
    private final JobRegistry jobs;
    private final Set<String> checked = ConcurrentHashMap.newKeySet();

    JobScanner(ConfigurableListableBeanFactory beans, JobRegistry jobs) {
        this.beans = beans;
        this.jobs = jobs;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeanProvider(JobInterceptor.class).orderedStream().forEach(jobs::addInterceptor);
        EmbeddedValueResolver resolver = new EmbeddedValueResolver(beans);
        PayloadConverter converter = TaskBeans.converter(beans);
        Set<String> toCreate = LazyBeanFinder.namesIn(beans);
        for (String bean : beans.getBeanNamesForType(Object.class)) {
            if (ScopedProxyUtils.isScopedTarget(bean)) {
                continue; // found by the name of its proxy
            }
            String scoped = ScopedProxyUtils.getTargetBeanName(bean);
            String target = beans.containsBean(scoped) ? scoped : bean;
            for (JobMethod found : methodsOf(classOf(target, toCreate.contains(target)))) {
                JobMethod method = found.withConverter(converter);
                check(bean, method);
                checked.addAll(List.of(bean, target));
                JobDeclaration job =
                        method.declaration(text -> Objects.requireNonNullElse(resolver.resolveStringValue(text), ""));
                jobs.add(
                        job,
                        ShedLockGuard.around(
                                job.name(), method.method(), run -> method.invoke(beans.getBean(bean), run)));
            }
        }
        beans.addBeanPostProcessor(new LateBeanCheck());
    }

    private Class<?> classOf(String bean, boolean create) {
        try {
            if (create) {
                return AopProxyUtils.ultimateTargetClass(beans.getBean(bean));
            }
        } catch (BeansException e) { // the application may never need this bean
            LOG.log(Level.WARNING, "lazy bean could not be created to search it for jobs name=" + bean, e);
        }
        return Objects.requireNonNullElse(AutoProxyUtils.determineTargetClass(beans, bean), Object.class);
    }

    private static List<JobMethod> methodsOf(Class<?> type) {
        try {
            return isFramework(type) ? List.of() : JobMethod.in(ClassUtils.getUserClass(type));
        } catch (NoClassDefFoundError e) { // libraries have beans whose methods name optional dependencies
            LOG.log(Level.DEBUG, "class not searched for jobs name=" + type.getName(), e);
            return List.of();
        }
    }

    static boolean hasJobs(Class<?> type) {
        try {
            return !methodsOf(type).isEmpty();
        } catch (IllegalArgumentException invalidJob) {
            return true; // it fails the start only if a bean has this class
        }
    }

    static boolean isFramework(Class<?> type) {
        return type.getName().matches("(java|org\\.springframework)\\..*") || type == DkronAutoConfiguration.class;
    }

    /** Reports the beans that {@link LazyBeanFinder} missed. */
    private final class LateBeanCheck implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (name != null
                    && beans.containsBeanDefinition(name)
                    && checked.add(name)
                    && hasJobs(AopProxyUtils.ultimateTargetClass(bean))) {
                LOG.log(
                        Level.WARNING,
                        "the @DkronJob methods of the bean " + name
                                + " do not run, since its class was unknown at the start; declare the bean by its class");
            }
            return bean;
        }
    }

    static boolean isAsync(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
    }

    private void check(String name, JobMethod job) {
        if (isAsync(job.method())) {
            throw new IllegalStateException(job + " must not be @Async: its run would end before its work");
        }
        if (!AnnotatedElementUtils.getMergedRepeatableAnnotations(job.method(), Scheduled.class)
                .isEmpty()) {
            throw new IllegalStateException(job + " is @Scheduled too and would run twice; remove one annotation");
        }
        if (beans.containsSingleton(name)) {
            Object bean = beans.getBean(name);
            AopUtils.selectInvocableMethod(job.method(), bean.getClass()); // throws if a JDK proxy lacks the method
            if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(job.method().getModifiers())) {
                throw new IllegalStateException(job + " must not be final: the bean's proxy cannot pass the call on");
            }
        }
    }
}
