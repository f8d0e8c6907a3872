package io.dkron.cli.access;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Endpoint;
import io.dkron.cli.client.Fields;
import io.dkron.cli.client.SavedLogins;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dkron login} and {@code dkron logout}. */
public final class LoginCommands {
    private LoginCommands() {}

    /** Both need the file of the user's logins. */
    abstract static class WithLogins extends ApiCommand {
        WithLogins(Surroundings surroundings) {
            super(surroundings);
        }

        abstract int run(ApiClient api, SavedLogins logins) throws IOException;

        @Override
        protected final int run(ApiClient api) {
            SavedLogins logins = SavedLogins.of(surroundings().environment())
                    .orElseThrow(() -> wrong("the variable HOME names no directory for the login; use DKRON_TOKEN"));
            try {
                return run(api, logins);
            } catch (IOException e) {
                failed(logins + ": " + e);
                return FAILED;
            }
        }

        /** A client that shows nothing, or only this cookie. */
        final ApiClient client(ApiClient api, Optional<String> cookie) {
            Endpoint server = api.endpoint();
            return new ApiClient(new Endpoint(server.base(), Optional.empty(), server.tls(), cookie), api.pause());
        }
    }

    /** {@code dkron login}. */
    @Command(
            name = "login",
            description = {
                "Log in to a server, for all later commands to it. It lasts 12 hours.",
                "The password is read from the terminal or standard input. It may be a token."
            })
    public static final class Login extends WithLogins {
        @Parameters(arity = "0..1", paramLabel = "<name>", description = "user; without it the command asks")
        private Optional<String> name = Optional.empty();

        public Login(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        int run(ApiClient api, SavedLogins logins) throws IOException {
            Questions questions = new Questions(surroundings().in());
            String user = name.isPresent() ? name.get() : questions.text("Name");
            String password = questions.secret("Password");
            Answer answer;
            try {
                answer = client(api, Optional.empty())
                        .ask(Call.post("/v1/login", Json.write(Map.of("name", user, "password", password))));
            } catch (ApiException e) {
                if (e.status() != 401) {
                    throw e;
                }
                failed(e.detail());
                return FAILED;
            }
            Optional<String> cookie = answer.header("Set-Cookie").map(value -> value.split(";", 2)[0]);
            if (cookie.isEmpty()) {
                out().println(api.endpoint() + " requires no login");
                return OK;
            }
            logins.save(api.endpoint().base(), cookie.get());
            out().println("logged in to " + api.endpoint() + " as " + Safe.text(Fields.text(answer.object(), "name")));
            return OK;
        }
    }

    /** {@code dkron logout}. */
    @Command(name = "logout", description = "End the login to a server.")
    public static final class Logout extends WithLogins {
        public Logout(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        int run(ApiClient api, SavedLogins logins) throws IOException {
            Optional<String> cookie = logins.cookie(api.endpoint().base());
            if (cookie.isPresent()) {
                client(api, cookie).ask(Call.post("/v1/logout"));
            }
            logins.remove(api.endpoint().base()); // only now, so that a logout that has failed can be repeated
            out().println((cookie.isPresent() ? "logged out of " : "not logged in to ") + api.endpoint());
            return OK;
        }
    }
}
