package io.dkron.cli.access;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron user} and its subcommands. */
@Command(
        name = "user",
        description = "Create, list and remove users, who log in with a password.",
        subcommands = {UserCommand.Add.class, UserCommand.Change.class, UserCommand.Show.class, UserCommand.Remove.class
        })
public final class UserCommand extends AccountCommands.Group {
    /** Stores a user. */
    abstract static class Saving extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        @Option(
                names = "--password-file",
                paramLabel = "<path>",
                description = "file with the password; without it the command asks")
        private Optional<Path> passwordFile = Optional.empty();

        @Mixin
        private AccountCommands.NodesOption nodes = new AccountCommands.NodesOption();

        Saving(Surroundings surroundings) {
            super(surroundings);
        }

        /** What to store beside the password. */
        abstract List<String> roles();

        abstract boolean asksForPassword();

        boolean liftsNodeLimit() {
            return false;
        }

        final boolean changesNodes() {
            return nodes.isGiven() || liftsNodeLimit();
        }

        @Override
        protected int run(ApiClient api) {
            if (nodes.isGiven() && liftsNodeLimit()) {
                throw wrong("--nodes contradicts --all-nodes");
            }
            Map<String, Object> user = new LinkedHashMap<>();
            if (asksForPassword() || passwordFile.isPresent()) {
                user.put("password", password());
            }
            if (!roles().isEmpty()) {
                user.put("grants", roles());
            }
            nodes.addTo(user);
            if (liftsNodeLimit()) {
                user.put("nodes", Map.of());
            }
            api.ask(Call.put("/v1/users/" + Call.encoded(name), Json.write(user)));
            out().println("user " + Safe.text(name) + " saved");
            return OK;
        }

        private String password() {
            try {
                if (passwordFile.isPresent()) {
                    return Files.readString(passwordFile.get()).replaceFirst("\\R\\z", "");
                }
                return new Questions(surroundings().in()).secret("Password of " + name);
            } catch (IOException e) {
                throw wrong("the password cannot be read: " + e);
            }
        }
    }

    /** {@code dkron user add}. */
    @Command(name = "add", description = "Create a user. The password is read from the terminal or standard input.")
    public static final class Add extends Saving {
        @Option(
                names = "--role",
                required = true,
                paramLabel = "<role[:scope]>",
                description = "read, run, edit or admin; for some jobs only: edit:billing-* or edit:team=billing;"
                        + " may be repeated")
        private List<String> roles;

        public Add(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        List<String> roles() {
            return roles;
        }

        @Override
        boolean asksForPassword() {
            return true;
        }
    }

    /** {@code dkron user change}. */
    @Command(name = "change", description = "Change a user's password, roles or nodes.")
    public static final class Change extends Saving {
        @Option(names = "--role", paramLabel = "<role[:scope]>", description = "replaces all roles; may be repeated")
        private List<String> roles = List.of();

        @Option(names = "--all-nodes", description = "removes the limit to nodes")
        private boolean allNodes;

        public Change(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        List<String> roles() {
            return roles;
        }

        @Override
        boolean asksForPassword() {
            return roles.isEmpty() && !changesNodes();
        }

        @Override
        boolean liftsNodeLimit() {
            return allNodes;
        }
    }

    /** {@code dkron user list}. */
    @Command(name = "list", description = "List the users.")
    public static final class Show extends AccountCommands.Listing {
        public Show(Surroundings surroundings) {
            super(surroundings, "/v1/users", AccountTable::printUsers);
        }
    }

    /** {@code dkron user revoke}. */
    @Command(name = "revoke", description = "Remove users. Their sessions end at once.")
    public static final class Remove extends AccountCommands.Revoking {
        public Remove(Surroundings surroundings) {
            super(surroundings, "/v1/users", "user %s revoked");
        }
    }
}
