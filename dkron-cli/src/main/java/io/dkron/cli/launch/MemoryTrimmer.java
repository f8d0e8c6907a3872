package io.dkron.cli.launch;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;

/** Returns the memory that only the start needed to the operating system. */
final class MemoryTrimmer {
    private static final Logger LOG = System.getLogger(MemoryTrimmer.class.getName());

    /** A full collection stops the server, and with a larger heap for so long that runs would start late. */
    private static final long MAX_USED_BYTES = 128L << 20;

    private MemoryTrimmer() {}

    static void trim() {
        Runtime runtime = Runtime.getRuntime();
        if (isG1() && runtime.totalMemory() - runtime.freeMemory() <= MAX_USED_BYTES) {
            System.gc();
        }
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "systemTrimNativeHeap",
                            null,
                            null);
        } catch (JMException e) { // only newer JDKs on Linux have this command
            LOG.log(Level.DEBUG, "native heap not trimmed", e);
        }
    }

    /** The other collectors that the launcher chooses keep their heap after a collection. */
    private static boolean isG1() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().startsWith("G1"));
    }
}
