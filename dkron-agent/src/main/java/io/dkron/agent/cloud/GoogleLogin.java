package io.dkron.agent.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.platform.Platform;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Google's default credentials: the key of a service account, the login of {@code gcloud}, or the machine's account.
 *
 * @param file in place of the one that the environment names
 */
public record GoogleLogin(CloudClient client, Optional<String> file) {
    private static final String TOKENS = "https://oauth2.googleapis.com/token";
    private static final int LASTS_SECONDS = 600;

    /** A new access token. Blocks. */
    public String token() throws IOException {
        Optional<Tree> account = account();
        String answer =
                account.isPresent() ? exchange(account.get()) : metadata("instance/service-accounts/default/token");
        return Tree.ofJson(answer).text("access_token");
    }

    String project() throws IOException {
        String named = account().map(account -> account.text("project_id")).orElse("");
        return named.isEmpty() ? metadata("project/project-id").strip() : named;
    }

    private Optional<Tree> account() throws IOException {
        Optional<Path> found = file.or(() -> client.variable("GOOGLE_APPLICATION_CREDENTIALS"))
                .map(Path::of)
                .or(() -> client.variable(Platform.homeVariable())
                        .map(home -> Path.of(home, ".config/gcloud/application_default_credentials.json"))
                        .filter(Files::exists));
        try {
            return found.isEmpty() ? Optional.empty() : Optional.of(Tree.ofJson(Files.readString(found.get())));
        } catch (IOException e) {
            throw new IOException(found.orElseThrow() + " is no readable JSON file with credentials", e);
        }
    }

    private String exchange(Tree account) throws IOException {
        String url = account.text("token_uri").isEmpty() ? TOKENS : account.text("token_uri");
        Map<String, String> grant = switch (account.text("type")) {
            case "service_account" ->
                Map.of(
                        "grant_type",
                        "urn:ietf:params:oauth:grant-type:jwt-bearer",
                        "assertion",
                        assertion(account, url));
            case "authorized_user" ->
                Map.of(
                        "grant_type",
                        "refresh_token",
                        "client_id",
                        account.text("client_id"),
                        "client_secret",
                        account.text("client_secret"),
                        "refresh_token",
                        account.text("refresh_token"));
            default ->
                throw new IOException("credentials of type \"" + account.text("type")
                        + "\" are not supported, only service_account and authorized_user");
        };
        return client.send(CloudClient.post(url, CloudClient.form(grant)));
    }

    private static String assertion(Tree account, String audience) throws IOException {
        long now = Instant.now().getEpochSecond();
        ByteArrayOutputStream claims = new ByteArrayOutputStream();
        try (JsonOut out = Json.writer(claims)) {
            out.startObject()
                    .text("iss", account.text("client_email"))
                    .text("aud", audience)
                    .text("scope", "https://www.googleapis.com/auth/cloud-platform")
                    .number("iat", now)
                    .number("exp", now + LASTS_SECONDS)
                    .endObject();
        }
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String signed = base64.encodeToString(Json.write(Map.of("alg", "RS256", "typ", "JWT"))) + "."
                + base64.encodeToString(claims.toByteArray());
        try {
            byte[] key =
                    Base64.getMimeDecoder().decode(account.text("private_key").replaceAll("-----[A-Z ]+-----", ""));
            Signature rsa = Signature.getInstance("SHA256withRSA");
            rsa.initSign(KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(key)));
            rsa.update(signed.getBytes(UTF_8));
            return signed + "." + base64.encodeToString(rsa.sign());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("private_key of the service account is no RSA key", e);
        }
    }

    private String metadata(String path) throws IOException {
        String host = client.variable("GCE_METADATA_HOST").orElse("metadata.google.internal");
        try {
            return client.metadata(CloudClient.to("http://" + host + "/computeMetadata/v1/" + path)
                    .header("Metadata-Flavor", "Google"));
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; outside of Google's cloud set GOOGLE_APPLICATION_CREDENTIALS", e);
        }
    }
}
