package io.dkron.cli.backup;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.core.backup.BackupReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dkron backup}. */
@Command(name = "backup", description = "Save all data of a running cluster to a file.")
public final class BackupCommand extends ApiCommand {
    @Parameters(
            paramLabel = "<file>",
            description = "replaced only by a complete backup, and readable only for you; - for standard output")
    private String file;

    public BackupCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (file.equals("-")) {
            download(api, this::bytes);
            return OK;
        }
        try (PendingFile target = PendingFile.replacing(Path.of(file))) {
            download(api, target::append);
            target.commit();
            out().println("backup written to " + file + " (" + target.size() + " bytes)");
        }
        return OK;
    }

    /** The status 200 comes before the data, so only the file's end tells that the backup is complete. */
    private static void download(ApiClient api, Consumer<byte[]> target) {
        api.read(Call.get("/v1/backup").with("Accept", "application/gzip, application/json"), body -> {
            try {
                BackupReader.verify(new Tee(body, target));
            } catch (IOException e) {
                throw new IllegalStateException(
                        "the backup is incomplete, since the connection broke: " + e.getMessage(), e);
            }
        });
    }

    /** Passes on a copy of all that is read. */
    private static final class Tee extends FilterInputStream {
        private final Consumer<byte[]> copy;

        Tee(InputStream in, Consumer<byte[]> copy) {
            super(in);
            this.copy = copy;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            if (count > 0) {
                copy.accept(Arrays.copyOfRange(into, offset, offset + count));
            }
            return count;
        }
    }
}
