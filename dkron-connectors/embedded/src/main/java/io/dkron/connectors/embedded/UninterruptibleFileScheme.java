package io.dkron.connectors.embedded;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;

/** Lets MVStore open {@link UninterruptibleFile}s. Public because MVStore creates instances by reflection. */
public class UninterruptibleFileScheme extends FilePathWrapper {
    private static final String NAME = "steady";
    private static final Map<String, FileOverlay> VIEWS = new ConcurrentHashMap<>();

    static {
        FilePath.register(new UninterruptibleFileScheme());
    }

    @Override
    public String getScheme() {
        return NAME;
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        String name = getBase().toString();
        FileOverlay view = VIEWS.get(name);
        // Only what MVStore writes gets a checksum. A torn commit that is written again must keep its wrong one.
        return view == null
                ? new UninterruptibleFile(name, mode, FileOverlay.plain(), unchanged -> {})
                : new UninterruptibleFile(name, mode, view, CommitChecksum::add);
    }

    /** Opens an existing file for reading and writing. */
    static FileChannel open(Path path) throws IOException {
        return FilePath.get(NAME + ":" + path).open("rw");
    }

    /**
     * Opens a path as such a file, with a {@link FileOverlay} of its content. Commits get a {@link CommitChecksum}.
     *
     * @param open opens the file by the name that it gets
     */
    static <R> R viewing(Path path, FileOverlay view, Function<String, R> open) {
        String name = path.toString();
        if (VIEWS.putIfAbsent(name, view) != null) {
            throw new IllegalStateException(name + " is being opened already");
        }
        try {
            return open.apply(NAME + ":" + name);
        } finally {
            VIEWS.remove(name);
        }
    }
}
