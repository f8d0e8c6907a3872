package io.dkron.connectors.dynamodb;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;

/**
 * Stores data in a table of DynamoDB, in the format of Dkron 1.x, and the ordered keys in a second table, {@code
 * KEYSPACE.keys}.
 *
 * <p>Dkron 1.x reads the whole table for each list, since its only key is a hash: listing the executions of one job
 * scans those of all jobs. A global index lags behind, which is not acceptable for a new leader, and a local one can
 * only be created with the table. So the keys are in a table of their own, laid out by {@link KeyRow} and written in
 * the same transaction. A list queries the keys consistently and then reads their items, so it costs no more than its
 * result. A new or deleted key takes two of a transaction's hundred writes. Overwriting an expected key takes one.
 *
 * <p>All reads are consistent. Safe for use by many threads.
 */
final class DynamoStore implements StoreClient {
    private static final System.Logger LOG = System.getLogger(DynamoStore.class.getName());

    /**
     * A transaction may have 100 items and 4 MiB. A key needs two items, base64 adds a third to values, and names are
     * stored twice.
     */
    private static final Limits LIMITS = new Limits(50, 3_000_000, Item.LARGEST_VALUE);

    private static final int READS_A_CALL = 100;

    private final DynamoDbClient client;
    private final Calls calls;
    private final Failures failures;
    private final Tables tables;
    private final KeyTable keys;
    private final PreviousBatch last;
    private final Commits commits;
    private final Versions versions;
    private final Clock clock;
    private final Duration timeout;
    private volatile boolean closed;

    private DynamoStore(DynamoDbClient client, Failures failures, Tables tables, Duration timeout, Clock clock) {
        this.client = client;
        this.failures = failures;
        this.tables = tables;
        this.timeout = timeout;
        this.clock = clock;
        calls = new Calls(failures);
        keys = new KeyTable(client, calls, tables.keys());
        last = new PreviousBatch(client, calls, failures, tables);
        commits = new Commits(client, failures, timeout, clock);
        versions = new Versions(clock);
    }

    /**
     * Opens the store. Creates missing tables, and indexes the keys of a table that Dkron 1.x wrote.
     *
     * @throws StoreException if that fails; the message names the table, the cause and the remedy
     */
    static DynamoStore open(StoreRequest request) {
        String where = Client.endpoint(request).map(URI::toString).orElse("AWS");
        Failures failures = new Failures("dynamodb " + where + " table " + request.keyspace());
        Tables tables = Tables.of(request.keyspace(), failures);
        DynamoDbClient client = Client.of(request);
        try {
            DynamoStore store = new DynamoStore(client, failures, tables, request.timeout(), Clock.systemUTC());
            tables.ensure(client, store.calls, failures, request.timeout());
            new KeyTableFiller(client, store.calls, tables, store.keys, request.timeout(), store.clock).run();
            store.awaitLastCommit(new Keys(request.keyspace()).leader());
            LOG.log(System.Logger.Level.INFO, "store opened table={0} endpoint={1}", tables.items(), where);
            return store;
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /**
     * Waits for the last commit of any server, so that a caller that only reads, such as a check or a copy, sees all of
     * it.
     */
    private void awaitLastCommit(String fence) {
        Deadline deadline = Deadline.in(timeout, System::nanoTime);
        get(fence).ifPresent(entry -> last.await(fence, entry.version(), deadline));
    }

    @Override
    public Optional<Entry> get(String key) {
        KeyRow.checked(key);
        return reading(deadline -> {
            Map<String, AttributeValue> item = calls.repeat(
                    "cannot be read",
                    deadline,
                    left -> client.getItem(request -> request.tableName(tables.items())
                                    .key(Item.key(key))
                                    .consistentRead(true)
                                    .overrideConfiguration(Client.within(left)))
                            .item());
            Optional<Entry> found = Item.read(item, clock);
            found.ifPresent(entry -> last.read(entry, item));
            return found;
        });
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be at least 1, not " + limit);
        }
        return reading(deadline -> {
            KeyIterator walk = new KeyIterator(keys, prefix, after, deadline);
            List<Entry> found = new ArrayList<>();
            while (found.size() <= limit) {
                if (found.size() > 1
                        && deadline.isOverIn(timeout.dividedBy(2))) { // the last one proves that there is more
                    return new Page(found.subList(0, found.size() - 1), true);
                }
                List<String> next = walk.next((int) Math.min(READS_A_CALL, (long) limit - found.size() + 1));
                if (next.isEmpty()) {
                    return new Page(found, false);
                }
                found.addAll(items(next, deadline)); // fewer if some were deleted meanwhile or have expired
            }
            return new Page(found.subList(0, limit), true);
        });
    }

    private List<Entry> items(List<String> wanted, Deadline deadline) {
        Map<String, Entry> found = new HashMap<>();
        Map<String, KeysAndAttributes> left = Map.of(
                tables.items(),
                KeysAndAttributes.builder()
                        .consistentRead(true)
                        .keys(wanted.stream().map(Item::key).toList())
                        .build());
        for (int attempt = 1; !left.isEmpty(); attempt++) {
            Map<String, KeysAndAttributes> now = left;
            BatchGetItemResponse answer = calls.repeat(
                    "cannot be read",
                    deadline,
                    time -> client.batchGetItem(
                            request -> request.requestItems(now).overrideConfiguration(Client.within(time))));
            List<Map<String, AttributeValue>> items = answer.responses().getOrDefault(tables.items(), List.of());
            items.forEach(item -> Item.read(item, clock).ifPresent(entry -> found.put(entry.key(), entry)));
            left = answer.unprocessedKeys(); // throttled, or more than 16 MB
            if (items.isEmpty() && !left.isEmpty()) {
                calls.pauseOrFail("cannot be read", attempt, deadline);
            }
        }
        return wanted.stream().filter(found::containsKey).map(found::get).toList();
    }

    @Override
    public CommitResult commit(Batch batch) {
        batch.expected().keySet().forEach(KeyRow::checked);
        batch.writes().keySet().forEach(KeyRow::checked);
        Transaction transaction = Transaction.of(batch, tables, versions.next(), clock);
        if (batch.isEmpty()) {
            return new CommitResult.Committed(transaction.version());
        }
        Deadline deadline = Deadline.in(timeout, System::nanoTime);
        if (closed) {
            return new CommitResult.Failed(failures.text("closed"));
        }
        try {
            last.awaitBefore(batch, deadline);
            keys.ensureFolders(
                    batch.writes().entrySet().stream()
                            .filter(write -> write.getValue().isPresent())
                            .map(Map.Entry::getKey)
                            .toList(),
                    deadline);
        } catch (StoreException e) {
            return new CommitResult.Failed(e.getMessage());
        }
        CommitResult result = commits.commit(batch, transaction, deadline);
        if (result instanceof CommitResult.Committed committed) {
            last.acknowledged(batch, committed.version());
        }
        return result;
    }

    @Override
    public Health health() {
        try {
            get("dkron/health"); // whether it is there or not
            return Health.UP;
        } catch (StoreException e) {
            return Health.down(e.getMessage());
        }
    }

    @Override
    public Limits limits() {
        return LIMITS;
    }

    private <R> R reading(Function<Deadline, R> read) {
        if (closed) {
            throw failures.refusal("closed");
        }
        return read.apply(Deadline.in(timeout, System::nanoTime));
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
