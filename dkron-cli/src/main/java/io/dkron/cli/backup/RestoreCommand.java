package io.dkron.cli.backup;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron restore}. */
@Command(name = "restore", description = "Load a file of dkron backup into a running cluster.")
public final class RestoreCommand extends ApiCommand {
    private static final String ROUTE = "/v1/restore/backup";

    @Parameters(paramLabel = "<file>", description = "the backup; - for standard input")
    private String file;

    @Option(names = "--replace", description = "delete the cluster's data; without it, a cluster with data is refused")
    private boolean replace;

    @Option(names = "--dry-run", description = "only check that the backup can be restored")
    private boolean dryRun;

    @Option(
            names = "--suspended",
            description = "start no run or task and send no notification until dkron resume --all")
    private boolean suspended;

    @Option(
            names = "--ignore-missing-keys",
            description = "restore secrets even if a server lacks their key; set them again afterwards")
    private boolean ignoreMissingKeys;

    public RestoreCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        try {
            if (file.equals("-") || isPipe(Path.of(file))) {
                restoreCopy(api);
            } else {
                restore(api, Path.of(file));
            }
            return OK;
        } catch (BackupException | IOException e) {
            failed(file + ": " + Safe.text(reason(e)));
            return FAILED;
        }
    }

    private static boolean isPipe(Path path) {
        return Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
    }

    private static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "there is no such file";
        }
        return e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
    }

    /** The backup is read twice, which a pipe does not allow. */
    private void restoreCopy(ApiClient api) throws IOException {
        Path copy = PrivateFiles.temporary("dkron-restore-", ".gz");
        copy.toFile().deleteOnExit(); // for Ctrl-C
        try {
            try (OutputStream out = Files.newOutputStream(copy)) {
                if (file.equals("-")) {
                    surroundings().in().transferTo(out);
                } else {
                    Files.copy(Path.of(file), out);
                }
            }
            restore(api, copy);
        } finally {
            Files.delete(copy);
        }
    }

    private void restore(ApiClient api, Path backup) throws IOException {
        BackupReader.verify(Files.newInputStream(backup));
        requireAccess(api);
        String query = "?replace=" + replace + "&dry_run=" + dryRun + "&ignore_missing_keys=" + ignoreMissingKeys
                + (suspended ? "&suspended=true" : "");
        try {
            print(api.upload(Call.post(ROUTE + query).with("Content-Type", "application/gzip"), backup)
                    .object());
        } catch (ApiException e) {
            if (e.type().equals("unreachable") || e.type().isEmpty()) { // the latter is a proxy's error page
                throw new IllegalStateException(
                        "the restore was not confirmed (" + (e.status() == 0 ? e.detail() : "status " + e.status())
                                + "). Is the file larger than http-max-restore or a proxy's limit? Otherwise it may"
                                + " still be running; if /health/ready keeps reporting it, run it again",
                        e);
            }
            throw e;
        }
    }

    /** A refusal in the middle of an upload cannot be read, so an empty upload goes first. */
    private static void requireAccess(ApiClient api) {
        try {
            api.ask(Call.post(ROUTE + "?dry_run"));
        } catch (ApiException e) {
            if (!e.type().equals("invalid-backup")) {
                throw e;
            }
        }
    }

    private void print(Map<String, Object> summary) {
        out().println((dryRun ? "would restore" : "restored") + " the backup of "
                + when().zoned(Instant.parse(Fields.text(summary, "taken"))));
        new RestoreFormatter(dryRun, suspended).lines(summary).forEach(line -> out().println(Safe.text(line)));
        List<String> locked = Fields.strings(summary, "locked_secrets");
        if (!locked.isEmpty()) {
            err().println("dkron: warning: a server lacks the key of these secrets; set them again: "
                    + Safe.text(String.join(", ", locked)));
        }
    }
}
