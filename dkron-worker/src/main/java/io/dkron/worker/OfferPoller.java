package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.client.JsonMap;
import io.dkron.worker.DkronWorker.Status;
import io.dkron.worker.internal.WorkerApi;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps the worker registered and one poll open. An interrupt ends that poll. */
final class OfferPoller implements RetryLoop.Step {
    private static final System.Logger LOG = System.getLogger(DkronWorker.class.getName());
    private static final Set<Integer> REFUSALS = Set.of(400, 401, 403);
    private static final long IDLE_PAUSE_MS = 20;

    private final WorkerApi api;
    private final RunTable table;
    private final JsonMap registration;
    private final Set<String> methods;
    private final Runnable onRegistration;
    private final Optional<WorkspaceFolders> workspaces;

    private volatile Status status = Status.DISCONNECTED;
    private volatile Throwable problem;
    private volatile Thread polling;
    private boolean registered;

    OfferPoller(
            WorkerApi api,
            RunTable table,
            JsonMap registration,
            Set<String> methods,
            Runnable onRegistration,
            Optional<WorkspaceFolders> workspaces) {
        this.api = api;
        this.table = table;
        this.registration = registration;
        this.methods = methods;
        this.onRegistration = onRegistration;
        this.workspaces = workspaces;
    }

    /** The first registration. Throws only if a server refuses it; after other failures the thread repeats it. */
    void registerAtStart() {
        try {
            register();
        } catch (DkronException e) {
            if (REFUSALS.contains(e.status())) {
                throw e;
            }
            problem = e;
        }
    }

    @Override
    public void run() throws InterruptedException {
        polling = Thread.currentThread();
        try {
            if (!registered) {
                register();
            }
            poll();

        } catch (RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (e instanceof DkronException refusal && refusal.type().equals("not-registered")) {
                registered = false; // normal after a change of leader
                Thread.sleep(IDLE_PAUSE_MS);
                return;
            }
            boolean refused = e instanceof DkronException refusal && REFUSALS.contains(refusal.status());
            if (refused && status != Status.REFUSED) {
                LOG.log(Level.ERROR, "Dkron refused this worker, so it runs no jobs: " + e.getMessage());
            }
            problem = e;
            status = refused ? Status.REFUSED : Status.DISCONNECTED;
            throw e;
        }
    }

    private void register() {
        JsonMap response = api.register(registration);
        registered = true;
        response.strings("problems").forEach(text -> LOG.log(Level.WARNING, "declaration not applied: " + text));
        connected();
        onRegistration.run();
    }

    private void poll() throws InterruptedException {
        JsonMap response = api.poll(table.pollFields(), status == Status.CONNECTED);
        connected();
        List<JsonMap> offers = response.objects("offers");
        table.offer(offers.stream()
                .filter(offer -> methods.contains(offer.string("method").orElse("")))
                .toList());
        response.strings("cancel").forEach(table::cancel);
        workspaces.ifPresent(folders -> response.strings("delete_workspaces").forEach(folders::deleteSoon));
        if (offers.isEmpty()) {
            Thread.sleep(IDLE_PAUSE_MS); // a server or proxy that holds no poll must not make this a busy loop
        }
    }

    private void connected() {
        if (problem instanceof Error error) {
            LOG.log(Level.WARNING, "worker recovered from " + error);
        } else if (status != Status.CONNECTED && api instanceof HttpWorkerApi) {
            LOG.log(Level.INFO, "connected to Dkron jobs=" + methods.size());
        }
        problem = null;
        status = Status.CONNECTED;
    }

    Status status() {
        return status;
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem)
                .map(cause -> cause instanceof DkronException ? cause.getMessage() : cause.toString());
    }

    /**
     * A thread of the worker met an error such as a full heap, which the open poll may not have survived. The worker counts as
     * disconnected until a new poll is answered.
     */
    void broken(Error error) {
        boolean wasConnected = status == Status.CONNECTED;
        problem = error;
        status = Status.DISCONNECTED;
        if (wasConnected && polling != null) {
            polling.interrupt();
        }
    }
}
