package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallRun;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.executor.Run.StopReason;
import io.dkron.core.text.Re2;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The requests of one run, one after another. Each gives up its connection at its end, whether its response was read, was
 * not needed, or did not come in time.
 */
final class HttpExchange {
    private static final long MAX_RETRY_AFTER_SECONDS = Duration.ofDays(1).toSeconds();

    private final CallRun run;
    private final HttpJob job;
    private final HttpTransport transport;
    private final Executor matching;

    /** @param matching searches responses for expressions */
    HttpExchange(CallRun run, HttpJob job, HttpTransport transport, Executor matching) {
        this.run = run;
        this.job = job;
        this.transport = transport;
        this.matching = matching;
    }

    /** Returns at once; the run ends with the last response. */
    void begin() {
        try {
            if (!job.remarks().isEmpty()) {
                run.print(job.remarks());
            }
            new Request(HttpStep.first(job, run.context())).send();
        } catch (UncheckedIOException e) {
            run.fail(e.getMessage());
        }
    }

    private boolean isTask() {
        return run.context().order().variables().isTask();
    }

    /** Tells the leader whether and when an unexpected response is retried. */
    private void describeRetry(ResponseHandler.Head head) {
        if (job.codes().accept(head.status())) {
            return;
        }
        if (job.isFinal(head.status())) {
            run.context().describe(RunDetails.RETRY, RunDetails.NEVER);
        } else if (isTask()) {
            long seconds =
                    RetryAfter.seconds(head.retryAfter(), run.context().clock().instant());
            if (seconds > 0) {
                run.context()
                        .describe(RunDetails.RETRY_AFTER, Long.toString(Math.min(seconds, MAX_RETRY_AFTER_SECONDS)));
            }
        }
    }

    private void judge(ResponseBody body) {
        if (!job.codes().accept(body.status())) {
            run.fail("received response code does not match the expected code: " + body.status() + ", expected "
                    + job.codes().text());
        } else if (body.copy().isEmpty()) {
            run.succeed();
        } else {
            try {
                matching.execute(() -> match(body.copy().get(), body.unsupportedEncoding()));
            } catch (RejectedExecutionException e) {
                run.stop(StopReason.NODE_STOP);
            }
        }
    }

    private void match(ResponseCopy copy, Optional<String> unsupportedEncoding) {
        try {
            Re2.Result result = copy.search(job.expression().orElseThrow());
            if (result == Re2.Result.MATCH) {
                run.succeed();
            } else if (result == Re2.Result.TOO_COMPLEX) {
                run.fail(
                        "the response cannot be compared with expectBody: it takes too much work; simplify the expression");
            } else {
                run.fail("received response body did not match the expected body"
                        + (copy.isWhole() ? "" : " in its first " + ResponseCopy.MOST + " bytes")
                        + unsupportedEncoding
                                .map(name ->
                                        "; its Content-Encoding " + name + " is not supported, only gzip or deflate")
                                .orElse(""));
            }
        } catch (IOException | RuntimeException e) {
            run.fail("the response cannot be compared with expectBody: " + e.getMessage());
        }
    }

    private final class Request implements ResponseHandler {
        private final HttpStep step;
        private Runnable abort = () -> {};
        private Optional<ResponseBody> body = Optional.empty();

        Request(HttpStep step) {
            this.step = step;
        }

        void send() {
            try {
                HttpTransport.Call call = transport.prepare(step, job.tls(), this);
                abort = call::abort;
                run.aborting(abort);
                call.start();
            } catch (BadConfigException e) {
                run.fail(e.getMessage());
            } catch (RejectedExecutionException e) {
                run.stop(StopReason.NODE_STOP);
            } catch (RuntimeException e) { // the client's; the run must not go on without a request
                onFailure(e);
            }
        }

        @Override
        public void onHead(Head head) {
            try {
                Optional<HttpStep> next = step.after(head.status(), head.location());
                Optional<String> harm = job.followsAllRedirects()
                        ? Optional.empty()
                        : next.flatMap(to -> step.lossByRedirect(head.status(), to));
                if (harm.isPresent() && !job.codes().accept(head.status())) {
                    describeRetry(head);
                    run.fail("the redirect " + head.status() + " would " + harm.get()
                            + ": correct the url, or add the code to expectCode");
                } else if (next.isPresent() && harm.isEmpty()) {
                    abort.run();
                    new Request(next.get()).send();
                } else {
                    describeRetry(head);
                    body = Optional.of(
                            new ResponseBody(run, head, job.expression().isPresent()));
                }
            } catch (BadConfigException e) {
                run.fail(e.getMessage());
            } catch (IOException e) {
                run.fail("the response cannot be kept: " + e.getMessage());
            }
        }

        @Override
        public void onData(byte[] bytes) {
            body.ifPresent(response -> response.add(bytes));
        }

        @Override
        public void onEnd() {
            body.filter(ResponseBody::end).ifPresent(HttpExchange.this::judge);
        }

        @Override
        public void onFailure(Exception error) {
            if (FailureText.isShutdown(error)) {
                run.stop(StopReason.NODE_STOP);
            } else {
                run.fail(FailureText.text(step, error));
            }
        }
    }
}
