package io.dkron.server.access;

import io.dkron.core.access.Account;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.text.SavedText;
import io.dkron.server.oidc.OidcLogin;
import io.dkron.server.oidc.OidcLoginFactory;
import io.dkron.server.secret.SecretService;
import io.dkron.server.service.route.LeaderRoute;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Makes the access service as the settings say. */
public final class AccessFactory {
    private AccessFactory() {}

    /**
     * Writes the node's key into the data directory, too.
     *
     * @param workers for hashing passwords
     * @throws IllegalStateException if the password file cannot be read
     */
    public static AccessService create(
            Settings settings,
            AccessDirectory directory,
            CatchUpGate gate,
            StaleAccountsRule staleness,
            SecretService jobSecrets,
            LeaderRoute leader,
            Executor workers) {
        Secrets secrets = new Secrets();
        InstantSource clock = InstantSource.system();
        Optional<Account> fixed = Optional.of(settings.httpUser())
                .filter(name -> !name.isEmpty())
                .map(name -> Authentication.fixedAdmin(name, password(settings), secrets));
        Optional<OidcLogin> company = OidcLoginFactory.create(settings, clock);
        Authentication authentication = new Authentication(
                directory, gate, staleness, secrets, fixed, company, settings.mustLogIn(), clock, System::nanoTime);
        return new AccessService(
                directory, authentication, secrets, nodeKey(settings, secrets), jobSecrets, leader, clock, workers);
    }

    private static String password(Settings settings) {
        Optional<Path> file = settings.path(Setting.HTTP_PASSWORD_FILE);
        if (file.isEmpty()) {
            return settings.string(Setting.PASSWORD);
        }
        try {
            String text = SavedText.decode(Files.readAllBytes(file.get())).match(read -> read, problems -> {
                throw new IllegalStateException("http-password-file " + file.get() + ": "
                        + problems.getFirst().message());
            });
            String password = text.replaceFirst("\\R\\z", "");
            if (password.isEmpty()) {
                throw new IllegalStateException("http-password-file " + file.get() + " is empty");
            }
            return password;
        } catch (IOException e) {
            throw new IllegalStateException("http-password-file " + file.get() + " cannot be read: " + e, e);
        }
    }

    private static NodeKey nodeKey(Settings settings, Secrets secrets) {
        Optional<Path> data = settings.path(Setting.DATA_DIR).filter(Files::isDirectory);
        try {
            return data.isPresent() ? NodeKey.create(data.get(), secrets) : NodeKey.none();
        } catch (IOException | UnsupportedOperationException e) {
            System.getLogger(AccessFactory.class.getName())
                    .log(
                            Level.WARNING,
                            "\"dkron access init\" will not work on this server: no key in the data directory",
                            e);
            return NodeKey.none();
        }
    }
}
