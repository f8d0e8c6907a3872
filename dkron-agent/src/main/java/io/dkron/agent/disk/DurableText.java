package io.dkron.agent.disk;

import io.dkron.agent.platform.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Small text files that are replaced as a whole, and that only the node's own user may read. */
public final class DurableText {
    private DurableText() {}

    /**
     * Puts the text in the place of the file, forced to the disk when this returns. A reader finds the old text or the
     * new one, also after a power loss.
     */
    public static void replace(Path file, String text) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel out = FileChannel.open(
                PrivateFiles.file(fresh), StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Platform.files().replace(fresh, file);
        Platform.files().forceDirectory(file.toAbsolutePath().getParent());
    }
}
