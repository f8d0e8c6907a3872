package io.dkron.cli.cluster;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron node cordon} and {@code dkron node uncordon}. */
public final class CordonCommands {
    private CordonCommands() {}

    private static String path(String node) {
        return "/v1/members/" + Call.encoded(node) + "/cordon";
    }

    /** {@code dkron node cordon}. */
    @Command(name = "cordon", description = "Start nothing new on a node. Running executions finish.")
    public static final class Cordon extends ApiCommand {
        private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

        @Parameters(paramLabel = "<node>")
        private String node;

        @Mixin
        private MaintenanceOptions options;

        @Option(names = "--wait", description = "return when nothing runs there any more")
        private boolean wait;

        @Option(
                names = "--wait-timeout",
                paramLabel = "<duration>",
                description = "as --wait, but exit with 1 after this time; the cordon stays")
        private Optional<String> timeout = Optional.empty();

        public Cordon(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Instant now = surroundings().clock().instant();
            Optional<Instant> deadline = timeout.map(text -> now.plus(options.duration("--wait-timeout", text)));
            Map<String, Object> cordon = api.ask(Call.post(path(node), Json.write(options.body(now))))
                    .object();
            print(node + " cordoned until " + MaintenanceOptions.end(cordon, when(), "it is uncordoned"));
            return wait || deadline.isPresent() ? awaitIdle(api, deadline) : OK;
        }

        private int awaitIdle(ApiClient api, Optional<Instant> deadline) {
            String told = "";
            while (true) {
                Optional<String> running = running(api);
                if (running.isEmpty()) {
                    failed("the cordon of " + Safe.text(node) + " ended before the node was idle");
                    return FAILED;
                }
                if (running.get().equals("0")) {
                    return idle(api);
                }
                if (deadline.filter(surroundings().clock().instant()::isAfter).isPresent()) {
                    failed("timed out; " + Safe.text(node) + " stays cordoned, running executions: " + running.get());
                    return FAILED;
                }
                if (!running.get().equals(told)) {
                    told = running.get();
                    print("waiting for " + told + (told.equals("1") ? " execution" : " executions"));
                }
                surroundings().pause().sleep(POLL_INTERVAL);
            }
        }

        /** Empty if the node is no longer cordoned. A server's own copy might not show a run that just started. */
        private Optional<String> running(ApiClient api) {
            return api.ask(Call.get("/v1/cordons?consistent")).objects().stream()
                    .filter(cordon -> Fields.text(cordon, "node").equals(node))
                    .map(cordon -> Fields.number(cordon, "running"))
                    .findFirst();
        }

        /** Executions of a failed node count as lost, not as running (protocol P12). */
        private int idle(ApiClient api) {
            if (NodeRow.all(api).stream()
                    .anyMatch(row -> row.name().equals(node) && row.status().equals("failed"))) {
                failed(Safe.text(node) + " is out of reach, so it is unknown whether anything still runs there");
                return FAILED;
            }
            print(node + " is idle");
            return OK;
        }

        private void print(String line) {
            out().println(Safe.text(line));
            out().flush();
        }
    }

    /** {@code dkron node uncordon}. */
    @Command(name = "uncordon", description = "Let a cordoned node take runs again.")
    public static final class Uncordon extends ApiCommand {
        @Parameters(paramLabel = "<node>")
        private String node;

        public Uncordon(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            api.ask(Call.delete(path(node)));
            out().println(Safe.text(node) + " uncordoned");
            return OK;
        }
    }
}
