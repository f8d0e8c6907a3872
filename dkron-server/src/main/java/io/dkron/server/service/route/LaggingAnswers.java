package io.dkron.server.service.route;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Requests that are answered before this node's copy shows their change (protocol P25). Whoever writes the answer takes
 * them from here. If too many are left, the oldest are dropped. Safe for many threads.
 */
public final class LaggingAnswers {
    private static final int MOST = 1_000;

    private final Set<String> requests = new LinkedHashSet<>();

    /** The answer to the request with this id is ahead of this node's copy. */
    public synchronized void add(String request) {
        if (requests.size() == MOST) {
            requests.remove(requests.iterator().next());
        }
        requests.add(request);
    }

    /** Whether the request was added; removes it. */
    public synchronized boolean take(String request) {
        return requests.remove(request);
    }
}
