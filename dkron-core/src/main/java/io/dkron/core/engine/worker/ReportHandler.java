package io.dkron.core.engine.worker;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.Reports;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerCall.RunUpdate;
import io.dkron.core.worker.WorkerReply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Keeps the output and progress of running methods, and passes their ends on as if an agent had reported them. */
final class ReportHandler {
    private final ApplicationRegistry applications;
    private final Reports reports;
    private final OrphanedClaims orphans;
    private final Writes writes;

    ReportHandler(ApplicationRegistry applications, Reports reports, OrphanedClaims orphans, Writes writes) {
        this.applications = applications;
        this.reports = reports;
        this.orphans = orphans;
        this.writes = writes;
    }

    /** Returns the ended runs that the worker may forget, once a commit has confirmed it (protocol P19). */
    List<String> report(String app, String worker, WorkerCall.Report call, Instant now) {
        List<String> done = new ArrayList<>();
        for (RunUpdate update : call.updates()) {
            own(app, worker, update.id())
                    .ifPresent(
                            execution -> WorkOwner.of(execution.job()).run(() -> apply(app, execution, update, now)));
            if (update.state().ended()) {
                orphans.ended(app, worker, update.id(), now);
                orphans.findSuperseded(app, worker, update.id()).ifPresent(run -> {
                    applications.removeOrphan(run);
                    reports.reportedByWorker(end(run, update, update.output(), now), now);
                });
            }
            writes.endStep();
            if (update.state().ended() && own(app, worker, update.id()).isEmpty()) {
                done.add(update.id());
            }
        }
        return done;
    }

    private Optional<Execution> own(String app, String worker, String id) {
        return applications
                .execution(app, id)
                .filter(execution -> WorkerClaim.of(execution)
                        .filter(claim -> claim.worker().equals(worker))
                        .isPresent());
    }

    private void apply(String app, Execution execution, RunUpdate update, Instant now) {
        Optional<OpenRun> open = applications.find(app).flatMap(found -> found.run(update.id()));
        if (open.isEmpty()) { // its processors are at work, or its job is frozen and only frees its slots
            if (update.state().ended()) {
                reports.reportedByWorker(end(execution, update, OutputTail.EMPTY, now), now);
            }
            return;
        }
        OpenRun run = open.get();
        OutputTail output = joined(run.output, update.output());
        if (update.state().ended()) {
            reports.reportedByWorker(end(execution, update, output, now), now);
            return;
        }
        run.heard = applications.second();
        applications.keepOutput(run, output);
        if (update.progress().isPresent()) {
            run.progress = update.progress();
        }
        run.message = update.message().orElse(run.message);
    }

    /** The times are the leader's, so a worker's clock does not matter. */
    private static RunReport end(Execution execution, RunUpdate update, OutputTail output, Instant now) {
        Instant started = execution.startedAt().isAfter(now) ? now : execution.startedAt();
        return new RunReport(
                execution.id(),
                execution.key(),
                execution.job(),
                update.state(),
                started,
                update.duration().map(started::plus).filter(now::isAfter).orElse(now),
                update.error(),
                output,
                "",
                update.termination(),
                update.result(),
                output.size() == 0 ? update.details() : update.details().with(RunDetails.LOGS_CAPTURED, ""));
    }

    /** The longest known end of an output, of which these are two parts. */
    static OutputTail joined(OutputTail kept, OutputTail sent) {
        OutputTail later = sent.size() >= kept.size() ? sent : kept;
        OutputTail earlier = sent.size() >= kept.size() ? kept : sent;
        if (earlier.size() < start(later) || start(earlier) >= start(later)) {
            return later;
        }
        int before = (int) (start(later) - start(earlier));
        byte[] bytes = Arrays.copyOf(earlier.bytes(), before + later.bytes().length);
        System.arraycopy(later.bytes(), 0, bytes, before, later.bytes().length);
        return new OutputTail(bytes, later.size());
    }

    private static long start(OutputTail tail) {
        return tail.size() - tail.bytes().length;
    }

    /** A part of a running method's output; empty if there is no such run. */
    WorkerReply output(String app, WorkerCall.ReadOutput call) {
        return applications
                .find(app)
                .flatMap(found -> found.run(call.run()))
                .<WorkerReply>map(run -> new WorkerReply.Output(run.output, call, run.progress, run.message))
                .orElseGet(WorkerReply.Empty::new);
    }
}
