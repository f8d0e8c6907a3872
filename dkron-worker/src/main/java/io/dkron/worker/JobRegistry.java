package io.dkron.worker;

import io.dkron.worker.internal.LazyConverter;
import io.dkron.worker.internal.WorkerLink;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The jobs of an application. Thread-safe. A worker takes those that were added before it starts. Adding an invalid job, or
 * a name for the second time, throws {@link IllegalArgumentException}.
 */
public final class JobRegistry {
    record Entry(JobDeclaration declaration, JobHandler handler) {}

    record Limit(int runs, Set<String> names) {}

    /** Sorted, since all instances of a deployment must register the same list. */
    private final Map<String, Entry> jobs = new TreeMap<>();

    private final List<JobInterceptor> interceptors = new ArrayList<>();
    private final Map<String, Limit> limits = new HashMap<>();
    private final WorkerLink link = new WorkerLink();
    private final PayloadConverter converter;
    private volatile Supplier<Optional<OutboxGate>> gate = Optional::empty;

    /** Payloads of tasks are converted by the {@linkplain PayloadConverter#detect JSON library on the class path}. */
    public JobRegistry() {
        this(new LazyConverter(PayloadConverter::detect));
    }

    /** @param converter for the payloads of tasks */
    public JobRegistry(PayloadConverter converter) {
        this.converter = Objects.requireNonNull(converter, "converter");
    }

    PayloadConverter converter() {
        return converter;
    }

    void guardTasks(Supplier<Optional<OutboxGate>> outbox) {
        gate = outbox;
    }

    /** Empty without an outbox. */
    Optional<OutboxGate> gate() {
        return gate.get();
    }

    /** For the test kit; not for applications. */
    public WorkerLink link() {
        return link;
    }

    /** Adds an interceptor for all jobs, whenever they are added. The first one is the outermost. */
    public synchronized JobRegistry addInterceptor(JobInterceptor interceptor) {
        interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
        return this;
    }

    /**
     * Lets one worker take only so many runs of these jobs at a time, in all. Further ones stay with the server, where other
     * workers can take them and a crash does not lose them. The last limit that names a job counts.
     */
    public synchronized JobRegistry limit(int runs, Set<String> names) {
        if (runs < 1 || !jobs.keySet().containsAll(names)) {
            throw new IllegalArgumentException(
                    "a limit needs at least 1 run and jobs that were added, not " + runs + " and " + names);
        }
        Limit limit = new Limit(runs, Set.copyOf(names));
        names.forEach(name -> limits.put(name, limit));
        return this;
    }

    synchronized Map<String, Limit> limits() {
        return Map.copyOf(limits);
    }

    /** Adds a job that declares only its schedule. */
    public JobRegistry add(String name, String schedule, JobHandler handler) {
        return add(JobDeclaration.named(name).withSchedule(schedule), handler);
    }

    public synchronized JobRegistry add(JobDeclaration job, JobHandler handler) {
        Objects.requireNonNull(handler, "handler");
        if (job.head().isEmpty() && job.has("pipeline")) {
            throw new IllegalArgumentException(
                    "job " + job.name() + ": a pipeline has no handler; add what JobDeclaration.step makes of it");
        }
        checkUnused(job.name());
        job.head().ifPresent(this::addPipeline);
        jobs.put(job.name(), new Entry(job, handler));
        return this;
    }

    /** Its handler is only called without a server. */
    private void addPipeline(JobDeclaration head) {
        Entry known = jobs.get(head.name());
        if (known == null || !known.declaration().toJson("").equals(head.toJson(""))) {
            checkUnused(head.name());
            jobs.put(head.name(), new Entry(head, run -> {}));
        }
    }

    private void checkUnused(String name) {
        if (jobs.containsKey(name)) {
            throw new IllegalArgumentException("two jobs are named " + name + "; give one another name");
        }
    }

    /** Adds a job that takes tasks, and declares nothing else. */
    public <T> JobRegistry addTask(String name, Class<T> payloadType, TaskHandler<T> handler) {
        return addTask(JobDeclaration.named(name), payloadType, handler);
    }

    /**
     * Adds a job that takes tasks. For a generic payload such as {@code List<Item>}, use an array or {@link DkronTask}.
     *
     * @throws IllegalStateException if the application has no JSON library
     */
    public <T> JobRegistry addTask(JobDeclaration job, Class<T> payloadType, TaskHandler<T> handler) {
        JobDeclaration task = job.takesTasks() ? job : job.with("tasks", Map.of());
        return add(task.withPayloadType(payloadType), reading(payloadType, false, handler));
    }

