package io.dkron.cli.access;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dkron access} and its subcommands. */
@Command(
        name = "access",
        description = "Create the first admin, or stop asking callers to log in.",
        subcommands = {AccessCommand.Init.class, AccessCommand.Off.class})
public final class AccessCommand extends AccountCommands.Group {
    /** {@code dkron access init}. */
    @Command(
            name = "init",
            description = {
                "Print a new admin's token on the last line.",
                "Run it on a server's machine, as the user of that server. It also helps if all tokens are lost."
            })
    public static final class Init extends ApiCommand {
        @Option(
                names = "--data-dir",
                paramLabel = "<path>",
                description = "the server's data directory (or DKRON_DATA_DIR; default dkron.data)")
        private Optional<String> dataDirectory = Optional.empty();

        public Init(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Path data = Path.of(dataDirectory
                    .or(() -> Optional.ofNullable(surroundings().environment().get("DKRON_DATA_DIR")))
                    .orElse("dkron.data"));
            Path file = data.resolve("access.key");
            try {
                String key = Files.readString(file).strip();
                out().println(Fields.text(
                        api.ask(Call.post("/v1/access/init").with("Authorization", "Bearer " + key))
                                .object(),
                        "token"));
                return OK;
            } catch (IOException e) {
                failed(file + " cannot be read: run this as the server's user, and name its --data-dir");
                return FAILED;
            }
        }
    }

    /** {@code dkron access off}. */
    @Command(
            name = "off",
            description = "Remove all users and tokens. Callers need no login then, unless the servers require it.")
    public static final class Off extends ApiCommand {
        @Option(
                names = {"-y", "--yes"},
                description = "do not ask")
        private boolean sure;

        public Off(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            if (!sure && !agrees("Remove all users and tokens?")) {
                return FAILED;
            }
            api.ask(Call.delete("/v1/access"));
            out().println("all users and tokens removed");
            return OK;
        }
    }
}
