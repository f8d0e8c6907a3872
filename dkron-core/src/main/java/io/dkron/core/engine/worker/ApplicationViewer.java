package io.dkron.core.engine.worker;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.worker.ApplicationStatus;
import io.dkron.core.worker.ApplicationStatus.ClaimedRun;
import io.dkron.core.worker.ApplicationStatus.DeclaredJob;
import io.dkron.core.worker.ApplicationStatus.LiveWorker;
import io.dkron.core.worker.DeploymentHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Describes applications for the API. A caller sees those of which it may read a job, and only those jobs. */
final class ApplicationViewer {
    private static final int MAX_RUNS = 1_000;

    private final ApplicationRegistry applications;
    private final DeploymentHandler deployments;
    private final JobDeclarer declarer;
    private final Jobs jobs;

    ApplicationViewer(
            ApplicationRegistry applications, DeploymentHandler deployments, JobDeclarer declarer, Jobs jobs) {
        this.applications = applications;
        this.deployments = deployments;
        this.declarer = declarer;
        this.jobs = jobs;
    }

    /** @param wanted the name of one application, or empty for all */
    List<ApplicationStatus> describe(String wanted, Caller caller) {
        Set<String> names = new TreeSet<>(deployments.names());
        applications.all().forEach(app -> names.add(app.name));
        return names.stream()
                .filter(name -> wanted.isEmpty() || wanted.equals(name))
                .flatMap(name ->
                        describe(applications.find(name).orElseGet(() -> new Application(name)), caller).stream())
                .toList();
    }

    private Optional<ApplicationStatus> describe(Application app, Caller caller) {
        List<JobDefinition> all = declarer.jobsOf(app.name);
        List<JobDefinition> visible =
                all.stream().filter(job -> caller.may(Role.READ, job)).toList();
        if (visible.isEmpty() && (app.isEmpty() || !caller.mayAlways(Role.READ))) {
            return Optional.empty();
        }
        DeploymentHistory history = deployments.history(app.name);
        List<OpenRun> runs = app.runs().stream()
                .filter(run -> jobs.find(run.job)
                        .filter(entry -> caller.may(Role.READ, entry.definition()))
                        .isPresent())
                .toList();
        boolean seesAll = caller.mayAlways(Role.READ) || app.problems.isEmpty();
        List<String> problems =
                new ArrayList<>(seesAll ? app.problems : List.of("some declarations could not be applied"));
        app.disputes(visible.stream()).forEach(problems::add);
        return Optional.of(new ApplicationStatus(
                app.name,
                history.version(),
                workers(app, history),
                visible.stream().map(job -> job(app, job)).toList(),
                runs.stream().filter(run -> run.claimedBy.isEmpty()).count(),
                claimed(app, runs),
                problems));
    }

    private List<LiveWorker> workers(Application app, DeploymentHistory history) {
        return app.workers().stream()
                .sorted(Comparator.comparing(worker -> worker.id))
                .map(worker -> new LiveWorker(
                        worker.id,
                        worker.host,
                        worker.deployment.version(),
                        history.applies(worker.deployment),
                        worker.slots,
                        app.claimedBy(worker.id).size(),
                        applications.second() - worker.heard))
                .toList();
    }

    private static DeclaredJob job(Application app, JobDefinition job) {
        String method = WorkerTarget.declaring(job).orElseThrow().method();
        return new DeclaredJob(job.name(), method, WorkerTarget.isRetired(job), app.serves(method));
    }

    private List<ClaimedRun> claimed(Application app, Collection<OpenRun> runs) {
        return runs.stream()
                .filter(run -> run.claimedBy.isPresent())
                .limit(MAX_RUNS)
                .flatMap(run -> applications.execution(app.name, run.id).stream()
                        .map(execution ->
                                new ClaimedRun(execution, run.claimedBy.orElseThrow(), run.progress, run.message)))
                .toList();
    }
}
