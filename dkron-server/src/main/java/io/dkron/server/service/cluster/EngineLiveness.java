package io.dkron.server.service.cluster;

/** Tells whether the process should be restarted. Safe for many threads. */
@FunctionalInterface
public interface EngineLiveness {
    /** Whether the engine makes progress; true while there is none yet. */
    boolean alive();
}
