package io.dkron.core.engine;

import io.dkron.core.execution.RunInput;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueuedRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the jobs, runs them by hand, and cancels and forces their runs. Every scenario has it. */
final class JobWorkload implements Workload {

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SimulatedClient client;
    private final JobGenerator generator;

    JobWorkload(SimulatedCluster cluster, SimulatedClient client, JobGenerator generator) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
        this.client = client;
        this.generator = generator;
    }

    @Override
    public void setUp() {
        generator.names().forEach(name -> client.saveAndWait(generator.draw(name)));
    }

    @Override
    public void act() {
        List<QueuedRun> waiting = cluster.history.queue.waiting();
        int way = simulation.random.nextInt(waiting.isEmpty() ? 7 : 9);
        if (way < 4) {
            cluster.anyJob(job -> true).ifPresent(job -> run(job.name()));
        } else if (way < 7) {
            cluster.anyJob(job -> true).ifPresent(this::cancel);
        } else {
            QueuedRun run = simulation.any(waiting);
            JobName job = run.run().job();
            cluster.send((now, request) -> way == 7
                    ? new Event.CancelQueued(now, request, job, run.id())
                    : new Event.StartQueued(now, request, job, run.id()));
        }
    }

    @Override
    public void occupy() {
        cluster.history.jobs().values().stream()
                .filter(job -> !job.definition().hasParents() && simulation.oneIn(2))
                .forEach(job -> run(job.name()));
    }

    private void run(JobName job) {
        Request request = Request.system(cluster.uid(), simulation.oneIn(2));
        boolean inTurn = cluster.scenario.has(Scenario.Option.OVERLAP) && simulation.oneIn(2);
        boolean force = !inTurn && request.id().hashCode() % 2 == 0;
        cluster.sendRepeatedly(
                now -> new Event.Run(now, request, job, false, RunInput.NONE, inTurn, force, Condition.NONE));
    }

    private void cancel(Job job) {
        List<ExecutionId> live = job.state().live();
        Optional<ExecutionId> one =
                live.isEmpty() || simulation.oneIn(2) ? Optional.empty() : Optional.of(simulation.any(live));
        boolean settle = simulation.oneIn(4);
        boolean queued = simulation.oneIn(4);
        cluster.send((now, request) -> new Event.CancelExecutions(now, request, job.name(), one, settle, queued));
    }

    @Override
    public void release() {
        cluster.sendAndWait((now, request) -> new Event.Pause(now, request, false));
    }

    /** Nothing fires any more. The jobs are enabled, since disabling one would drop its queued runs. */
    void endSchedules() {
        client.checkDefinitions(); // before these saves hide a lost one
        // The parents of a join by round cannot lose their intervals before that join allows it.
        Optional.ofNullable(cluster.history.jobs().get(JobGenerator.ROUND_JOIN.value()))
                .map(Job::definition)
                .filter(join -> !join.get(JobFields.JOIN_NEWEST))
                .ifPresent(join -> client.saveAndWait(
                        join.with().set(JobFields.JOIN_NEWEST, true).build()));
        for (Job job : List.copyOf(cluster.history.jobs().values())) {
            JobDefinition.Builder last = job.definition().with().disabled(false).set(JobFields.SUSPEND_AFTER, 0);
            if (!job.definition().hasParents()) {
                last.schedule("@manually");
            }
            if (job.definition().tags().containsKey("nobody")) {
                last.tags(Map.of("role", "dkron:1"));
            }
            if (!last.build().equals(job.definition())) {
                client.saveAndWait(last.build());
            }
        }
    }
}
