package io.dkron.kubernetes.login;

import java.time.Instant;

/**
 * What proves the node's identity. Each text may be empty.
 *
 * @param authorization the value of the header
 * @param certificate the client's chain, in PEM form like the key
 */
record ApiCredential(String authorization, String certificate, String key, Instant expiry) {

    /** @param source of the token, for the message */
    static String bearer(String token, String source) throws LoginException {
        String stripped = token.strip();
        if (!stripped.matches("[ -~]+")) { // the JDK would refuse the header with a message that quotes it
            throw new LoginException(source + " is empty, or has characters that a token cannot have");
        }
        return "Bearer " + stripped;
    }

    boolean isEmpty() {
        return authorization.isEmpty() && certificate.isEmpty();
    }

    @Override
    public String toString() {
        return "ApiCredential[expiry=" + expiry + "]";
    }
}
