package io.dkron.cli.client;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What {@code dkron login} got from each server, in a file that only the user can read. */
public final class SavedLogins {
    private final Path file;

    private SavedLogins(Path file) {
        this.file = file;
    }

    /** Those of the user whose home directory the variables name; empty if they name none. */
    public static Optional<SavedLogins> of(Map<String, String> environment) {
        return Optional.ofNullable(environment.get(Platform.homeVariable()))
                .filter(home -> !home.isEmpty())
                .map(home -> new SavedLogins(Path.of(home, ".dkron", "logins.json")));
    }

    /** The cookie of the user's session with this server. @throws IllegalArgumentException if the file is unreadable */
    public Optional<String> cookie(URI server) {
        return Optional.of(Fields.text(read(), server.toString())).filter(cookie -> !cookie.isEmpty());
    }

    /** @throws IOException if it cannot be written; nothing has changed then */
    public void save(URI server, String cookie) throws IOException {
        Map<String, Object> all = new TreeMap<>(read());
        all.put(server.toString(), cookie);
        write(all);
    }

    /** @throws IOException as for {@link #save} */
    public void remove(URI server) throws IOException {
        Map<String, Object> all = new TreeMap<>(read());
        if (all.remove(server.toString()) != null) {
            write(all);
        }
    }

    private Map<String, Object> read() {
        try {
            return Files.exists(file) ? Json.readObject(Files.readAllBytes(file)) : Map.of();
        } catch (IOException | InvalidInputException e) {
            throw new IllegalArgumentException(file + ": cannot be read; delete it, and log in again", e);
        }
    }

    private void write(Map<String, Object> all) throws IOException {
        if (!Files.isDirectory(file.getParent())) {
            PrivateFiles.folder(file.getParent());
        }
        Path fresh = PrivateFiles.temporary(file.getParent(), "logins", ".new");
        Files.write(fresh, Json.write(all));
        Platform.files().replace(fresh, file);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
