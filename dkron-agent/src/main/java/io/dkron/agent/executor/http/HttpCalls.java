package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallRun;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.util.concurrent.ThreadPoolExecutor;

/** The client and threads of all runs. Safe for many threads. */
final class HttpCalls implements AutoCloseable {
    private final HttpTransport transport;
    /** One thread: an expression and the text that it searches are in memory for one run at a time. */
    private final ThreadPoolExecutor matching = DaemonThreads.pool(DaemonThreads.numbered("dkron-http-match"), 1);

    HttpCalls(EnvironmentProxies proxies) {
        transport = new HttpTransport(proxies, OutboundTls.JDK, IdleConnectionPool.MAX_IDLE);
    }

    Run start(RunContext context) {
        try {
            HttpJob job = context.order().variables().isTask()
                    ? TaskRequests.of(context.order(), context.clock().instant())
                    : HttpJob.of(context.order().config(), context.order().timeout());
            CallRun run = new CallRun(context, job.text(), job.timeout());
            new HttpExchange(run, job, transport, matching).begin();
            return run;
        } catch (BadConfigException e) {
            return CallRun.failed(context, e.getMessage());
        }
    }

    @Override
    public void close() {
        transport.close();
        matching.shutdown();
    }
}
