package io.dkron.core.processor;

import io.dkron.core.execution.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.SortedMap;

/** The input of a processor. */
public interface ProcessorContext {
    /** The finished execution, with the part of its output that is stored. */
    Execution execution();

    /** The configuration of this processor in the job. */
    SortedMap<String, String> config();

    /** The name of this node, the leader. */
    String reportingNode();

    /**
     * The complete output, up to {@code output-max}, after the error line if there is one. The caller must close it.
     */
    InputStream output() throws IOException;

    /** The certificates of {@code outbound-ca-file}, which TLS connections should trust besides the JDK's. */
    default List<X509Certificate> caCertificates() {
        return List.of();
    }
}
