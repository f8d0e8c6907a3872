package io.dkron.server;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * The threads that write to clients after the request's own thread has returned. They never serve a request themselves:
 * Liberty leaves a request's state on the threads of its pool, and uses it for whatever response such a thread touches
 * next. Now and then that makes an empty 200 of an answer. They are also apart from the engine's threads, since a client
 * that does not read holds one.
 */
final class AnswerThreads {
    private AnswerThreads() {}

    /** @param timer lets answers that wait behind slow clients get further threads */
    static EngineThreads of(ThreadFactory container, ScheduledExecutorService timer) {
        return EngineThreads.growingBy(timer, container);
    }
}
