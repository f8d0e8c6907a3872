package io.dkron.core.engine.worker;

import io.dkron.core.engine.Request;
import io.dkron.core.execution.Workspace;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.worker.Deployment;
import io.dkron.core.worker.WorkerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A registered worker. */
final class Worker {
    final String id;
    final String host;
    final Deployment deployment;
    final boolean takesTasks;
    final boolean knowsPipelines;
    final Optional<String> workspacePlace;
    final List<String> workspacesToDelete = new ArrayList<>(); // with the response to its next poll
    final Request registration; // the audit log names its caller if this worker's deployment comes to rule
    int slots;
    long givenUp; // runs that its last poll named, and that have ended for the leader
    int offered; // offers that are neither claimed nor lapsed
    boolean missedOffer; // an offer has lapsed and it has not polled since, so it may be dead
    long heard; // see ApplicationRegistry.second()
    long ignoredOffer = Long.MIN_VALUE; // the same, when its last offer lapsed, unless it has claimed since
    Optional<String> poll = Optional.empty(); // the request id of its open poll
    Optional<String> refillToken = Optional.empty(); // with which its next report may take runs

    /** @param deployment the copy of the call's declarations that all its workers share */
    Worker(String id, WorkerCall.Register call, Deployment deployment, Request registration, long heard) {
        takesTasks = call.tasks();
        knowsPipelines = call.pipelines();
        workspacePlace =
                Optional.of(call.volume()).filter(volume -> !volume.isEmpty()).map(Workspace::onVolume);
        this.id = id;
        host = call.host();
        this.deployment = deployment;
        this.registration = registration;
        this.heard = heard;
    }

    boolean has(String method) {
        return deployment.methods().contains(method);
    }

    boolean meets(WorkerTarget.Demand demand) {
        return switch (demand) {
            case NONE -> true;
            case PIPELINES -> knowsPipelines;
            case VOLUME -> knowsPipelines && workspacePlace.isPresent();
        };
    }

    /** Whether it can run all that the other one can. */
    boolean isLike(Worker other) {
        return takesTasks == other.takesTasks
                && knowsPipelines == other.knowsPipelines
                && workspacePlace.equals(other.workspacePlace)
                && deployment.digest().equals(other.deployment.digest());
    }
}
