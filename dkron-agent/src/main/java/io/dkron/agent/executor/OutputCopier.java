package io.dkron.agent.executor;

import io.dkron.agent.platform.CodePage;
import io.dkron.agent.run.MaskedOutput;
import io.dkron.core.executor.RunContext.OutputSink;
import io.dkron.core.job.SecretValues;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Copies what a process prints from its pipe to the run's output. Thread-safe. */
final class OutputCopier implements Runnable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    /** As much as a pipe holds, so one read gets all that an ended process has left in it. */
    private static final int BUFFER_BYTES = 65_536;

    private final InputStream pipe;
    private final MaskedOutput output;
    private final Optional<OutputStream> decoder;
    private final CountDownLatch ended = new CountDownLatch(1);
    private boolean finished;

    OutputCopier(InputStream pipe, OutputSink sink, SecretValues secrets, Optional<CodePage> codePage) {
        this.pipe = pipe;
        this.output = new MaskedOutput(sink, secrets);
        this.decoder = codePage.map(page -> page.decoder(bytes -> output.write(bytes, 0, bytes.length)));
    }

    /** Reads on after {@link #finish}, so that a process left behind does not block. */
    @Override
    public void run() {
        try (pipe) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = pipe.read(buffer); length >= 0; length = pipe.read(buffer)) {
                write(buffer, length);
            }
        } catch (IOException e) {
            output.lost("it could not be read: " + e.getMessage());
        } finally {
            ended.countDown();
        }
    }

    private synchronized void write(byte[] bytes, int length) throws IOException {
        if (finished) {
            return;
        }
        if (decoder.isPresent()) {
            decoder.get().write(bytes, 0, length);
        } else {
            output.write(bytes, 0, length);
        }
    }

    /** Call when the first process has ended. Waits briefly for the rest, and drops what comes later. */
    void finish() throws InterruptedException, IOException {
        if (!ended.await(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            output.lost("a process still had the output open after the run, and what it prints later is not kept");
        }
        synchronized (this) {
            finished = true;
            if (decoder.isPresent()) {
                decoder.get().close();
            }
            output.end();
        }
    }
}