    /** Like {@link #addTask}, for a {@linkplain JobDeclaration#step step} that reads the payload of its pipeline's task. */
    public <T> JobRegistry addStep(JobDeclaration step, Class<T> payloadType, TaskHandler<T> handler) {
        return add(step.withPayloadType(payloadType), reading(payloadType, false, handler));
    }

    /** Like {@link #addTask}, for a job {@linkplain JobDeclaration#withForEach with items}. The handler gets one at a time. */
    public <T> JobRegistry addForEach(JobDeclaration job, Class<T> itemType, TaskHandler<T> handler) {
        if (!job.has("for_each")) {
            throw new IllegalArgumentException("job " + job.name() + " has no items; declare them with withForEach");
        }
        return add(job, reading(itemType, true, handler));
    }

    @SuppressWarnings("unchecked") // Class.cast would refuse the boxed value of a primitive type
    private <T> JobHandler reading(Class<T> type, boolean isItem, TaskHandler<T> handler) {
        Objects.requireNonNull(handler, "handler");
        PayloadReader reader = new PayloadReader(type, LazyConverter.resolve(converter), isItem);
        return run -> handler.run((T) reader.read(run), run);
    }

    /** That of the job, or those of the pipeline's steps. */
    synchronized List<Type> payloadTypes(String name) {
        Entry entry = jobs.get(name);
        Stream<Entry> readers = entry != null && entry.declaration().isPipeline()
                ? jobs.values().stream()
                        .filter(step -> step.declaration().parentPrefix().equals(name + "-"))
                : Stream.ofNullable(entry);
        return readers.flatMap(job -> job.declaration().payloadType().stream()).toList();
    }

    /** Adds the methods of this object that have {@link DkronJob} or {@link DkronTask}; there must be one. */
    public JobRegistry addAnnotated(Object target) {
        List<JobMethod> methods = JobMethod.in(target.getClass());
        if (methods.isEmpty()) {
            throw new IllegalArgumentException(
                    target.getClass().getName() + " has no method with @DkronJob or @DkronTask");
        }
        for (JobMethod found : methods) {
            JobMethod method = found.withConverter(converter);
            add(method.declaration(UnaryOperator.identity()), run -> method.invoke(target, run));
        }
        return this;
    }

    /**
     * All declarations, by name, with the pipelines and the parents that are implied.
     *
     * @throws IllegalArgumentException if one has a parent that was not added, or does not fit its pipeline
     */
    public synchronized List<JobDeclaration> declarations() {
        List<JobDeclaration> added =
                jobs.values().stream().map(Entry::declaration).toList();
        List<JobDeclaration> all =
                added.stream().map(job -> job.linkedTo(added)).toList();
        for (JobDeclaration job : all) {
            if (job.payloadType().isPresent()
                    && !job.takesTasks()
                    && job.head().filter(JobDeclaration::takesTasks).isEmpty()) {
                throw new IllegalArgumentException(
                        "job " + job.name() + " takes a payload, but is no step of a pipeline that takes tasks");
            }
            for (String parent : job.allNeeds().map(JobNeed::job).toList()) {
                if (!jobs.containsKey(parent)) {
                    throw new IllegalArgumentException(
                            "job " + job.name() + " runs after " + parent + ", but the jobs are " + jobs.keySet());
                }
            }
        }
        return all;
    }

    /**
     * The job's handler inside the interceptors.
     *
     * @throws IllegalArgumentException if no job has this name
     */
    public synchronized JobHandler handler(String name) {
        Entry entry = jobs.get(name);
        if (entry == null) {
            throw new IllegalArgumentException("no job is named " + name + "; the jobs are " + jobs.keySet());
        }
        return entry.declaration().isPipeline() ? entry.handler() : intercepted(interceptors, entry.handler());
    }

    static JobHandler intercepted(List<JobInterceptor> interceptors, JobHandler handler) {
        if (interceptors.isEmpty()) {
            return handler;
        }
        JobInterceptor first = interceptors.get(0);
        JobHandler next = intercepted(interceptors.subList(1, interceptors.size()), handler);
        return run -> first.intercept(run, next);
    }
}
