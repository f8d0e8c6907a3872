package io.dkron.spring;

import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/** Starts the worker after all other beans, and stops it before them, so that its methods find everything working. */
final class WorkerLifecycle implements SmartLifecycle {
    private final SpringSettings settings;
    private final JobRegistry jobs;
    private final ObjectProvider<DkronWorker.Builder> custom;
    private volatile Optional<DkronWorker> worker = Optional.empty();

    WorkerLifecycle(SpringSettings settings, JobRegistry jobs, ObjectProvider<DkronWorker.Builder> custom) {
        this.settings = settings;
        this.jobs = jobs;
        this.custom = custom;
    }

    @Override
    public void start() {
        // An application whose last job was removed still registers, so that this job is retired.
        boolean needed = !jobs.declarations().isEmpty()
                || settings.get("dkron.app").isPresent()
                || custom.getIfAvailable() != null;
        if (needed && settings.isEnabled()) {
            worker = Optional.of(custom.getIfAvailable(() -> DkronWorker.fromSettings(settings::get))
                    .start(jobs));
        }
    }

    @Override
    public void stop() {
        worker.ifPresent(DkronWorker::close);
        worker = Optional.empty();
    }

    @Override
    public boolean isRunning() {
        return worker.isPresent();
    }

    /** An outage of Dkron is no fault of the application, and must not make a probe restart it. */
    String health() {
        return switch (worker.map(DkronWorker::status).orElse(DkronWorker.Status.CLOSED)) {
            case CONNECTED -> "UP";
            case REFUSED -> "DOWN";
            default -> "UNKNOWN";
        };
    }

    Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        worker.ifPresent(running -> {
            details.put("worker", running.id());
            details.put("connection", running.status());
            running.problem().ifPresent(problem -> details.put("problem", problem));
        });
        return details;
    }
}
