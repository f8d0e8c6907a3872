package io.dkron.agent.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Credentials of AWS, which sign requests to EC2 by Signature Version 4. Immutable. */
record AwsKeys(String id, String secret, String session) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";

    /** The headers for a POST of that body to the host's root. */
    Map<String, String> sign(String host, String region, String body, Instant now) {
        String time = TIME.format(now);
        SortedMap<String, String> headers = new TreeMap<>(Map.of("host", host, "x-amz-date", time));
        if (!session.isEmpty()) {
            headers.put("x-amz-security-token", session);
        }
        String names = String.join(";", headers.keySet());
        StringBuilder request = new StringBuilder("POST\n/\n\n");
        headers.forEach((name, value) -> request.append(name + ":" + value + "\n"));
        request.append("\n" + names + "\n" + sha256(body));
        String scope = time.substring(0, 8) + "/" + region + "/ec2/aws4_request";
        byte[] key = ("AWS4" + secret).getBytes(UTF_8);
        for (String part : scope.split("/")) {
            key = hmac(key, part);
        }
        byte[] signature = hmac(key, String.join("\n", ALGORITHM, time, scope, sha256(request.toString())));
        headers.remove("host"); // the client sets it
        headers.put(
                "authorization",
                ALGORITHM + " Credential=" + id + "/" + scope + ", SignedHeaders=" + names + ", Signature="
                        + HexFormat.of().formatHex(signature));
        return headers;
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }

    @Override
    public String toString() {
        return id;
    }
}
