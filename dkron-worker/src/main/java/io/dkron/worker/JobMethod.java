package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.worker.internal.LazyConverter;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A method with {@link DkronJob} or {@link DkronTask}, for integrations with frameworks. Immutable. */
public final class JobMethod {
    private final Method method;
    private final Optional<DkronPipeline> pipeline;

    /** For the parameters before the {@link JobRun}. */
    private final List<PayloadReader> readers = new ArrayList<>();

    private JobMethod(Method method, Optional<DkronPipeline> pipeline, PayloadConverter converter) {
        List<Type> parameters = List.of(method.getGenericParameterTypes());
        this.method = method;
        this.pipeline = pipeline;
        int items = isTask() || method.getAnnotation(DkronJob.class).forEach().isEmpty() ? 0 : 1;
        int payloads = isTask() || pipeline.isPresent() ? 1 : 0;
        parameters.stream()
                .limit(items + payloads)
                .takeWhile(type -> !type.equals(JobRun.class))
                .forEach(type -> readers.add(new PayloadReader(type, converter, readers.size() < items)));
        check(parameters.subList(readers.size(), parameters.size()));
        method.setAccessible(true);
    }

    private void check(List<Type> afterPayload) {
        String problem = "";
        if (isTask() && method.isAnnotationPresent(DkronJob.class)) {
            problem = "must not have @DkronJob too";
        } else if (Modifier.isPrivate(method.getModifiers()) || Modifier.isStatic(method.getModifiers())) {
            problem = "must be neither private nor static";
        } else if (!afterPayload.isEmpty() && !afterPayload.equals(List.of(JobRun.class))) {
            problem = isTask()
                    ? "must take a payload, a JobRun, both in that order, or nothing"
                    : "must take nothing, or a JobRun; before that only its item, and the payload of its pipeline's task";
        } else if (method.getReturnType() != void.class) {
            problem = "must return void: the run ends when the method returns";
        } else if (readers.stream().anyMatch(reader -> hasVariable(reader.type()))) {
            problem = "must declare its payload without type variables, since the JSON names no class";
        }
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(this + " " + problem);
        }
    }

    private static boolean hasVariable(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Arrays.stream(generic.getActualTypeArguments()).anyMatch(JobMethod::hasVariable);
        } else if (type instanceof WildcardType wildcard) {
            return hasVariable(wildcard.getUpperBounds()[0]);
        } else if (type instanceof GenericArrayType array) {
            return hasVariable(array.getGenericComponentType());
        }
        return type instanceof TypeVariable;
    }

    private boolean isTask() {
        return method.isAnnotationPresent(DkronTask.class);
    }

    /**
     * The annotated methods that a class declares or inherits.
     *
     * @throws IllegalArgumentException if one of them cannot be a job
     */
    public static List<JobMethod> in(Class<?> type) {
        Map<String, Method> bySignature = new LinkedHashMap<>();
        collect(type, bySignature);
        Optional<DkronPipeline> pipeline = Optional.ofNullable(type.getAnnotation(DkronPipeline.class));
        if (pipeline.isPresent()
                && bySignature.values().stream().noneMatch(step -> step.isAnnotationPresent(DkronJob.class))) {
            throw new IllegalArgumentException("@DkronPipeline " + type.getName() + " needs a method with @DkronJob");
        }
        return bySignature.values().stream()
                .map(method -> new JobMethod(method, pipeline, new LazyConverter(PayloadConverter::detect)))
                .toList();
    }

    private static void collect(Class<?> type, Map<String, Method> bySignature) {
        if (type == null || type == Object.class) {
            return;
        }
        for (Method method : type.getDeclaredMethods()) {
            boolean annotated =
                    method.isAnnotationPresent(DkronJob.class) || method.isAnnotationPresent(DkronTask.class);
            if (annotated && !method.isBridge()) {
                bySignature.putIfAbsent(method.getName() + Arrays.toString(method.getParameterTypes()), method);
            }
        }
        collect(type.getSuperclass(), bySignature);
        for (Class<?> implemented : type.getInterfaces()) {
            collect(implemented, bySignature);
        }
    }

    public Method method() {
        return method;
    }

    /**
     * This method with another converter for its payload than the {@linkplain PayloadConverter#detect detected} one.
     *
     * @throws IllegalStateException if it takes a payload, and the application has no JSON library
     */
    public JobMethod withConverter(PayloadConverter converter) {
        try {
            return readers.isEmpty() ? this : new JobMethod(method, pipeline, LazyConverter.resolve(converter));
        } catch (IllegalStateException e) {
            throw new IllegalStateException(this + ": " + e.getMessage(), e);
        }
    }

    /**
     * What the annotation declares.
     *
     * @param resolver replaces the placeholders in a text of the annotation
     * @throws IllegalArgumentException if that is invalid
     */
    public JobDeclaration declaration(UnaryOperator<String> resolver) {
        try {
            JobDeclaration declaration = isTask()
                    ? declaration(method.getAnnotation(DkronTask.class), resolver)
                    : declaration(method.getAnnotation(DkronJob.class), resolver);
            return readers.stream()
                    .filter(reader -> !reader.isItem())
                    .findAny()
                    .map(payload -> declaration.withPayloadType(payload.type()))
                    .orElse(declaration);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(this + ": " + e.getMessage(), e);
        }
    }

    private JobDeclaration declaration(DkronJob job, UnaryOperator<String> resolver) {
        Map<String, String> texts = Map.of(
                "schedule", job.schedule(),
                "timezone", job.timezone(),
                "timeout", job.timeout(),
                "chain_timeout", job.chainTimeout(),
                "description", job.description());
        String name = name(job.name(), resolver);
        JobDeclaration named = pipeline.map(head -> declaration(head, resolver).step(name))
                .orElseGet(() -> JobDeclaration.named(name));
        JobDeclaration declaration = declaration(
                        new Elements(named, job.fields(), texts, job.retries(), job.onLost(), List.of(job.pools())),
                        resolver)
                .withParents(Arrays.stream(job.after()).map(resolver).toArray(String[]::new))
                .withNeeds(Arrays.stream(job.needs())
                        .map(need -> need(need, resolver))
                        .toArray(JobNeed[]::new));
        if (job.when().length > 0) {
            declaration = declaration.with("when", valuesByKey(job.when(), resolver));
        }
        if (job.allowFailure()) {
            declaration = declaration.withAllowFailure(true);
        }
        if (job.onFailure()) {
            declaration = declaration.withOnFailure(true);
        }
        declaration = withItems(declaration, job, resolver);
        return job.overlap() == Overlap.ALLOW ? declaration : declaration.withOverlap(job.overlap());
    }

    private static JobDeclaration withItems(JobDeclaration declaration, DkronJob job, UnaryOperator<String> resolver) {
        if (job.forEach().isEmpty() && job.parallel() == 0 && job.rate().isEmpty()) {
            return declaration;
        }
        String[] list = resolver.apply(job.forEach()).split("\\.", -1);
        if (list.length != 2) {
            throw new IllegalArgumentException(
                    "forEach, which parallel and rate need, must be written as parent.key, not \"" + job.forEach()
                            + "\"");
        }
        return withPolicy(declaration.withForEach(list[0], list[1]), job.parallel(), resolver.apply(job.rate()), "");
    }

    private static JobDeclaration declaration(DkronPipeline head, UnaryOperator<String> resolver) {
        Map<String, String> texts =
                Map.of("schedule", head.schedule(), "timezone", head.timezone(), "description", head.description());
        JobDeclaration named = JobDeclaration.pipeline(resolver.apply(head.name()))
                .withWorkspace(head.workspace())
                .withAfterPrevious(head.afterPrevious());
        JobDeclaration declaration =
                declaration(new Elements(named, head.fields(), texts, 0, OnLost.WAIT, List.of()), resolver);
        if (head.tasks() || head.parallel() != 0 || !(head.rate() + head.remember()).isEmpty()) {
            declaration = withPolicy(
                    declaration, head.parallel(), resolver.apply(head.rate()), resolver.apply(head.remember()));
        }
        return head.overlap() == Overlap.QUEUE ? declaration : declaration.withOverlap(head.overlap());
    }

    private static JobNeed need(DkronNeed declared, UnaryOperator<String> resolver) {
        JobNeed need = JobNeed.of(resolver.apply(declared.job())).on(resolver.apply(declared.on()));
        if (declared.when().length > 0) {
            need = need.with("when", valuesByKey(declared.when(), resolver));
        }
        return declared.optional() ? need.optional() : need;
    }

    private static Map<String, Object> valuesByKey(String[] when, UnaryOperator<String> resolver) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (String entry : when) {
            String[] parts = resolver.apply(entry).split("=", 2);
            // "mode = all" would wait for the value " all", and leave the job out without a failure.
            if (parts.length < 2 || !parts[0].matches("[\\w-]+!?")) {
                throw new IllegalArgumentException(
                        "when must be written as key=value or key!=value, not \"" + entry + "\"");
            }
            values.computeIfAbsent(parts[0], key -> new ArrayList<>()).add(parts[1]);
        }
        Map<String, Object> conditions = new LinkedHashMap<>();
        values.forEach((written, list) -> {
            String key = written.replace("!", "");
            if (conditions.put(key, key.equals(written) ? list : Map.of("not", list)) != null) {
                throw new IllegalArgumentException("when has both = and != for " + key + "; keep one of them");
            }
        });
        return conditions;
    }

    private JobDeclaration declaration(DkronTask task, UnaryOperator<String> resolver) {
        Map<String, String> texts = Map.of(
                "timeout",
                task.timeout(),
                "description",
                task.description(),
                "retry_delay",
                task.retryDelay(),
                "retry_max_delay",
                task.retryMaxDelay());
        JobDeclaration declaration = declaration(
                new Elements(
                        JobDeclaration.named(name(task.name(), resolver)),
                        task.fields(),
                        texts,
                        task.retries(),
                        task.onLost(),
                        List.of(task.pools())),
                resolver);
        if (task.retryBackoff() != 0) {
            declaration = declaration.with("retry_backoff", task.retryBackoff());
        }
        return withPolicy(declaration, task.parallel(), resolver.apply(task.rate()), resolver.apply(task.remember()));
    }

    private static JobDeclaration withPolicy(JobDeclaration declaration, int parallel, String rate, String remember) {
        JsonMap policy = declaration.fields().object("tasks");
        policy = parallel == 0 ? policy : policy.with("parallel", parallel);
        policy = rate.isEmpty() ? policy : policy.with("rate", rate);
        return declaration.with("tasks", remember.isEmpty() ? policy : policy.with("remember", remember));
    }

    /** What the annotations have in common. */
    private record Elements(
            JobDeclaration named,
            String fields,
            Map<String, String> texts,
            int retries,
            OnLost onLost,
            List<String> pools) {}

    private String name(String element, UnaryOperator<String> resolver) {
        return element.isEmpty() ? kebabCase(method.getName()) : resolver.apply(element);
    }

    private static JobDeclaration declaration(Elements elements, UnaryOperator<String> resolver) {
        Map<String, Object> fields = new HashMap<>();
        if (!elements.fields().isBlank()) {
            fields.putAll(JsonMap.parse(resolver.apply(elements.fields())).asMap());
        }
        elements.texts().forEach((field, text) -> {
            String value = resolver.apply(text);
            if (!value.isEmpty()) {
                fields.put(field, value);
            }
        });
        if (elements.retries() != 0) {
            fields.put("retries", elements.retries());
        }
        JobDeclaration declaration = elements.named();
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            declaration = declaration.with(field.getKey(), field.getValue());
        }
        for (String pool : elements.pools()) {
            declaration = declaration.withPool(resolver.apply(pool), 1);
        }
        return elements.onLost() == OnLost.WAIT ? declaration : declaration.withOnLost(elements.onLost());
    }

    private static String kebabCase(String name) {
        return name.replaceAll("([a-z0-9])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }

    /**
     * Calls the method, and throws what it throws.
     *
     * @param target the bean, or a proxy of it, which may have the method only by an interface
     */
    public void invoke(Object target, JobRun run) throws Exception {
        Method callable = method;
        if (!method.getDeclaringClass().isInstance(target)) {
            callable = target.getClass().getMethod(method.getName(), method.getParameterTypes());
            callable.trySetAccessible();
        }
        Object[] arguments = new Object[method.getParameterCount()];
        Arrays.fill(arguments, run);
        for (int i = 0; i < readers.size(); i++) {
            arguments[i] = readers.get(i).read(run);
        }
        try {
            callable.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    @Override
    public String toString() {
        return (isTask() ? "@DkronTask " : "@DkronJob ")
                + method.getDeclaringClass().getName() + "." + method.getName();
    }
}
