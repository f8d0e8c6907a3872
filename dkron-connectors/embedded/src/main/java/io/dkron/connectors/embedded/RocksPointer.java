package io.dkron.connectors.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The store's file is a short text that names the folder with the data. So one rename replaces a whole store, also an
 * {@link MvStoreFile}, and a release without RocksDB finds a file that it refuses, where it would otherwise start empty.
 */
final class RocksPointer {
    /** One is in use, and the other takes the next copy. */
    private static final List<String> FOLDERS = List.of("rocksdb-a", "rocksdb-b");

    private static final int LONGEST = 200;

    private RocksPointer() {}

    private static String text(String folder) {
        return "Dkron store, engine rocksdb, form 1. Keep this file with the folder " + folder + "\n";
    }

    /** The folder that the file names; empty if it is missing or no pointer. */
    static Optional<Path> read(Path file) throws IOException {
        if (!Files.exists(file) || Files.size(file) > LONGEST) {
            return Optional.empty();
        }
        String found = Files.readString(file, StandardCharsets.ISO_8859_1);
        return FOLDERS.stream()
                .filter(folder -> text(folder).equals(found))
                .map(file::resolveSibling)
                .findFirst();
    }

    /** Writes and forces a pointer to a new, empty folder, which it returns. */
    static Path create(Path file, Path current) throws IOException {
        Path folder = unused(current).get(0);
        Folders.delete(folder);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(text(folder.getFileName().toString()).getBytes(StandardCharsets.ISO_8859_1));
            out.getFD().sync();
        }
        Folders.force(file.getParent()); // a folder without a pointer would look like a store that has lost its file
        Folders.createPrivate(folder);
        Folders.force(file.getParent());
        return folder;
    }

    /** The folders that the file does not name, whether they exist or not. */
    static List<Path> unused(Path file) throws IOException {
        Optional<Path> used = read(file);
        return FOLDERS.stream()
                .map(file::resolveSibling)
                .filter(folder -> !used.equals(Optional.of(folder)))
                .toList();
    }
}
