package io.dkron.cli.access;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron token} and its subcommands. */
@Command(
        name = "token",
        description = "Create, list and revoke tokens, by which programs log in.",
        subcommands = {TokenCommand.Add.class, TokenCommand.Show.class, TokenCommand.Revoke.class})
public final class TokenCommand extends AccountCommands.Group {
    /** {@code dkron token add}. */
    @Command(name = "add", description = "Create a token, and print it on the last line. It is not shown again.")
    public static final class Add extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        @Option(
                names = "--role",
                required = true,
                paramLabel = "<role[:scope]>",
                description = "read, run, edit or admin; for some jobs only: edit:billing-* or edit:team=billing;"
                        + " for the workers of an application: work:billing;"
                        + " may be repeated")
        private List<String> roles;

        @Option(
                names = "--expires-in",
                paramLabel = "<duration>",
                description = "such as 720h; without it the token does not expire")
        private Optional<String> lasts = Optional.empty();

        @Mixin
        private AccountCommands.NodesOption nodes = new AccountCommands.NodesOption();

        public Add(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Map<String, Object> token = new LinkedHashMap<>();
            token.put("name", name);
            token.put("grants", roles);
            lasts.ifPresent(time -> token.put("expires_in", time));
            nodes.addTo(token);
            Answer answer = api.ask(Call.post("/v1/tokens", Json.write(token)));
            // Not on standard output, from which scripts take the token.
            err().println("token " + Safe.text(name) + " created; it is not shown again");
            err().flush(); // the token must stay the last line if both streams go to one place
            out().println(Fields.text(answer.object(), "token"));
            return OK;
        }
    }

    /** {@code dkron token list}. */
    @Command(name = "list", description = "List the tokens, without what they are, and when each was last used.")
    public static final class Show extends AccountCommands.Listing {
        public Show(Surroundings surroundings) {
            super(surroundings, "/v1/tokens", AccountTable::printTokens);
        }
    }

    /** {@code dkron token revoke}. */
    @Command(name = "revoke", description = "Revoke tokens. They end at once.")
    public static final class Revoke extends AccountCommands.Revoking {
        public Revoke(Surroundings surroundings) {
            super(surroundings, "/v1/tokens", "token %s revoked");
        }
    }
}
