package io.dkron.cdi;

import io.dkron.worker.JobHandler;
import io.dkron.worker.JobInterceptor;
import io.dkron.worker.JobMethod;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import io.dkron.worker.PayloadConverter;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Makes the registry from the beans' job and task methods. Each run calls the bean's proxy in a request context. */
@Dependent
class JobScanner {
    private static final System.Logger LOG = System.getLogger(JobScanner.class.getName());
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}]+)(?::([^}]*))?}");

    private final BeanContainer container;
    private final Instance<RequestContextController> requests;
    private final Instance<JobInterceptor> interceptors;

    /** @param interceptors Quarkus keeps these beans because they are injected here */
    @Inject
    JobScanner(
            BeanContainer container,
            Instance<RequestContextController> requests,
            @Any Instance<JobInterceptor> interceptors) {
        this.interceptors = interceptors;
        this.container = container;
        this.requests = requests;
    }

    /** Static, because a dependent instance that is made for a producer is destroyed after the call. */
    @Produces
    @Singleton
    static JobRegistry registry(JobScanner scanner, TaskBeans tasks) {
        return scanner.scan(ConfigProvider.getConfig(), tasks.converter());
    }

    private JobRegistry scan(Config config, PayloadConverter converter) {
        Map<Class<?>, List<Bean<?>>> byClass = new HashMap<>();
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            byClass.computeIfAbsent(bean.getBeanClass(), type -> new ArrayList<>())
                    .add(bean);
        }
        JobRegistry jobs = new JobRegistry(converter);
        jobs.addInterceptor(this::inRequest); // outermost, so that interceptors share the method's request
        interceptors
                .handlesStream()
                .sorted(Comparator.comparingInt(handle -> priority(handle.getBean())))
                .forEachOrdered(handle -> jobs.addInterceptor(handle.get()));
        byClass.forEach((type, beans) -> {
            for (JobMethod found : methodsOf(type)) {
                JobMethod method = found.withConverter(converter);
                Target target = target(beans, method);
                jobs.add(method.declaration(text -> resolve(text, config)), run -> call(target, method, run));
            }
        });
        return jobs;
    }

    private static int priority(Bean<?> bean) {
        Priority priority = bean.getBeanClass().getAnnotation(Priority.class);
        return priority == null ? Integer.MAX_VALUE : priority.value();
    }

    private static List<JobMethod> methodsOf(Class<?> type) {
        try {
            return JobMethod.in(type);
        } catch (NoClassDefFoundError e) { // libraries have beans whose methods name optional dependencies
            LOG.log(Level.DEBUG, "bean not searched for jobs class=" + type, e);
            return List.of();
        }
    }

    private record Target(Bean<?> bean, Type type) {}

    /** The producers in a class report it as their class too, and a session bean may have only an interface as its type. */
    private static Target target(List<Bean<?>> beans, JobMethod method) {
        for (Bean<?> bean : beans) {
            for (Type type : bean.getTypes()) {
                Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
                if (raw instanceof Class<?> view
                        && view.isAssignableFrom(bean.getBeanClass())
                        && (method.method().getDeclaringClass().isAssignableFrom(view) || has(view, method.method()))) {
                    return new Target(bean, type);
                }
            }
        }
        throw new IllegalStateException(method + " cannot be called through its bean; add it to the bean's interface");
    }

    private static boolean has(Class<?> view, Method method) {
        return Arrays.stream(view.getMethods())
                .anyMatch(other -> other.getName().equals(method.getName())
                        && Arrays.equals(other.getParameterTypes(), method.getParameterTypes()));
    }

    private void inRequest(JobRun run, JobHandler next) throws Exception {
        RequestContextController request = requests.get();
        request.activate();
        try {
            next.run(run);
        } finally {
            request.deactivate();
            requests.destroy(request);
        }
    }

    private void call(Target target, JobMethod method, JobRun run) throws Exception {
        CreationalContext<?> dependents = container.createCreationalContext(target.bean());
        try {
            method.invoke(container.getReference(target.bean(), target.type(), dependents), run);
        } finally {
            if (target.bean().getScope() == Dependent.class) {
                dependents.release();
            }
        }
    }

    private static String resolve(String text, Config config) {
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(config.getOptionalValue(found.group(1), String.class)
                        .or(() -> Optional.ofNullable(found.group(2)))
                        .orElseThrow(
                                () -> new IllegalArgumentException("the setting " + found.group(1) + " is missing"))));
    }
}
