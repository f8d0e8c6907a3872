package io.dkron.connectors.postgres;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;

/**
 * Stores data in a table of PostgreSQL. Reads go through Hibernate, without a session cache, at READ COMMITTED on the
 * primary. A commit is one call of a function (see {@link CommitCall}). This single statement is its own transaction:
 * it takes one round trip, holds no locks while it waits for this client, and its answer is either complete or lost.
 * The version of a key is the number of the commit that put it.
 *
 * <p>A commit that conflicts with another one (serialization failure, deadlock) is repeated until the timeout. Safe for
 * many threads.
 */
final class PostgresStore implements StoreClient {
    private static final System.Logger LOG = System.getLogger(PostgresStore.class.getName());

    /** A server with a heap of 256 MB has memory for many such batches, and the database can handle larger ones. */
    private static final Limits LIMITS = new Limits(10_000, 16 << 20, 8 << 20);

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(100);

    private final Connections connections;
    private final SessionFactory sessions;
    private final Failures failures;
    private final Duration timeout;
    private final String degraded;

    private PostgresStore(
            Connections connections, SessionFactory sessions, Failures failures, Duration timeout, String degraded) {
        this.connections = connections;
        this.sessions = sessions;
        this.failures = failures;
        this.timeout = timeout;
        this.degraded = degraded;
    }

    /**
     * Opens the store and brings its tables up to date.
     *
     * @throws StoreException if the database cannot be reached or used; the message names it, the cause and what to do
     */
    static PostgresStore open(StoreRequest request) {
        Server server = new Server(request);
        Failures failures = new Failures(server.machines());
        Connections connections = new Connections(server);
        try {
            return connections.use(Deadline.in(request.timeout(), System::nanoTime), connection -> {
                ServerCheck check = ServerCheck.of(connection, failures);
                String schema = new Schema(server.source()).migrate(connection, failures);
                LOG.log(
                        System.Logger.Level.INFO,
                        "store opened database={0} server={1} schema={2}",
                        server.machines(),
                        check.version(),
                        schema);
                return new PostgresStore(
                        connections, Sessions.factory(), failures, request.timeout(), check.degraded());
            });
        } catch (SQLException e) {
            connections.close();
            throw failures.exception("cannot be opened", e);
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
    }

    @Override
    public Optional<Entry> get(String key) {
        KeyRange.checked(key);
        return reading(session -> Optional.ofNullable(session.get(StoredEntry.class, key)))
                .map(StoredEntry::toEntry);
    }

    @Override
    public List<Entry> getAll(Set<String> keys) {
        keys.forEach(KeyRange::checked);
        return keys.isEmpty() ? List.of() : reading(session -> Listing.read(session, keys));
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be at least 1, not " + limit);
        }
        List<Entry> found = reading(session -> Listing.read(session, prefix, after, limit + 1L));
        boolean more = found.size() > limit;
        return new Page(more ? found.subList(0, limit) : found, more);
    }

    @Override
    public CommitResult commit(Batch batch) {
        batch.expected().keySet().forEach(KeyRange::checked);
        batch.writes().keySet().forEach(KeyRange::checked);
        Deadline deadline = Deadline.in(timeout, System::nanoTime);
        CommitCall call = new CommitCall(batch);
        Optional<CommitResult> result = tryCommit(call, deadline);
        while (result.isEmpty()) {
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(LONGEST_PAUSE.toNanos()));
            result = tryCommit(call, deadline);
        }
        return result.get();
    }

    /** @return empty if another commit conflicted, and there is time to try again */
    private Optional<CommitResult> tryCommit(CommitCall call, Deadline deadline) {
        Connection connection;
        try {
            connection = connections.take(deadline);
        } catch (SQLException | IllegalStateException e) {
            return Optional.of(new CommitResult.Failed(away(e)));
        }
        boolean usable = false;
        try {
            CommitResult result = call.run(connection, deadline);
            usable = true;
            return Optional.of(result);
        } catch (SQLException | RuntimeException e) {
            Optional<SQLException> answer = Failures.sql(e).filter(Failures::isAnswer);
            usable = !Failures.isConnectionGone(e);
            if (answer.filter(Failures::isToBeRunAgain).isPresent() && !deadline.isOver()) {
                return Optional.empty();
            }
            return Optional.of(
                    answer.isPresent()
                            ? new CommitResult.Failed(failures.text(e))
                            : new CommitResult.Unknown(failures.text(e) + "; the answer to a commit was lost"));
        } finally {
            release(connection, usable);
        }
    }

    @Override
    public Health health() {
        try {
            boolean primary = reading(session -> session.createNativeQuery(
                            "select not pg_is_in_recovery() and not current_setting('transaction_read_only')::boolean",
                            Boolean.class)
                    .getSingleResult());
            return primary
                    ? new Health(true, degraded)
                    : Health.down(failures.text(new SQLException("it accepts no commits", "25006")));
        } catch (StoreException e) {
            return Health.down(e.getMessage());
        }
    }

    @Override
    public Limits limits() {
        return LIMITS;
    }

    /** Reads; repeats that once on another connection if a pooled one turns out to be closed. */
    private <R> R reading(Function<StatelessSession, R> read) {
        Deadline deadline = Deadline.in(timeout, System::nanoTime);
        try {
            return read(read, deadline);
        } catch (StoreException e) {
            if (Failures.sql(e).isEmpty() || !Failures.isConnectionGone(e) || deadline.isOver()) {
                throw e;
            }
            return read(read, deadline);
        }
    }

    private <R> R read(Function<StatelessSession, R> read, Deadline deadline) {
        Connection connection;
        try {
            connection = connections.take(deadline);
        } catch (SQLException | IllegalStateException e) {
            throw new StoreException(away(e), e);
        }
        boolean usable = false;
        try (StatelessSession session = sessions.openStatelessSession(connection)) {
            R result = read.apply(session);
            usable = true;
            return result;
        } catch (RuntimeException e) {
            usable = !Failures.isConnectionGone(e);
            throw failures.exception("cannot be read", e);
        } finally {
            release(connection, usable);
        }
    }

    private void release(Connection connection, boolean usable) {
        if (usable) {
            connections.giveBack(connection);
        } else {
            connections.drop(connection);
        }
    }

    private String away(Exception e) {
        return connections.isClosed() ? failures.text(new IllegalStateException("closed")) : failures.text(e);
    }

    /** Running calls fail. */
    @Override
    public void close() {
        connections.close();
    }
}
