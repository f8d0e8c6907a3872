package io.dkron.connectors.backends;

import io.dkron.core.store.Connector;
import io.dkron.core.store.LocalStore;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;

/**
 * The backends that are packed with this program. Each is unpacked and loaded only when it is requested. Safe for many
 * threads.
 */
public final class Backends {
    private final Function<String, InputStream> files;
    private final Map<String, String> archives;

    private Backends(Function<String, InputStream> files, Map<String, String> archives) {
        this.files = files;
        this.archives = archives;
    }

    /** The backends packed beside this class. @throws StoreException if their index cannot be read */
    public static Backends packed() {
        return of(name -> Backends.class.getResourceAsStream(name));
    }

    /**
     * @param files opens the index or an archive by name; returns null if it is missing
     * @throws StoreException when the index cannot be read
     */
    static Backends of(Function<String, InputStream> files) {
        try (InputStream index = files.apply("index")) {
            if (index == null) {
                return new Backends(files, Map.of());
            }
            Map<String, String> archives = new LinkedHashMap<>();
            new String(index.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(line -> read(line, archives));
            return new Backends(files, Collections.unmodifiableMap(archives));
        } catch (IOException e) {
            throw new StoreException("the index of backends cannot be read: " + e.getMessage(), e);
        }
    }

    /** {@code archive: name name}. */
    private static void read(String line, Map<String, String> archives) {
        String[] parts = line.split(":", 2);
        if (parts.length != 2) {
            throw new StoreException("the index of backends is damaged: " + line);
        }
        for (String name : parts[1].trim().split("\\s+")) {
            archives.put(name, parts[0].trim());
        }
    }

    /** The names of the backends, in the order of the index. */
    public Set<String> names() {
        return archives.keySet();
    }

    /**
     * Checks that the archive of a backend is in this build, without unpacking it. Names that are not in the index are
     * ignored.
     *
     * @throws StoreException if the archive is missing
     */
    public void require(String name) {
        String archive = archives.get(name);
        if (archive == null) {
            return;
        }
        try (InputStream packed = files.apply(archive + ".backend")) {
            present(packed, archive, name);
        } catch (IOException e) {
            throw new StoreException("backend " + name + ": its archive cannot be read: " + e.getMessage(), e);
        }
    }

    private static InputStream present(InputStream packed, String archive, String name) {
        if (packed == null) {
            throw new StoreException("backend " + name + ": its archive " + archive + ".backend is not in this build");
        }
        return packed;
    }

    /**
     * Loads a backend's connector, with a class loader of its own.
     *
     * @param folder where its libraries are unpacked, if that was not done yet; created if missing
     * @return empty if no backend has that name
     * @throws StoreException when it cannot be unpacked or loaded
     */
    public Optional<Connector> load(String name, Path folder) {
        Objects.requireNonNull(folder, "folder");
        return Optional.ofNullable(archives.get(name)).map(archive -> load(archive, name, folder));
    }

    private Connector load(String archive, String name, Path folder) {
        try (InputStream packed = files.apply(archive + ".backend")) {
            return find(present(packed, archive, name), archive, name, folder)
                    .orElseThrow(() -> new StoreException(
                            "backend " + name + ": its archive " + archive + ".backend holds no such connector"));
        } catch (IOException e) {
            throw new StoreException(
                    "backend " + name + ": cannot be unpacked to " + folder + ": " + e.getMessage(), e);
        }
    }

    /**
     * Loads a connector from an archive of jars, with a class loader of its own.
     *
     * @param folder where its libraries are unpacked
     * @return empty if the archive is missing or has no connector of that name
     * @throws StoreException when it cannot be unpacked or loaded
     */
    public static Optional<Connector> fromArchive(Path archive, String name, Path folder) {
        if (!Files.isRegularFile(archive)) {
            return Optional.empty();
        }
        try (InputStream packed = Files.newInputStream(archive)) {
            return find(packed, archive.getFileName().toString(), name, folder);
        } catch (IOException e) {
            throw new StoreException(
                    "backend " + name + ": " + archive + " cannot be unpacked to " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Closes the jars of one of these connectors, which Windows cannot delete before. It is unusable afterwards. */
    public static void unload(Connector connector) throws IOException {
        if (connector instanceof IsolatedConnector isolated && isolated.loader() instanceof BackendLoader loader) {
            loader.close();
        }
    }

    /** The embedded store behind a client of one of these connectors; empty for any other store. */
    public static Optional<LocalStore> local(StoreClient client) {
        return client instanceof IsolatedConnector.Client isolated && isolated.client() instanceof LocalStore local
                ? Optional.of(local)
                : Optional.empty();
    }

    private static Optional<Connector> find(InputStream packed, String archive, String name, Path folder)
            throws IOException {
        BackendLoader loader =
                new BackendLoader(BackendArchive.unpack(folder, archive, packed), Backends.class.getClassLoader());
        return ServiceLoader.load(Connector.class, loader).stream()
                .map(ServiceLoader.Provider::get)
                .filter(connector -> connector.names().contains(name))
                .findFirst()
                .map(connector -> new IsolatedConnector(connector, loader));
    }
}
