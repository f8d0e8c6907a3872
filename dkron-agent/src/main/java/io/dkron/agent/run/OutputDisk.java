package io.dkron.agent.run;

import io.dkron.agent.disk.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** The free space of the disk that holds the outputs. Safe for many threads. */
interface OutputDisk {
    /** Bytes that are free; costs a few microseconds. */
    long free();

    /** Whether nothing more can be written. */
    boolean full();

    /** The disk of a directory that exists. */
    static OutputDisk of(Path directory) throws IOException {
        return new Real(directory.toRealPath().toFile(), directory.resolve("probe"));
    }

    /** A file system of this machine. */
    record Real(File folder, Path probe) implements OutputDisk {

        private static final int FEW = 1 << 16;

        @Override
        public long free() {
            long free = folder.getUsableSpace();
            return free > 0 || folder.getTotalSpace() > 0
                    ? free
                    : Long.MAX_VALUE; // unknown; outputs still have their bounds
        }

        /** {@inheritDoc} Root may use some space that does not count as free, so this tries to write. */
        @Override
        public boolean full() {
            if (free() >= FEW) {
                return false;
            }
            try {
                PrivateFiles.write(probe, new byte[FEW]);
                return false;
            } catch (IOException e) {
                return true;
            } finally {
                probe.toFile().delete(); // if it stays, the next one overwrites it
            }
        }
    }
}
