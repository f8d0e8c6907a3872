package io.dkron.agent.executor.broker;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallRun;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.core.text.GoBool;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What a {@link Publisher} knows of a run. Safe for many threads. */
public final class BrokerJob {
    private static final Logger LOG = System.getLogger(BrokerJob.class.getName());
    private static final Duration LONGEST = Duration.ofDays(1); // for clients that insist on a limit

    private final CallRun run;
    private final Map<String, String> config;
    private final long giveUp;

    BrokerJob(CallRun run, Map<String, String> config, Optional<Duration> limit) {
        this.run = run;
        this.config = config;
        giveUp = System.nanoTime()
                + limit.filter(time -> time.compareTo(LONGEST) < 0)
                                .orElse(LONGEST)
                                .toNanos()
                        / 10
                        * 9;
    }

    /** The value of a key; empty if it is not set. */
    public String text(String key) {
        return config.getOrDefault(key, "");
    }

    /** The value of a key, without blanks around it. */
    public String required(String key, String otherwise) throws BadConfigException {
        if (text(key).isBlank()) {
            throw new BadConfigException(otherwise);
        }
        return text(key).strip();
    }

    /** False if the key is not set. */
    public boolean isTrue(String key) throws BadConfigException {
        return !text(key).isBlank()
                && GoBool.parse(text(key).strip())
                        .orElseThrow(() ->
                                new BadConfigException(key + " must be true or false, not \"" + text(key) + "\""));
    }

    public byte[] base64(String key) throws BadConfigException {
        try {
            return Base64.getDecoder().decode(text(key).replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new BadConfigException(key + " is not base64: " + e.getMessage());
        }
    }

    /** The keys {@code tls…}, as the http executor has them. */
    public CallTls tls() throws BadConfigException {
        Map<String, String> all = new HashMap<>(config);
        if (isTrue("tlsInsecureSkipVerify")) {
            all.put("tlsNoVerifyPeer", "true");
        }
        return CallTls.of(all);
    }

    /** At least 1. It ends a tenth before the run's limit, so that the client can still say what it waited for. */
    public int millisLeft() {
        return (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(giveUp - System.nanoTime()));
    }

    /** Adds a line to the output if the key {@code debug} is set. */
    public void debug(String line) {
        if (GoBool.parse(text("debug")).orElse(!text("debug").isEmpty())) {
            run.print(line + "\n");
        }
    }

    /** Closes a socket when the run ends, since an interrupt does not end a wait for it. */
    public void closeAtEnd(Socket socket) {
        run.result().thenRun(() -> {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "connection to a broker not closed", e);
            }
        });
    }
}
