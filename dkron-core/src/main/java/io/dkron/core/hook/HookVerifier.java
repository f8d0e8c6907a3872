package io.dkron.core.hook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.JobHook;
import io.dkron.core.text.Digests;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Checks that a sender knows a hook's secret, and finds what identifies its delivery (protocol P33). It never parses
 * JSON, and compares in constant time. Pure.
 */
public final class HookVerifier {
    /** As in the reference libraries of Standard Webhooks. */
    private static final Duration TOLERANCE = Duration.ofMinutes(5);

    private static final String KEY_PREFIX = "whsec_";
    private static final String HMAC = "HmacSHA256";
    private static final String SHA256 = "sha256=";
    private static final String BODY = "body";
    private static final Pattern BODY_IDENTITY = Pattern.compile(BODY + "-\\p{XDigit}+$");

    /** The result of a check. */
    public sealed interface Verdict {
        /** @param identity the same for each repetition of the delivery; empty if repetitions cannot be recognised */
        record Authentic(Optional<String> identity) implements Verdict {}

        /** @param reason for the operator; the sender must not learn it */
        record Refused(String reason) implements Verdict {}
    }

    private HookVerifier() {}

    public static Verdict verify(JobHook.Scheme scheme, String secret, HookRequest request, Instant now) {
        // A secret that was read from a file often ends with a line break, which the sender's copy lacks.
        String shared = secret.strip();
        if (shared.isEmpty()) {
            return new Verdict.Refused("the secret is empty");
        }
        return switch (scheme) {
            case GITHUB -> github(shared, request);
            case STANDARD -> standard(shared, request, now);
            case TOKEN -> token(shared, request);
        };
    }

    /** Only the body is signed, so a replay could carry any delivery id. */
    private static Verdict github(String secret, HookRequest request) {
        // GitHub and Gitea put SHA-1 into X-Hub-Signature, which never matches; Bitbucket puts SHA-256 there.
        Optional<String> signature = request.header("X-Hub-Signature-256")
                .or(() -> request.header("X-Gitea-Signature").map(hex -> SHA256 + hex))
                .or(() -> request.header("X-Hub-Signature"));
        if (signature.isEmpty()) {
            return new Verdict.Refused(
                    "the header X-Hub-Signature-256, X-Gitea-Signature or X-Hub-Signature is missing");
        }
        Predicate<byte[]> isSigned = bytes ->
                same(SHA256 + HexFormat.of().formatHex(hmac(secret.getBytes(UTF_8), "", bytes)), signature.get());
        return isSigned.test(request.body()) ? identifiedBy(BODY, request.body()) : giteaForm(request.body(), isSigned);
    }

    /** Gitea signs the JSON within its form. That JSON is the identity, since a replay could encode the form otherwise. */
    private static Verdict giteaForm(byte[] body, Predicate<byte[]> isSigned) {
        try {
            byte[] json = HookPayloadReader.withoutForm(body);
            // Only an object, so that a form signed by GitHub cannot come again within another form.
            return json.length > 0 && json[0] == '{' && isSigned.test(json)
                    ? identifiedBy(BODY, json)
                    : new Verdict.Refused("the signature is wrong");
        } catch (IllegalArgumentException notAForm) {
            return new Verdict.Refused("the signature is wrong, and the form is malformed");
        }
    }

    private static Verdict standard(String secret, HookRequest request, Instant now) {
        Optional<String> id = request.header("webhook-id");
        Optional<String> time = request.header("webhook-timestamp").filter(text -> text.matches("\\d{1,12}"));
        Optional<String> signatures = request.header("webhook-signature");
        if (id.isEmpty() || time.isEmpty() || signatures.isEmpty()) {
            return new Verdict.Refused("webhook-id, webhook-timestamp or webhook-signature is missing or malformed");
        }
        String expected;
        try {
            expected = standardSignature(secret, id.get(), time.get(), request.body());
        } catch (IllegalArgumentException notAKey) {
            return new Verdict.Refused("the secret is not a key in base64, as in " + KEY_PREFIX + "…");
        }
        // While a sender changes its key, it sends a signature for each.
        if (Stream.of(signatures.get().split(" ")).noneMatch(given -> same(expected, given))) {
            return new Verdict.Refused("the signature is wrong");
        }
        Duration offset = Duration.between(Instant.ofEpochSecond(Long.parseLong(time.get())), now)
                .abs();
        return offset.compareTo(TOLERANCE) > 0
                ? new Verdict.Refused("webhook-timestamp is " + offset.toSeconds() + " s off this server's clock")
                : identifiedBy("id", id.get().getBytes(UTF_8));
    }

    /**
     * The header {@code webhook-signature} of Standard Webhooks 1.0.0.
     *
     * @throws IllegalArgumentException if the secret is not a key in base64
     */
    public static String standardSignature(String secret, String id, String timestamp, byte[] body) {
        byte[] key = Base64.getDecoder()
                .decode(secret.startsWith(KEY_PREFIX) ? secret.substring(KEY_PREFIX.length()) : secret);
        return "v1," + Base64.getEncoder().encodeToString(hmac(key, id + "." + timestamp + ".", body));
    }

    private static Verdict token(String secret, HookRequest request) {
        Optional<String> token = request.token();
        if (token.isEmpty()) {
            return new Verdict.Refused("there is no token in Authorization: Bearer or X-Gitlab-Token");
        }
        if (!same(secret, token.get())) {
            return new Verdict.Refused("the token is wrong");
        }
        return request.header("Idempotency-Key")
                .map(key -> identifiedBy("id", key.getBytes(UTF_8)))
                .orElseGet(() -> request.body().length == 0
                        ? new Verdict.Authentic(Optional.empty())
                        : identifiedBy(BODY, request.body()));
    }

    /** Whether {@code hook.dedupe} applies to the delivery with this identity, or with a request id that ends in it. */
    public static boolean dedupeApplies(JobHook hook, String identity) {
        return hook.verify() == JobHook.Scheme.TOKEN
                && BODY_IDENTITY.matcher(identity).find();
    }

    private static Verdict identifiedBy(String what, byte[] bytes) {
        return new Verdict.Authentic(Optional.of(what + "-" + Digests.hex(bytes, 16)));
    }

    /** Compares digests, so that the time tells nothing about the length of a token either. */
    private static boolean same(String expected, String given) {
        return MessageDigest.isEqual(Digests.sha256(expected.getBytes(UTF_8)), Digests.sha256(given.getBytes(UTF_8)));
    }

    private static byte[] hmac(byte[] key, String head, byte[] body) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            mac.update(head.getBytes(UTF_8));
            return mac.doFinal(body);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + HMAC, e);
        }
    }
}
