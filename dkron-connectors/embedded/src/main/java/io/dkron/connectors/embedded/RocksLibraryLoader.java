package io.dkron.connectors.embedded;

import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library from a copy of its own, which it deletes at once. A JVM loads a file only for one class loader,
 * so a shared copy would fail after a redeployment. RocksDB's own loader tries only one folder, and leaves its copy after a kill.
 */
final class RocksLibraryLoader {
    private static final String FOLDER_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private static boolean loaded;

    private RocksLibraryLoader() {}

    /**
     * @param fallback is tried if the temporary folder is read-only or allows no execution
     * @throws StoreException if there is no library for this platform, or it cannot be loaded
     */
    static synchronized void load(Path fallback) {
        List<Path> folders = new ArrayList<>(List.of(Path.of(System.getProperty("java.io.tmpdir")), fallback));
        Optional.ofNullable(System.getenv(FOLDER_VARIABLE))
                .filter(chosen -> !chosen.isEmpty())
                .ifPresent(chosen -> folders.add(0, Path.of(chosen)));
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < folders.size() && !loaded; i++) {
            try {
                loadThrough(folders.get(i));
            } catch (IOException | LinkageError | UnsupportedOperationException e) {
                failures.add(folders.get(i) + ": " + e);
            }
        }
        if (!loaded) {
            throw new StoreException("the native library of RocksDB cannot be loaded (" + String.join("; ", failures)
                    + "). It needs libstdc++, and a writable folder that allows execution, which " + FOLDER_VARIABLE
                    + " can name");
        }
    }

    private static void loadThrough(Path parent) throws IOException {
        String resource = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream packed = Environment.class.getResourceAsStream("/" + resource)) {
            if (packed == null) {
                throw new IOException(resource + " is not in this build");
            }
            Path folder = Files.createTempDirectory(parent, "dkron-native-").toAbsolutePath();
            try {
                Files.copy(packed, folder.resolve(Environment.getJniLibraryFileName("rocksdbjni")));
                RocksDB.loadLibrary(List.of(folder.toString()));
                loaded = true;
            } finally {
                Folders.delete(folder);
            }
        }
    }
}
