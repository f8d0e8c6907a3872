package io.dkron.worker.internal;

import java.lang.System.Logger.Level;

/** Finds out which libraries the application has. Code that uses one is in a class of its own, loaded only then. */
final class OptionalLibraries {
    private OptionalLibraries() {}

    /** Initializes the class too: in a run, an interrupt could fail that, and leave Log4j unusable for the whole process. */
    static boolean has(String className) {
        try {
            Class.forName(className);
            return true;
        } catch (ClassNotFoundException absent) {
            return false;
        } catch (LinkageError e) {
            System.getLogger(WorkerLink.LOGGER).log(Level.WARNING, "library ignored class=" + className, e);
            return false;
        }
    }
}
