package io.dkron.connectors.embedded;

import java.time.Duration;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/** The settings of a database, with the native objects that they need. Buffers and cache bound its memory. */
final class RocksOptions implements AutoCloseable {
    /** By the heap, since that follows a container's limit. Two buffers and a cache of twice the size are a sixteenth of it. */
    private static final long WRITE_BUFFER =
            Math.max(4L << 20, Math.min(16L << 20, Runtime.getRuntime().maxMemory() / 64));

    private static final long CACHE = 2 * WRITE_BUFFER;
    private static final long TABLE_FILE = 16L << 20;
    private static final int CACHE_SHARD_BITS = 2;
    private static final long BLOCK = 8L << 10;
    private static final double FILTER_BITS_PER_KEY = 10;
    private static final int OPEN_FILES = 256;
    private static final long SMALL_FILE = 1L << 20;

    private final LRUCache cache = new LRUCache(CACHE, CACHE_SHARD_BITS);
    private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final Options options = new Options();

    /** @param create whether the database is new; otherwise a missing one is an error */
    RocksOptions(boolean create) {
        // Indexes and filters grow with the data. In parts, they can share the cache without displacing each other.
        options.setTableFormatConfig(new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(BLOCK)
                .setFilterPolicy(filter)
                .setCacheIndexAndFilterBlocks(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true));
        options.setCreateIfMissing(create)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setWriteBufferSize(WRITE_BUFFER)
                .setMaxWriteBufferNumber(2)
                .setTargetFileSizeBase(TABLE_FILE)
                .setMaxBytesForLevelBase(4 * WRITE_BUFFER)
                .setMaxOpenFiles(OPEN_FILES)
                .setMaxFileOpeningThreads(1)
                .setTtl(Duration.ofDays(1).toSeconds()) // a few deletions of large values trigger no other compaction
                // After a power failure, the state is that before the first lost write. The mark shows if that was
                // forced.
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(SMALL_FILE)
                .setKeepLogFileNum(2)
                .setMaxManifestFileSize(SMALL_FILE)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setAllowFAllocate(false);
    }

    Options get() {
        return options;
    }

    @Override
    public void close() {
        options.close();
        filter.close();
        cache.close();
    }
}
