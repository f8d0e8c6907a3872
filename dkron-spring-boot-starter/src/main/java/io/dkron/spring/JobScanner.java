package io.dkron.spring;

import io.dkron.worker.JobMethod;
import io.dkron.worker.JobRegistry;
import java.lang.System.Logger.Level;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/** Adds the beans' {@code @DkronJob} methods to the registry. Each run asks for the bean, and so gets its proxy. */
final class JobScanner implements SmartInitializingSingleton {
    private static final System.Logger LOG = System.getLogger(JobScanner.class.getName());

    private final ConfigurableListableBeanFactory beans;
    private final JobRegistry jobs;

    JobScanner(ConfigurableListableBeanFactory beans, JobRegistry jobs) {
        this.beans = beans;
        this.jobs = jobs;
    }

    @Override
    public void afterSingletonsInstantiated() {
        EmbeddedValueResolver resolver = new EmbeddedValueResolver(beans);
        for (String bean : beans.getBeanNamesForType(Object.class)) {
            for (JobMethod method : methodsOf(bean)) {
                check(bean, method);
                jobs.add(
                        method.declaration(text -> Objects.requireNonNullElse(resolver.resolveStringValue(text), "")),
                        run -> method.invoke(beans.getBean(bean), run));
            }
        }
    }

    private List<JobMethod> methodsOf(String bean) {
        if (ScopedProxyUtils.isScopedTarget(bean)) {
            return List.of(); // found by the name of its proxy
        }
        String target = ScopedProxyUtils.getTargetBeanName(bean);
        try {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, beans.containsBean(target) ? target : bean);
            boolean foreign = type == null || type.getName().matches("(java|org\\.springframework)\\..*");
            return foreign ? List.of() : JobMethod.in(ClassUtils.getUserClass(type));
        } catch (NoClassDefFoundError e) { // libraries have beans whose methods name optional dependencies
            LOG.log(Level.DEBUG, "bean not searched for jobs name=" + bean, e);
            return List.of();
        }
    }

    private void check(String name, JobMethod job) {
        if (AnnotatedElementUtils.hasAnnotation(job.method(), Async.class)
                || AnnotatedElementUtils.hasAnnotation(job.method().getDeclaringClass(), Async.class)) {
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
