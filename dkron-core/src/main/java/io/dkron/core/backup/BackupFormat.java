package io.dkron.core.backup;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The constants of the backup file: JSON Lines in gzip, as the page on operations describes it.
 *
 * <p>A header comes first. Lines with {@code key} are the records that a scan of the store found. Lines with
 * {@code change} are writes that were committed during the scan, in their order; the last change of a key overrides
 * what the scan found. The last line has the SHA-256 of all lines before it. Readers ignore unknown fields.
 */
final class BackupFormat {
    static final String NAME = "dkron-backup";

    /** Raised only for a change that earlier readers would misread. */
    static final int VERSION = 1;

    /** Bounds the memory that a damaged file can take. */
    static final int MAX_LINE = 32 << 20;

    static final int BUFFER = 64 << 10;

    private BackupFormat() {}

    static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
