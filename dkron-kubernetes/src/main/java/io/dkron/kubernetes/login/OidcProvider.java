package io.dkron.kubernetes.login;

import static io.dkron.kubernetes.login.KubeConfig.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.AuthProviderConfig;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.OpenIDConnectionUtils;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The {@code auth-provider} named {@code oidc}, the only one that {@code kubectl} still has. Stateless. */
final class OidcProvider {
    private static final String AUTHORITY = "idp-certificate-authority";

    /** It logs the issuer's responses. The reference keeps the level. */
    private static final Logger CLIENT_LOG = Logger.getLogger(OpenIDConnectionUtils.class.getName());

    private OidcProvider() {}

    /** @param refresh whether the API server has rejected the kubeconfig's token */
    static ApiCredential credential(KubeConfig config, boolean refresh, Duration timeout)
            throws LoginException, InterruptedException {
        AuthProviderConfig provider = config.user().getAuthProvider();
        if (!"oidc".equals(provider.getName())) {
            throw new LoginException("the auth-provider \"" + text(provider.getName())
                    + "\" is not supported; use its login program with exec");
        }
        Map<String, String> settings = new HashMap<>(Objects.requireNonNullElse(provider.getConfig(), Map.of()));
        String token = text(settings.get("id-token"));
        if ((refresh || token.isEmpty()) && settings.containsKey("refresh-token")) {
            token = refreshed(config, settings, timeout);
        }
        return new ApiCredential(
                ApiCredential.bearer(token, "the id-token of the auth-provider oidc"), "", "", Instant.MAX);
    }

    /** Like {@code kubectl}, the client writes the new tokens into the kubeconfig, since a refresh token may work only once. */
    private static String refreshed(KubeConfig config, Map<String, String> settings, Duration timeout)
            throws LoginException, InterruptedException {
        CLIENT_LOG.setLevel(Level.OFF);
        String authorities = config.pem(AUTHORITY, settings.get(AUTHORITY + "-data"), settings.get(AUTHORITY));
        settings.put(AUTHORITY + "-data", Base64.getEncoder().encodeToString(authorities.getBytes(UTF_8)));
        String failure = "the auth-provider oidc got no new id-token from its idp-issuer-url";
        try {
            String token = OpenIDConnectionUtils.resolveOIDCTokenFromAuthConfig(
                            Config.fromKubeconfig(
                                    config.context(), config.file().toFile()),
                            settings,
                            new JdkHttpClientFactory().newBuilder())
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (Objects.equals(token, settings.get("id-token"))) {
                throw new LoginException(failure + "; its refresh-token may have expired");
            }
            return text(token);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            throw new LoginException(failure + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName());
        }
    }
}
