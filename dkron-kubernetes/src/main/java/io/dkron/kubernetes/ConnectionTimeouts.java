package io.dkron.kubernetes;

import java.time.Duration;

/**
 * The time limits of a connection. Tests shorten them.
 *
 * @param call for the head of a response, and again for its body
 * @param login for a login program
 * @param watch after which the API server is asked to end a watch
 * @param retryAfter the longest delay that a response can ask for
 */
record ConnectionTimeouts(Duration call, Duration login, Duration watch, Duration retryAfter) {
    static final ConnectionTimeouts DEFAULT = new ConnectionTimeouts(
            ClientFactory.CALL_TIMEOUT, Duration.ofMinutes(1), Duration.ofSeconds(30), Duration.ofMinutes(1));
}
