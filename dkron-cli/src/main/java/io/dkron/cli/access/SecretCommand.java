package io.dkron.cli.access;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.Terminal;
import io.dkron.cli.print.TextTable;
import io.dkron.core.json.Json;
import java.io.Console;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron secret} and its subcommands. */
@Command(
        name = "secret",
        description = "Set, list and delete secrets, which jobs get when they run.",
        subcommands = {
            SecretCommand.Set.class,
            SecretCommand.Show.class,
            SecretCommand.Reseal.class,
            SecretCommand.Delete.class
        })
public final class SecretCommand extends AccountCommands.Group {
    private static final String PATH = "/v1/secrets";

    /** {@code dkron secret set}. */
    @Command(
            name = "set",
            description =
                    "Create a secret, or replace its value. The value is standard input, without a line break at its"
                            + " end.")
    public static final class Set extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        @Option(
                names = "--jobs",
                paramLabel = "<scope>",
                description =
                        "which jobs may use it: billing-* or team=billing, '*' for all; may be repeated; without it"
                                + " this stays as it is, and a new secret is closed to limited editors")
        private List<String> jobs = List.of();

        @Option(
                names = "--caller",
                paramLabel = "<name>",
                description = "who may save jobs with it although their grant is wider than --jobs: anna, token:deploy,"
                        + " oidc:anna or cert:deploy; '' for nobody; may be repeated; without it this stays as it is")
        private List<String> callers = List.of();

        @Option(names = "--keep-value", description = "change only who may use it; no value is read")
        private boolean keepValue;

        public Set(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Map<String, Object> secret = new LinkedHashMap<>();
            if (!keepValue) {
                secret.put("value", value());
            }
            if (!callers.isEmpty()) {
                secret.put(
                        "callers",
                        callers.stream().filter(caller -> !caller.isEmpty()).toList());
            }
            if (!jobs.isEmpty()) {
                secret.put("jobs", jobs.contains("*") ? List.of() : jobs);
            }
            api.ask(Call.put(PATH + "/" + Call.encoded(name), Json.write(secret)));
            out().println("secret " + Safe.text(name) + " saved");
            return OK;
        }

        private String value() {
            Console console = System.console();
            if (Terminal.isAttached()) {
                return Optional.ofNullable(console.readPassword("Value of %s: ", name))
                        .map(String::new)
                        .orElse("");
            }
            try {
                byte[] bytes = surroundings().in().readAllBytes();
                return StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes))
                        .toString()
                        .replaceFirst("\\R\\z", "");
            } catch (CharacterCodingException e) {
                throw wrong("the value is not text in UTF-8; encode it, for example by base64");
            } catch (IOException e) {
                throw wrong("the value cannot be read: " + e);
            }
        }
    }

    /** {@code dkron secret list}. */
    @Command(name = "list", description = "List the secrets and the jobs that use them, without values.")
    public static final class Show extends ApiCommand {
        public Show(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("NAME", "CHANGED", "FOR JOBS", "USED BY", "CALLERS"));
            List<String> troubles = new ArrayList<>();
            all(api).forEach(secret -> {
                List<String> scopes = Fields.strings(secret, "jobs");
                List<String> callers = Fields.strings(secret, "callers");
                List<String> users = Fields.strings(secret, "used_by");
                rows.add(List.of(
                        Safe.text(Fields.text(secret, "name")),
                        Fields.time(secret, "changed_at").map(Object::toString).orElse("-"),
                        scopes.isEmpty() ? "no scope" : Safe.text(String.join(", ", scopes)),
                        users.isEmpty() ? "-" : Safe.text(String.join(", ", users)),
                        callers.isEmpty() ? "-" : Safe.text(String.join(", ", callers))));
                troubles.add(Fields.text(secret, "trouble"));
            });
            TextTable.print(rows, out());
            troubles.stream().filter(why -> !why.isEmpty()).forEach(why -> out().println(Safe.text("Note: " + why)));
            return OK;
        }
    }

    private static List<Map<String, Object>> all(ApiClient api) {
        return api.ask(Call.get(PATH)).objects();
    }

    /** {@code dkron secret reseal}. */
    @Command(name = "reseal", description = "Seal all secrets with the present key. Values stay as they are.")
    public static final class Reseal extends ApiCommand {
        public Reseal(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            for (Map<String, Object> secret : all(api)) {
                String name = Fields.text(secret, "name");
                api.ask(Call.put(PATH + "/" + Call.encoded(name), Json.write(Map.of())));
                out().println("secret " + Safe.text(name) + " resealed");
            }
            return OK;
        }
    }

    /** {@code dkron secret delete}. */
    @Command(name = "delete", description = "Delete secrets that no job uses.")
    public static final class Delete extends AccountCommands.Revoking {
        public Delete(Surroundings surroundings) {
            super(surroundings, PATH, "secret %s deleted");
        }
    }
}
