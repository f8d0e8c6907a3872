package io.dkron.core.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process on a machine: it can be killed, which forgets all it was about to do, or stopped, which delays it. */
final class SimulatedNode {
    final String name;
    final boolean server;
    boolean up = true;
    boolean paused;
    boolean removed;
    boolean draining; // takes nothing new, and ends when its runs have
    boolean left; // for good, as far as anybody knows
    boolean gone; // and really never comes back
    Duration runsTake = Duration.ZERO; // at least, if they start now
    private long changed;
    private final Simulation simulation;
    private final List<Runnable> backlog = new ArrayList<>();
    private long incarnation;

    SimulatedNode(Simulation simulation, String name, boolean server) {
        this.simulation = simulation;
        this.name = name;
        this.server = server;
    }

    /** Has this life of the process do it after that time; when it is stopped, once it goes on. */
    void later(Duration delay, Runnable run) {
        long mine = incarnation;
        simulation.after(delay, () -> mine == incarnation && up, () -> {
            if (paused) {
                backlog.add(run);
            } else {
                run.run();
            }
        });
    }

    boolean works() {
        return up && !paused;
    }

    /** It goes, comes, stops, or is cut off, or no longer. */
    void changed() {
        changed = simulation.nanos();
    }

    /** For how long it has been as it is. */
    Duration unchanged() {
        return Duration.ofNanos(simulation.nanos() - changed);
    }

    void kill() {
        changed();
        up = false;
        paused = false;
        incarnation++;
        backlog.clear();
    }

    void resume() {
        if (!paused) {
            return;
        }
        changed();
        paused = false;
        List<Runnable> waiting = List.copyOf(backlog);
        backlog.clear();
        long mine = incarnation;
        for (Runnable run : waiting) { // one of them may be the end of this process
            if (mine == incarnation) {
                run.run();
            }
        }
    }
}
