package io.dkron.agent.run;

import io.dkron.core.executor.RunContext.OutputSink;
import io.dkron.core.job.SecretMatcher;
import io.dkron.core.job.SecretValues;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Writes an output without the secrets of its run, also where they come in several parts: it holds back what may be the
 * beginning of one. Safe for many threads.
 */
public final class MaskedOutput implements OutputSink {
    private static final byte[] MASK = SecretValues.MASK.getBytes(StandardCharsets.US_ASCII);

    private final OutputSink output;
    private final SecretMatcher secrets;
    private byte[] held = new byte[0];

    public MaskedOutput(OutputSink output, SecretValues secrets) {
        this.output = output;
        this.secrets = secrets.matcher();
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        byte[] all = Arrays.copyOf(held, held.length + length);
        System.arraycopy(bytes, offset, all, held.length, length);
        masked(all, false);
    }

    /** Whether bytes wait for what follows them. */
    public synchronized boolean holdsBack() {
        return held.length > 0;
    }

    /** Writes what is held back: nothing follows. */
    public synchronized void end() {
        masked(held, true);
    }

    private void masked(byte[] all, boolean last) {
        ByteArrayOutputStream clean = new ByteArrayOutputStream(all.length);
        int at = 0;
        while (at < all.length) {
            int found = secrets.match(all, at, last);
            if (found == SecretMatcher.UNDECIDED) {
                break;
            }
            if (found > 0) {
                clean.writeBytes(MASK);
                at += found;
            } else {
                clean.write(all[at++]);
            }
        }
        held = Arrays.copyOfRange(all, at, all.length);
        if (clean.size() > 0) {
            output.write(clean.toByteArray(), 0, clean.size());
        }
    }

    @Override
    public Path file() {
        return output.file();
    }

    @Override
    public void lost(String why) {
        output.lost(why);
    }
}
