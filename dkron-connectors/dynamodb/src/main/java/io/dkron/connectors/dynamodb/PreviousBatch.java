package io.dkron.connectors.dynamodb;

import io.dkron.core.store.Batch;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.Entry;
import io.dkron.core.store.StoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/**
 * Waits until the previous batch is completely visible. If the answer to a transaction was lost, only a part of it may
 * be visible for a while: its fence is there, but {@code Query}, {@code BatchGetItem} and {@code GetItem} still show
 * other items as they were. Only {@code TransactGetItems} is refused meanwhile. Therefore the item that fences a batch
 * names the other keys of its transaction, and a client that continues after another client's batch checks these first
 * (protocol P4, P15). Safe for many threads.
 */
final class PreviousBatch {
    private static final int KEYS_A_CALL = 12; // 24 items with their rows: DynamoDB takes 100, emulators of it 25
    private static final int MAX_REMEMBERED = 1_000;
    private static final String IN_PROGRESS = "the last commit of another server is still in progress";

    private final DynamoDbClient client;
    private final Calls calls;
    private final Failures failures;
    private final Tables tables;
    private final Map<String, Long> whole = new LinkedHashMap<>(16, 0.75f, true) { // guarded by itself
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                    return size() > MAX_REMEMBERED;
                }
            };

    PreviousBatch(DynamoDbClient client, Calls calls, Failures failures, Tables tables) {
        this.client = client;
        this.calls = calls;
        this.failures = failures;
        this.tables = tables;
    }

    /** This client was told that the batch is committed, so all of it is visible. */
    void acknowledged(Batch batch, long version) {
        batch.writes().forEach((key, value) -> { // any of them may be the fence of the next one
            if (value.isPresent()) {
                remember(key, version);
            }
        });
    }

    /** This client read an item. If that names no other keys, there is nothing to wait for. */
    void read(Entry entry, Map<String, AttributeValue> item) {
        if (!item.containsKey(Item.WRITTEN_WITH)) {
            remember(entry.key(), entry.version());
        }
    }

    private void remember(String key, long version) {
        synchronized (whole) {
            whole.put(key, version);
        }
    }

    /**
     * Waits for the batch that wrote the version of the fence which this one expects.
     *
     * @throws StoreException if it is not completely visible by the deadline, or cannot be checked
     */
    void awaitBefore(Batch batch, Deadline deadline) {
        Transaction.fence(batch).ifPresent(key -> {
            long version = batch.expected().get(key);
            if (version != Batch.ABSENT && !isWhole(key, version)) {
                await(key, version, deadline);
            }
        });
    }

    private boolean isWhole(String key, long version) {
        synchronized (whole) {
            return Long.valueOf(version).equals(whole.get(key));
        }
    }

    /**
     * Waits for the batch that gave the key this version. If the key has another version now, its writer has waited
     * already.
     */
    void await(String key, long version, Deadline deadline) {
        if (isVisible(key, version, deadline)) {
            return;
        }
        try {
            for (int attempt = 1; Calls.pause(attempt, deadline); attempt++) {
                if (isVisible(key, version, deadline)) {
                    return;
                }
            }
        } catch (StoreException e) {
            // The last check gets only the time that is left, so its timeout alone would name the wrong cause.
            throw failures.exception(IN_PROGRESS + ", and the last check failed", e.getCause());
        }
        throw failures.refusal(IN_PROGRESS + "; the next call waits again");
    }

    private boolean isVisible(String key, long version, Deadline deadline) {
        Map<String, AttributeValue> item = calls.repeat(
                "cannot be read",
                deadline,
                left -> client.getItem(request -> request.tableName(tables.items())
                                .key(Item.key(key))
                                .consistentRead(true)
                                .overrideConfiguration(Client.within(left)))
                        .item());
        boolean newest =
                item.containsKey(Item.VERSION) && item.get(Item.VERSION).n().equals(Long.toString(version));
        return !newest
                || !item.containsKey(Item.WRITTEN_WITH)
                || areThere(item.get(Item.WRITTEN_WITH).ss(), deadline);
    }

    private boolean areThere(List<String> keys, Deadline deadline) {
        for (int from = 0; from < keys.size(); from += KEYS_A_CALL) {
            if (!areFree(keys.subList(from, Math.min(keys.size(), from + KEYS_A_CALL)), deadline)) {
                return false;
            }
        }
        return true;
    }

    /** Whether no transaction is in progress on these items and their rows. */
    private boolean areFree(Collection<String> keys, Deadline deadline) {
        List<TransactGetItem> items = new ArrayList<>();
        for (String key : keys) {
            items.add(TransactGetItem.builder()
                    .get(get -> get.tableName(tables.items()).key(Item.key(key)).projectionExpression(Item.ID))
                    .build());
            items.add(TransactGetItem.builder()
                    .get(get -> get.tableName(tables.keys()).key(KeyTable.row(KeyRow.of(key))))
                    .build());
        }
        return calls.repeat("cannot be read", deadline, left -> {
            try {
                client.transactGetItems(
                        request -> request.transactItems(items).overrideConfiguration(Client.within(left)));
                return true;
            } catch (TransactionCanceledException e) {
                if (Failures.isPassing(e)) {
                    return false;
                }
                throw e;
            }
        });
    }
}
