package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.client.Task;
import io.dkron.client.TaskRequest;
import io.dkron.worker.internal.LazyConverter;
import io.dkron.worker.internal.OutboxTransactions;
import io.dkron.worker.internal.TaskApi;
import io.dkron.worker.internal.TaskChange;
import io.dkron.worker.internal.WorkerLink;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Schedules, cancels and finds the tasks of an application's jobs. Thread-safe; create one and share it. With Spring and CDI,
 * inject it. A {@code name} is that of a job or pipeline without the application's, as in {@link DkronTask#name}.
 *
 * <p>With an {@linkplain Builder#outbox outbox}, a change is stored, and sent until a server takes it. Without one, it is sent at
 * once and repeated for up to 30 s; then it throws {@link DkronException}. Inside a transaction, a change without an outbox throws
 * {@link IllegalStateException}, unless {@linkplain Builder#bestEffort best effort} was chosen.
 *
 * <p>An invalid name, key or payload throws {@link IllegalArgumentException} at once.
 */
public final class DkronTasks implements AutoCloseable {
    private final PayloadConverter converter;
    private final Optional<JobRegistry> declarations;
    private final TaskSender sender;
    private final Optional<Outbox> outbox;
    private final boolean local;
    private final Consumer<TaskChange> changes;

    private DkronTasks(Builder builder) {
        Optional<HttpTaskApi> servers = builder.settings.flatMap(DkronWorker.Builder::taskApi);
        Optional<WorkerLink> link = builder.jobs.map(JobRegistry::link);
        TaskTransactions transactions = builder.transactions;
        converter = builder.converter;
        declarations = builder.declarations;
        local = servers.isEmpty();
        outbox = servers.flatMap(api -> builder.dataSource.map(
                database -> new Outbox(new OutboxTable(api.app()), database, api, builder.outboxRequired)));
        boolean bestEffort = local || builder.bestEffort;
        if (servers.isPresent()) {
            sender = new TaskSender(() -> Optional.of(servers.get()), link);
        } else if (builder.settings.isPresent() && link.isPresent()) {
            sender = new TaskSender(link.get()::local, link);
        } else {
            sender = new TaskSender(() -> Optional.of(testWorker(link)), Optional.empty());
        }
        changes = change -> submit(change, transactions, bestEffort);
    }

    private DkronTasks(DkronTasks original, Consumer<TaskChange> changes) {
        this.converter = original.converter;
        this.declarations = original.declarations;
        this.sender = original.sender;
        this.outbox = original.outbox;
        this.local = original.local;
        this.changes = changes;
    }

    private static TaskApi testWorker(Optional<WorkerLink> link) {
        return link.flatMap(WorkerLink::local)
                .orElseThrow(() -> new IllegalStateException("tasks have neither a server nor a local worker, as with"
                        + " dkron.enabled=false; in a test, create a TestWorker first"));
    }

    /** For a process that only schedules tasks. It uses the application, servers and token of these settings. */
    public static Builder builder(DkronWorker.Builder settings) {
        return new Builder(Optional.of(settings), Optional.empty());
    }

    /**
     * For a process that also starts a worker with these settings and jobs. Tasks may be scheduled before that; if their job is
     * new, they wait in memory until the worker has declared it. In local mode, that worker runs them.
     */
    public static Builder builder(DkronWorker.Builder settings, JobRegistry jobs) {
        return new Builder(Optional.of(settings), Optional.of(jobs));
    }

    /**
     * For tests: tasks go to the newest {@code TestWorker} of these jobs. While there is none, each call throws {@link
     * IllegalStateException}.
     */
    public static Builder offlineBuilder(JobRegistry jobs) {
        return new Builder(Optional.empty(), Optional.of(jobs));
    }

    /** Schedules a task that is due now. See {@link #schedule(String, TaskRequest, Object)}. */
    public void schedule(String name, String key, Object payload) {
        schedule(name, TaskRequest.of(key), payload);
    }

    /** Schedules a task that is due at that time. See {@link #schedule(String, TaskRequest, Object)}. */
    public void schedule(String name, String key, Object payload, Instant at) {
        schedule(name, TaskRequest.of(key).withTime(at), payload);
    }

    /**
     * Schedules a task. If its key is known, nothing changes, unless the request {@linkplain TaskRequest#withReplace replaces}.
     *
     * @param payload is converted at once, so it may be changed afterwards; {@code null} leaves the request as it is
     */
    public void schedule(String name, TaskRequest request, Object payload) {
        changes.accept(scheduling(name, request, payload));
    }

    /**
     * Like {@link #schedule(String, TaskRequest, Object)}, but waits for a server's response. So it takes no part in a
     * transaction, and overtakes changes that wait for a commit or in the outbox. The job must have been declared.
     *
     * @return false if the key was already known
     */
    public boolean scheduleDirectly(String name, TaskRequest request, Object payload) {
        return sender.sendNow(scheduling(name, request, payload));
    }

    /**
     * Makes a scheduled task due now. Like {@link #scheduleDirectly}, it uses neither a transaction nor the outbox.
     *
     * @return false if Dkron knows no scheduled task of this key, or holds it after a restore
     */
    public boolean runNow(String name, String key) {
        return sender.runNow(checkedName(name), TaskRequest.of(key).key());
    }

    /**
     * Cancels a task, even one that has yet to arrive, or discards a failed one. A running one is interrupted, but may still
     * succeed. One that has succeeded stays as it is. While the key is {@linkplain DkronTask#remember known}, only a
     * request that replaces can schedule it again.
     */
    public void cancel(String name, String key) {
        changes.accept(TaskChange.cancel(checkedName(name), TaskRequest.of(key).key()));
    }

    /** The task as Dkron knows it, so without changes that wait for a commit or in the outbox. */
    public Optional<Task> find(String name, String key) {
        return sender.find(checkedName(name), TaskRequest.of(key).key());
    }

    /**
     * A view that writes changes to the outbox on this connection, for transactions that the caller commits by JDBC. Do not
     * close the view. In local mode and in tests there is no outbox, and changes apply at once.
     *
     * @throws IllegalStateException if tasks go to servers without an outbox
     */
    public DkronTasks using(Connection connection) {
        Objects.requireNonNull(connection, "connection");
        if (outbox.isEmpty() && !local) {
            throw new IllegalStateException("tasks can join the transaction of a connection only with an outbox");
        }
        return outbox.map(table -> new DkronTasks(this, change -> table.add(change, connection)))
                .orElse(this);
    }

    /**
     * How long the oldest row has waited in the outbox, by the last look at the table; zero if none waits. Refused rows do not
     * count. It does not query the database, so it suits metrics and health checks.
     *
     * @return empty without an outbox
     */
    public Optional<Duration> outboxAge() {
        return outbox.filter(Outbox::isInUse).map(Outbox::age);
    }

    /**
     * Looks for the outbox's table. Call it at the application's start, after its migrations and before its worker starts; the
     * libraries for Spring and CDI do. It does nothing without an outbox, and only warns if the database does not respond.
     *
     * @throws IllegalStateException if the table of {@link Builder#outbox} is missing
     */
    public void checkOutbox() {
        outbox.ifPresent(table -> table.check(false));
    }

    /** Like {@link #checkOutbox}, but the table of {@link Builder#outboxIfPresent} must exist too. */
    public void requireOutbox() {
        outbox.ifPresent(table -> table.check(true));
    }

    /** Waits up to 5 s for changes that are still to be sent, and stops the outbox's thread. Close the worker first. */
    @Override
    public void close() {
        outbox.ifPresent(Outbox::close);
        sender.close();
    }

    private void submit(TaskChange change, TaskTransactions transactions, boolean bestEffort) {
        sender.checkUsable();
        if (outbox.isPresent() && (outbox.get().isInUse() || isActive(transactions))) {
            outbox.get().add(change, transactions);
        } else if (!bestEffort && isActive(transactions)) {
            throw new IllegalStateException(
                    "a task that is changed in a transaction needs the outbox, but no data source was found"
                            + " for it (" + change + "); provide one, with Spring also spring-jdbc, or name it in"
                            + " dkron.outbox-data-source. To accept that a crash or an outage can lose tasks, set dkron.outbox=false"
                            + " or call DkronTasks.Builder.bestEffort()");
        } else if (!transactions.afterCommit(new SendAfterCommit(sender, change))) {
            sender.send(change);
        }
    }

    private static boolean isActive(TaskTransactions transactions) {
        return transactions instanceof OutboxTransactions framework
                ? framework.isActive()
                : transactions.afterCommit(() -> {});
    }

    private static String checkedName(String name) {
        return JobDeclaration.named(name).name();
    }

    private TaskChange scheduling(String name, TaskRequest request, Object payload) {
        TaskRequest task = payload == null ? request : request.withPayloadJson(toJson(name, request.key(), payload));
        return TaskChange.schedule(checkedName(name), task);
    }

    private String toJson(String name, String key, Object payload) {
        PayloadConverter found = LazyConverter.resolve(converter);
        Optional<Type> declared = declarations.stream()
                .flatMap(jobs -> jobs.payloadTypes(name).stream())
                .filter(type -> describes(type, payload))
                .findFirst();
        try {
            return declared.isPresent() ? found.toJson(payload, declared.get()) : found.toJson(payload);
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "the payload of task " + key + " cannot be converted to JSON: " + e.getMessage(), e);
        }
    }

    /** A caller may pass a map for a record. An abstract class or an interface would hide the payload's properties. */
    private static boolean describes(Type type, Object payload) {
        if (type instanceof ParameterizedType generic) {
            return generic.getRawType() instanceof Class<?> raw && raw.isInstance(payload);
        }
        return type instanceof Class<?> plain
                && plain.isInstance(payload)
                && !Modifier.isAbstract(plain.getModifiers());
    }

    private record SendAfterCommit(TaskSender sender, TaskChange change) implements Runnable {
        /** An exception would make the caller believe that the transaction had failed. */
        @Override
        public void run() {
            TaskSender.logFailure(change, () -> sender.send(change));
        }

        @Override
        public String toString() {
            return change.toString();
        }
    }

    /** Not thread-safe. */
    public static final class Builder {
        private final Optional<DkronWorker.Builder> settings;
        private final Optional<JobRegistry> jobs;
        private Optional<JobRegistry> declarations;
        private PayloadConverter converter;
        private TaskTransactions transactions = action -> false;
        private Optional<DataSource> dataSource = Optional.empty();
        private boolean outboxRequired;
        private boolean bestEffort;

        private Builder(Optional<DkronWorker.Builder> settings, Optional<JobRegistry> jobs) {
            this.settings = settings;
            this.jobs = jobs;
            this.declarations = jobs;
            this.converter =
                    jobs.map(JobRegistry::converter).orElseGet(() -> new LazyConverter(PayloadConverter::detect));
        }

        /** By default that of the jobs, or else the {@linkplain PayloadConverter#detect detected} one. */
        public Builder converter(PayloadConverter payloads) {
            converter = Objects.requireNonNull(payloads, "payloads");
            return this;
        }

        /** For a process that only schedules: payloads are written by the types that the methods of these jobs declare. */
        public Builder payloadTypes(JobRegistry methods) {
            declarations = Optional.of(methods);
            return this;
        }

        /** Lets changes join their thread's transaction. That needs an {@link #outbox}, or else {@link #bestEffort}. */
        public Builder transactions(TaskTransactions manager) {
            transactions = Objects.requireNonNull(manager, "manager");
            return this;
        }

        /**
         * Stores changes in the table {@code dkron_outbox}, from which a thread sends them. The worker of this builder's jobs
         * then begins no task that a stored change cancels or replaces. Local mode and tests ignore it.
         *
         * @param database inside one of the {@link #transactions}, its connections must take part in it
         */
        public Builder outbox(DataSource database) {
            dataSource = Optional.of(database);
            outboxRequired = true;
            return this;
        }

        /**
         * Like {@link #outbox}, for a database that may lack the table. Until {@link DkronTasks#checkOutbox} has found it or a row has
         * been written, only changes inside a transaction use the outbox, and they throw if the table is missing.
         */
        public Builder outboxIfPresent(DataSource database) {
            dataSource = Optional.of(database);
            outboxRequired = false;
            return this;
        }

        /**
         * Allows changes inside a transaction without an outbox. They are sent after the commit, so a crash or an outage at that
         * moment loses them, and a failure is only logged.
         */
        public Builder bestEffort() {
            bestEffort = true;
            return this;
        }

        /** Connects nowhere, but starts the outbox's thread. */
        public DkronTasks build() {
            DkronTasks tasks = new DkronTasks(this);
            tasks.outbox.ifPresent(outbox -> {
                outbox.start();
                jobs.ifPresent(registry -> registry.guardTasks(outbox::gate));
            });
            return tasks;
        }
    }
}
