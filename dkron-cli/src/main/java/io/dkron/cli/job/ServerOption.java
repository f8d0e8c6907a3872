package io.dkron.cli.job;

import io.dkron.cli.client.Endpoint;
import io.dkron.cli.client.SavedLogins;
import io.dkron.core.text.SavedText;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The flags for the server's address and credentials. A flag takes precedence over its environment variable. */
final class ServerOption {
    private static final String LOCAL = "http://127.0.0.1:8080";

    @Option(
            names = "--server",
            paramLabel = "<url>",
            description = "address of any server of the cluster (or DKRON_ADDR; default " + LOCAL + ")")
    private String server = "";

    @Option(
            names = "--http-user",
            paramLabel = "<name>",
            description = "user of the API (or DKRON_HTTP_USER); to use a token instead, set DKRON_TOKEN")
    private String user = "";

    @Option(
            names = "--http-password-file",
            paramLabel = "<path>",
            description = "file with the user's password (or DKRON_HTTP_PASSWORD_FILE)")
    private String passwordFile = "";

    @Option(
            names = "--token-file",
            paramLabel = "<path>",
            description = "file with a token, instead of user and password (or DKRON_TOKEN_FILE)")
    private String tokenFile = "";

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "<path>",
            description = "certificate authorities to trust for https, PEM (or DKRON_TRUSTED_CA_FILE)")
    private String trusted = "";

    @Option(
            names = "--client-cert-file",
            paramLabel = "<path>",
            description = "certificate to show to the server instead of a login, PEM (or DKRON_CLIENT_CERT_FILE)")
    private String certificate = "";

    @Option(
            names = "--client-key-file",
            paramLabel = "<path>",
            description = "private key of that certificate, PEM (or DKRON_CLIENT_KEY_FILE)")
    private String key = "";

    /**
     * The server's address, with credentials and TLS.
     *
     * @throws ParameterException that names the invalid flag or variable
     */
    Endpoint endpoint(CommandSpec spec, Map<String, String> environment) {
        try {
            URI base = base(environment);
            Optional<SSLSocketFactory> tls = base.getScheme().equals("https")
                    ? ClientTls.sockets(
                            given(trusted, "DKRON_TRUSTED_CA_FILE", environment),
                            given(certificate, "DKRON_CLIENT_CERT_FILE", environment),
                            given(key, "DKRON_CLIENT_KEY_FILE", environment))
                    : Optional.empty();
            Optional<String> authorization = authorization(environment);
            Optional<String> cookie = authorization.isPresent()
                    ? Optional.empty()
                    : SavedLogins.of(environment).flatMap(logins -> logins.cookie(base));
            return new Endpoint(base, authorization, tls, cookie);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private URI base(Map<String, String> environment) {
        String name = server.isEmpty() ? "DKRON_ADDR" : "--server";
        String text = given(server, "DKRON_ADDR", environment).orElse(LOCAL);
        try {
            return Endpoint.address(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
    }

    private Optional<String> authorization(Map<String, String> environment) {
        Optional<String> name = given(user, "DKRON_HTTP_USER", environment);
        if (name.isEmpty() || (user.isEmpty() && !tokenFile.isEmpty())) {
            return token(environment).map(token -> "Bearer " + token);
        }
        String file = given(passwordFile, "DKRON_HTTP_PASSWORD_FILE", environment)
                .orElseThrow(() -> new IllegalArgumentException("--http-user: needs --http-password-file"));
        byte[] credentials =
                (name.get() + ":" + text(file, "--http-password-file").strip()).getBytes(StandardCharsets.UTF_8);
        return Optional.of("Basic " + Base64.getEncoder().encodeToString(credentials));
    }

    private Optional<String> token(Map<String, String> environment) {
        return Optional.of(tokenFile)
                .filter(file -> !file.isEmpty())
                .map(file -> tokenIn(file, "--token-file"))
                .or(() -> given("", "DKRON_TOKEN", environment))
                .or(() -> given("", "DKRON_TOKEN_FILE", environment).map(file -> tokenIn(file, "DKRON_TOKEN_FILE")));
    }

    /** PowerShell and Notepad may save it as UTF-16, or with a byte-order mark. */
    private static String tokenIn(String file, String flag) {
        try {
            return SavedText.decode(Files.readAllBytes(Path.of(file))).match(String::strip, problems -> {
                throw new IllegalArgumentException(
                        flag + ": " + file + ": " + problems.get(0).message());
            });
        } catch (IOException e) {
            throw new IllegalArgumentException(flag + ": " + why(file, e), e);
        }
    }

    private static String text(String file, String flag) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException e) {
            throw new IllegalArgumentException(flag + ": " + why(file, e), e);
        }
    }

    private static String why(String file, IOException e) {
        return e instanceof NoSuchFileException ? file + ": there is no such file" : file + ": " + e.getMessage();
    }

    private static Optional<String> given(String flag, String variable, Map<String, String> environment) {
        return Optional.of(flag)
                .filter(f -> !f.isEmpty())
                .or(() -> Optional.ofNullable(environment.get(variable)).filter(value -> !value.isEmpty()));
    }
}
