package io.dkron.core.engine.worker;

import io.dkron.core.engine.Request;
import io.dkron.core.worker.Deployment;
import java.util.Optional;

/** A registered worker. */
final class Worker {
    final String id;
    final String host;
    final Deployment deployment;
    final boolean takesTasks;
    final Request registration; // the audit log names its caller if this worker's deployment comes to rule
    int slots;
    long givenUp; // runs that its last poll named, and that have ended for the leader
    int offered; // offers that are neither claimed nor lapsed
    boolean missedOffer; // an offer has lapsed and it has not polled since, so it may be dead
    long heard; // see ApplicationRegistry.second()
    long ignoredOffer = Long.MIN_VALUE; // the same, when its last offer lapsed, unless it has claimed since
    Optional<String> poll = Optional.empty(); // the request id of its open poll
    Optional<String> refillToken = Optional.empty(); // with which its next report may take runs

    Worker(String id, String host, Deployment deployment, boolean takesTasks, Request registration, long heard) {
        this.takesTasks = takesTasks;
        this.id = id;
        this.host = host;
        this.deployment = deployment;
        this.registration = registration;
        this.heard = heard;
    }

    boolean has(String method) {
        return deployment.methods().contains(method);
    }
}
