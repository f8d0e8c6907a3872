package io.dkron.agent.executor.http;

import java.util.Optional;

/**
 * Receives one response. The methods are called one at a time, in order, and may block: the server is then slowed down.
 * None is called after the request was aborted.
 */
interface ResponseHandler {
    /** Status, and the first value of the headers that matter here. */
    record Head(int status, Optional<String> location, String contentType, String contentEncoding, String retryAfter) {}

    void onHead(Head head);

    /** The next part of the body, without transfer coding. */
    void onData(byte[] bytes);

    /** The body is complete, and the connection closed or free for another request. */
    void onEnd();

    /** There was no response, it broke off, or another method threw. */
    void onFailure(Exception error);
}
