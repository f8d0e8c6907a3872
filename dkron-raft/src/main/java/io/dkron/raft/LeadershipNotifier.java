package io.dkron.raft;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Tells the {@link Leadership} of changes, one at a time and in order. Skips a state that was replaced before it could
 * be told.
 */
final class LeadershipNotifier {
    private static final Logger LOG = System.getLogger(LeadershipNotifier.class.getName());

    /** What to tell. Between two leaderships of this server, the loss of the first one is told too. */
    sealed interface Role {
        record Leader(long term) implements Role {}

        record Follower(Optional<String> leader) implements Role {}

        record Stopped(String reason) implements Role {}
    }

    private final Leadership leadership;
    private final Executor workers;
    private Optional<Role> wanted = Optional.empty();
    private Optional<Role> told = Optional.empty();
    private boolean running;

    LeadershipNotifier(Leadership leadership, Executor workers) {
        this.leadership = Objects.requireNonNull(leadership, "leadership");
        this.workers = Objects.requireNonNull(workers, "workers");
    }

    /** After {@link Role.Stopped} nothing is told until {@link #again}. */
    synchronized void tell(Role role) {
        if (wanted.filter(last -> last instanceof Role.Stopped).isEmpty()) {
            wanted = Optional.of(role);
        }
        tellWanted();
    }

    /** The server takes part again, at first as a follower. */
    synchronized void again() {
        wanted = Optional.of(new Role.Follower(Optional.empty()));
        tellWanted();
    }

    private void tellWanted() {
        if (!running && !wanted.equals(told)) {
            running = true;
            workers.execute(this::run);
        }
    }

    private void run() {
        while (true) {
            Role next;
            boolean lossFirst;
            synchronized (this) {
                if (wanted.equals(told)) {
                    running = false;
                    return;
                }
                next = wanted.get();
                lossFirst = next instanceof Role.Leader
                        && told.filter(t -> t instanceof Role.Leader).isPresent();
                told = wanted;
            }
            try {
                if (lossFirst) {
                    leadership.follow(Optional.empty());
                }
                call(next);
            } catch (RuntimeException e) { // later changes must still be told
                LOG.log(Level.ERROR, "leadership listener failed: " + next, e);
            }
        }
    }

    private void call(Role role) {
        switch (role) {
            case Role.Leader _ -> leadership.lead();
            case Role.Follower follow -> leadership.follow(follow.leader());
            case Role.Stopped stopped -> leadership.stopped(stopped.reason());
        }
    }
}
