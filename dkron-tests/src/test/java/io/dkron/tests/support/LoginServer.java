package io.dkron.tests.support;

import io.dkron.tests.support.Command.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One server whose callers have to log in, for all tests of access; started on first use, stopped after the last of them. */
public final class LoginServer {
    /** For {@code @ResourceLock}: tests may restart it. */
    public static final String ONE_AT_A_TIME = "the server with a login";

    private static final String AUDIT_FILE = "audit.jsonl";

    private static DkronProcess server;
    private static String admin = "";

    private LoginServer() {}

    /** The server, ready. */
    public static synchronized DkronProcess get() {
        if (server == null) {
            try {
                Path base = Files.createTempDirectory("dkron-login");
                server = DkronProcess.in(base)
                        .withDefaultJvmFlags() // passwords take three times as long without the second compiler
                        .with(
                                "--require-login",
                                "--http-trusted-proxies=127.0.0.0/8,::1",
                                "--audit-file=" + base.resolve(AUDIT_FILE))
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Shared.untilLast(ONE_AT_A_TIME, LoginServer::stop);
            Runtime.getRuntime().addShutdownHook(new Thread(LoginServer::stop, "stop-login-server"));
            String data = server.base().resolve("data").toString();
            Outcome made = dkron("", "access", "init", "--data-dir", data);
            List<String> printed = made.output().lines().toList();
            if (!made.ok() || printed.isEmpty()) {
                throw new IllegalStateException("no admin: " + made);
            }
            admin = printed.get(printed.size() - 1);
        }
        server.isOfThisTest();
        return server;
    }

    private static synchronized void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Where the server writes what people change. */
    public static Path auditFile() {
        return get().base().resolve(AUDIT_FILE);
    }

    /** The token of an admin. */
    public static synchronized String admin() {
        get();
        return admin;
    }

    /** Runs a command as the admin. */
    public static Outcome dkron(String input, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "DKRON_ADDR=" + server.url(),
                "DKRON_TOKEN=" + admin,
                Distribution.home().resolve("bin/dkron").toString()));
        command.addAll(List.of(arguments));
        return Command.feed(input, command.toArray(String[]::new));
    }
}
