package io.dkron.connectors.postgres;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Deadline;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sends a batch to the database's functions. {@code dkron_try_commit} stores nearly all batches, in one round trip. If
 * it declines, it has written nothing, and {@code dkron_commit} decides. Each call is a transaction of its own.
 */
final class CommitCall {
    private static final String TRY_COMMIT = "select dkron_try_commit(?, ?, ?, ?, ?, ?, ?, ?)";
    private static final String COMMIT = "select refused, actual, version from dkron_commit(?, ?, ?, ?, ?, ?)";

    private final Batch batch;
    private final String[] puts;
    private final byte[][] values;
    private final String[] deletes;
    private final String[] guards;

    CommitCall(Batch batch) {
        this.batch = batch;
        Map<String, Optional<byte[]>> writes = batch.writes();
        // In the same order for all callers, so that they seldom deadlock.
        List<String> written = writes.keySet().stream().sorted().toList();
        puts = written.stream().filter(key -> writes.get(key).isPresent()).toArray(String[]::new);
        values = Stream.of(puts).map(key -> writes.get(key).orElseThrow()).toArray(byte[][]::new);
        deletes = written.stream().filter(key -> writes.get(key).isEmpty()).toArray(String[]::new);
        guards = batch.expected().keySet().stream()
                .filter(key -> !writes.containsKey(key))
                .sorted()
                .toArray(String[]::new);
    }

    CommitResult run(Connection connection, Deadline deadline) throws SQLException {
        Optional<CommitResult> stored = tryCommit(connection, deadline);
        if (stored.isPresent()) {
            return stored.get();
        }
        connection.setNetworkTimeout(Runnable::run, (int) deadline.left().toMillis()); // both calls share the timeout
        return commit(connection, deadline);
    }

    /** @return empty if a version is not the expected one, or another transaction created one of the keys meanwhile */
    Optional<CommitResult> tryCommit(Connection connection, Deadline deadline) throws SQLException {
        try (PreparedStatement call = connection.prepareStatement(TRY_COMMIT)) {
            call.setArray(1, connection.createArrayOf("text", puts));
            call.setArray(2, connection.createArrayOf("int8", versions(puts)));
            call.setArray(3, connection.createArrayOf("bytea", values));
            call.setArray(4, connection.createArrayOf("text", deletes));
            call.setArray(5, connection.createArrayOf("int8", versions(deletes)));
            call.setArray(6, connection.createArrayOf("text", guards));
            call.setArray(7, connection.createArrayOf("int8", versions(guards)));
            call.setInt(8, (int) deadline.left().toMillis());
            try (ResultSet row = call.executeQuery()) {
                row.next();
                return Optional.ofNullable(row.getObject(1, Long.class)).map(CommitResult.Committed::new);
            }
        }
    }

    /** Locks all keys before it compares them, so it either commits or names the key that is refused. */
    private CommitResult commit(Connection connection, Deadline deadline) throws SQLException {
        String[] expected = batch.expected().keySet().toArray(String[]::new);
        try (PreparedStatement call = connection.prepareStatement(COMMIT)) {
            call.setArray(1, connection.createArrayOf("text", expected));
            call.setArray(2, connection.createArrayOf("int8", versions(expected)));
            call.setArray(3, connection.createArrayOf("text", puts));
            call.setArray(4, connection.createArrayOf("bytea", values));
            call.setArray(5, connection.createArrayOf("text", deletes));
            call.setInt(6, (int) deadline.left().toMillis());
            try (ResultSet row = call.executeQuery()) {
                row.next();
                String refused = row.getString("refused");
                return refused == null
                        ? new CommitResult.Committed(row.getLong("version"))
                        : new CommitResult.Refused(refused, row.getLong("actual"));
            }
        }
    }

    /** The expected version of each key; null for any. */
    private Long[] versions(String[] keys) {
        return Stream.of(keys).map(batch.expected()::get).toArray(Long[]::new);
    }
}
