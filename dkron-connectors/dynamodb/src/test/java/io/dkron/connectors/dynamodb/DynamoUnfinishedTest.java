package io.dkron.connectors.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Transactions of which DynamoDB has written a part: of a leader that was killed before it got an answer, or its own fault. */
class DynamoUnfinishedTest {
    @AutoClose
    private static MotoServer server;

    private Gateway gateway;
    private StoreRequest request;
    private String fence;

    @BeforeAll
    static void startServer() {
        server = new MotoServer();
        server.start();
    }

    @BeforeEach
    void open() {
        gateway = new Gateway(server.machine());
        String keyspace = "unfinished-" + UUID.randomUUID();
        request = Requests.of(List.of(gateway.machine()), keyspace, Duration.ofSeconds(5));
        fence = new Keys(keyspace).leader();
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    /** What the last leader committed would be missing from all that the new one knows. */
    @Test
    void P4aTakeoverWaitsForAllOfTheLastCommit() {
        try (StoreClient store = new DynamoConnector().open(request)) {
            long first =
                    committed(store, new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1")));
            long half = halfWritten(first, 3);
            assertThat(store.get(fence).orElseThrow().version()).isEqualTo(half);
            assertThat(keys(store)).as("not there yet").isEmpty();
            committed(store, new Batch().expect(fence, half).put(fence, bytes("term 2")));
            assertThat(keys(store)).containsExactly("executions/a/1", "jobs/a");
            assertThat(store.get("jobs/a")).isPresent();
        }
    }

    /** Emulators take 25 items in one read, and DynamoDB took no more until 2022. */
    @Test
    void P4aTakeoverAfterALargeCommitIsPossible() {
        Batch large = new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1"));
        for (int i = 0; i < 40; i++) {
            large.put("jobs/" + i, bytes("{}"));
        }
        long version;
        try (StoreClient store = new DynamoConnector().open(request)) {
            version = committed(store, large);
        }
        try (StoreClient store = new DynamoConnector().open(request)) {
            committed(store, new Batch().expect(fence, version).put(fence, bytes("term 2")));
        }
    }

    @Test
    void P4aTakeoverFailsWhileTheLastCommitStaysUnfinished() {
        try (StoreClient store = new DynamoConnector().open(request)) {
            long first =
                    committed(store, new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1")));
            long half = halfWritten(first, 100_000);
            assertThat(store.commit(new Batch().expect(fence, half).put(fence, bytes("term 2"))))
                    .isInstanceOfSatisfying(
                            CommitResult.Failed.class,
                            failed -> assertThat(failed.reason()).contains("in progress"));
            assertThat(store.get(fence).orElseThrow().version()).isEqualTo(half);
        }
    }

    @Test
    void theUnfinishedCommitIsNamedAlsoIfTheLastCheckRunsOutOfTime() {
        try (StoreClient store = new DynamoConnector().open(request)) {
            long first =
                    committed(store, new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1")));
            long half = halfWritten(first, 100_000);
            gateway.hangAfterRefusal();
            assertThat(store.commit(new Batch().expect(fence, half).put(fence, bytes("term 2"))))
                    .isInstanceOfSatisfying(
                            CommitResult.Failed.class,
                            failed -> assertThat(failed.reason()).contains("in progress", "the last check failed"));
        }
    }

    /** A check of the store and a copy to another one commit nothing before they read. */
    @Test
    void aStoreThatIsOpenedShowsAllThatAServerLeftBehind() {
        long first;
        try (StoreClient store = new DynamoConnector().open(request)) {
            first = committed(store, new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1")));
        }
        halfWritten(first, 3);
        try (StoreClient store = new DynamoConnector().open(request)) {
            assertThat(keys(store)).containsExactly("executions/a/1", "jobs/a");
        }
    }

    @Test
    void aStoreIsNotOpenedWhileTheLastCommitStaysUnfinished() {
        long first;
        try (StoreClient store = new DynamoConnector().open(request)) {
            first = committed(store, new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1")));
        }
        halfWritten(first, 100_000);
        assertThatThrownBy(() -> new DynamoConnector().open(request))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("in progress");
    }

    /** A server of the version before writes the fence without the names of the other keys. */
    @Test
    void aFenceThatNamesNoOtherKeysIsBuiltUpon() {
        try (StoreClient store = new DynamoConnector().open(request);
                DynamoDbClient older = Client.of(request)) {
            older.putItem(put -> put.tableName(request.keyspace()).item(Item.of(fence, bytes("term 1"), 7)));
            committed(store, new Batch().expect(fence, 7).put(fence, bytes("term 2")));
            assertThat(store.get(fence).orElseThrow().value()).isEqualTo(bytes("term 2"));
        }
    }

    /** DynamoDB finishes it for who asks later than 5 seconds after the first try, which is the default timeout. */
    @Test
    void aTransactionThatDynamoDbLeftUnfinishedIsSeenThrough() {
        try (StoreClient store = new DynamoConnector().open(request)) {
            gateway.next(Gateway.Fate.STUCK);
            long version =
                    committed(store, new Batch().expect(fence, Batch.ABSENT).put(fence, bytes("term 1")));
            assertThat(store.get(fence).orElseThrow().version()).isEqualTo(version);
            assertThat(gateway.tokens()).hasSizeGreaterThan(2);
            assertThat(new HashSet<>(gateway.tokens())).as("one transaction").hasSize(1);
        }
    }

    /** A leader's commit of which the fence alone is written when the leader is killed. @return the fence's version */
    private long halfWritten(long expected, int refusals) {
        Batch batch = new Batch()
                .expect(fence, expected)
                .put("jobs/a", bytes("a"))
                .put("executions/a/1", bytes("1"))
                .put(fence, bytes("term 1, commit 2"));
        Tables tables = Tables.of(request.keyspace(), new Failures("test"));
        Transaction transaction = Transaction.of(batch, tables, expected + 1, Clock.systemUTC());
        try (DynamoDbClient leader = Client.of(request)) {
            new KeyTable(leader, new Calls(new Failures("test")), tables.keys())
                    .ensureFolders(batch.writes().keySet(), Deadline.in(request.timeout(), System::nanoTime));
            gateway.halve(refusals);
            assertThatThrownBy(() -> leader.transactWriteItems(
                            write -> write.transactItems(transaction.items()).clientRequestToken("killed")))
                    .isInstanceOf(SdkException.class);
        }
        return transaction.version();
    }

    private static long committed(StoreClient store, Batch batch) {
        CommitResult result = store.commit(batch);
        assertThat(result).isInstanceOf(CommitResult.Committed.class);
        return ((CommitResult.Committed) result).version();
    }

    private List<String> keys(StoreClient store) {
        return store.list("", "", 100).entries().stream()
                .map(Entry::key)
                .filter(key -> !key.equals(fence))
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
