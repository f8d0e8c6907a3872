package io.dkron.agent.executor.http;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.executor.call.CallRun;
import io.dkron.core.text.Re2;
import io.dkron.core.text.StepBudget;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The first part of a response, kept on disk until an expression was searched for in it, so that many responses at once
 * need no memory. Deleted when its run ends. Safe for many threads.
 */
final class ResponseCopy {
    /** How many bytes are searched for an expression. */
    static final int MOST = 4 << 20;

    /** One thread searches for all runs of the node, so a search must end well within their usual timeout. */
    private static final long MAX_SEARCH_STEPS = 2_000_000_000;

    private static final Logger LOG = System.getLogger(ResponseCopy.class.getName());

    private final Path file;
    private final OutputStream out;
    private long size;

    private ResponseCopy(Path file) throws IOException {
        this.file = file;
        this.out = Files.newOutputStream(PrivateFiles.file(file));
    }

    static ResponseCopy of(CallRun run, Path file) throws IOException {
        ResponseCopy copy = new ResponseCopy(file);
        run.result().whenComplete((result, error) -> copy.delete());
        return copy;
    }

    synchronized void add(byte[] bytes) throws IOException {
        if (size < MOST) {
            out.write(bytes, 0, (int) Math.min(bytes.length, MOST - size));
        }
        size += bytes.length;
    }

    /** Whether the whole response is kept. */
    synchronized boolean isWhole() {
        return size <= MOST;
    }

    Re2.Result search(Re2 expression) throws IOException {
        return expression.find(new String(bytes(), StandardCharsets.UTF_8), new StepBudget(MAX_SEARCH_STEPS));
    }

    private synchronized byte[] bytes() throws IOException {
        out.close();
        return Files.readAllBytes(file);
    }

    private synchronized void delete() {
        try {
            out.close();
            Files.deleteIfExists(file);
        } catch (IOException e) { // it goes with the run's directory
            LOG.log(Level.WARNING, "file of a run not deleted file=" + file, e);
        }
    }
}
