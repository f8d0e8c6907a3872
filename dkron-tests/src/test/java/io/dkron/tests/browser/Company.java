package io.dkron.tests.browser;

import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Shared;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Instant;

/**
 * One server with the jobs and the month of a {@link CompanyHistory}, for all tests that leave it as they found it. Started
 * on first use, stopped after the last class that uses it. The nodes of the history are not members; jobs that come due
 * meanwhile run on the server, and succeed.
 */
final class Company {
    /** The lock of the classes that use it. */
    static final String USED = "the company";

    private static Company company;

    private final DkronProcess server;
    private final CompanyHistory history = new CompanyHistory(Instant.now());

    private Company() throws IOException {
        // The hanging run must not be declared lost, although its node never answers.
        server = DkronProcess.in(Files.createTempDirectory("dkron-company"))
                .with("--agent-lost-after=24h")
                .build();
        try (Past past = new Past(server.data())) {
            history.write(past);
        }
        Shared.untilLast(USED, Company::stop);
        Runtime.getRuntime().addShutdownHook(new Thread(Company::stop, "stop-the-company"));
        server.start();
    }

    static synchronized Company get() {
        if (company == null) {
            try {
                company = new Company();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        company.server.isOfThisTest();
        return company;
    }

    DkronProcess server() {
        return server;
    }

    CompanyHistory history() {
        return history;
    }

    private static synchronized void stop() {
        if (company != null) {
            company.server.close();
            company = null;
        }
    }
}
