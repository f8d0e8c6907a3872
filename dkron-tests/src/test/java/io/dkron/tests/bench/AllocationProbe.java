package io.dkron.tests.bench;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Java agent that reads how many bytes its JVM has allocated. JMX would be simpler, but does not attach to Liberty. */
public final class AllocationProbe {
    private AllocationProbe() {}

    /** Writes the number to the file. */
    public static void agentmain(String file) throws IOException {
        long bytes = ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
        Files.writeString(Path.of(file), Long.toString(bytes));
    }
}
