package io.dkron.core.kind;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import io.dkron.core.kind.StoredKind.Scope;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Codec;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordCacheTest {
    private static final Codec<Integer> NUMBERS =
            Codec.of(number -> bytes(number.toString()), value -> Integer.valueOf(new String(value, UTF_8)));
    private static final StoredKind<Integer> POOLS =
            StoredKind.of("pool", "pools/", Scope.USER_DATA, NUMBERS).cached().build();
    private static final StoredKind<Integer> QUOTA =
            StoredKind.of("quota", "quota", Scope.USER_DATA, NUMBERS).cached().build();
    private static final StoredKind<Integer> LOGS =
            StoredKind.of("log", "logs/", Scope.USER_DATA, NUMBERS).build();

    private final MemoryStore store = new MemoryStore();
    private final RecordCache cache = new RecordCache(new Keys("k"), store, List.of(POOLS, QUOTA, LOGS));

    @Test
    void aReplacedStoreIsReadWithoutItsDamagedRecords() {
        cache.applied(1, new Batch().put("k/pools/old", bytes("1")), 1);
        store.commit(new Batch()
                .put("k/pools/b", bytes("2"))
                .put("k/pools/a", bytes("1"))
                .put("k/pools/damaged", bytes("x"))
                .put("k/quota", bytes("7"))
                .put("k/quotas", bytes("8")));

        cache.replaced(2);

        assertThat(cache.all(POOLS)).containsExactly(entry("a", 1), entry("b", 2));
        assertThat(cache.all(QUOTA)).containsExactly(entry(StoredKind.SINGLE, 7));
    }

    @Test
    void batchesChangeTheCacheButNoEarlierSnapshot() {
        cache.applied(
                1,
                new Batch()
                        .put("k/pools/a", bytes("1"))
                        .put("k/pools/b", bytes("2"))
                        .put("k/quota", bytes("7")),
                1);
        Map<String, Integer> before = cache.all(POOLS);

        cache.applied(
                2, new Batch().delete("k/pools/a").put("k/pools/b", bytes("x")).put("k/pools/c", bytes("3")), 2);

        assertThat(cache.all(POOLS)).containsExactly(entry("c", 3));
        assertThat(cache.find(QUOTA, StoredKind.SINGLE)).contains(7);
        assertThat(before).containsExactly(entry("a", 1), entry("b", 2));
    }

    @Test
    void aKindThatIsNotCachedIsNotMistakenForEmpty() {
        assertThatIllegalArgumentException().isThrownBy(() -> cache.all(LOGS));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
