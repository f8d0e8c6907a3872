package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.worker.internal.TaskChange;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends the rows of the outbox once, each key and partition in the order of their ids. For one use.
 *
 * <p>A row is deleted, then sent, and the deletion is committed only after that. Its lock makes other instances wait, so none
 * overtakes it. After a crash in between, the row is sent again, which changes nothing.
 *
 * <p>A row that has to wait holds back the later rows of its key, and those of its partition that are not due before it.
 */
final class OutboxPass {
    private static final System.Logger LOG = System.getLogger(DkronTasks.class.getName());
    private static final Set<Integer> REFUSED_FOR_GOOD = Set.of(400, 413, 422);
    private static final Set<Integer> REFUSED_FOR_THE_JOB = Set.of(401, 403, 404, 409);
    private static final int LIMIT_REACHED = 429;

    private final OutboxTable table;
    private final Connection connection;
    private final HttpTaskApi api;
    private final OutboxPlanner planner = new OutboxPlanner(Instant.now());
    private final Set<String> waitingJobs = new HashSet<>();
    private final Set<String> fullJobs = new HashSet<>();
    private final Map<String, Instant> waitingFrom = new HashMap<>(); // by queue
    private final Set<Long> roomChecked;
    private Optional<String> problem = Optional.empty();

    /**
     * @param connection without auto-commit
     * @param roomChecked the ids of waiting replacements whose tasks take no room; kept from pass to pass
     */
    OutboxPass(OutboxTable table, Connection connection, HttpTaskApi api, Set<Long> roomChecked) {
        this.roomChecked = roomChecked;
        this.table = table;
        this.connection = connection;
        this.api = api;
    }

    /**
     * Returns why the first of the remaining rows waits.
     *
     * @throws DkronException if no server is available
     */
    Optional<String> run() throws SQLException {
        // Without this bound, a later page could have the successor of a row that was uncommitted when its own page was
        // read.
        long lastId = table.lastId(connection);
        long afterId = 0;
        while (afterId < lastId && !Thread.currentThread().isInterrupted()) {
            List<OutboxRow> rows = table.page(connection, afterId, lastId);
            connection.commit();
            Map<String, List<OutboxRow>> byJob = rows.stream()
                    .collect(Collectors.groupingBy(OutboxRow::name, LinkedHashMap::new, Collectors.toList()));
            for (Map.Entry<String, List<OutboxRow>> job : byJob.entrySet()) {
                sendJob(job.getKey(), job.getValue());
            }
            afterId = rows.isEmpty() ? lastId : rows.get(rows.size() - 1).id();
        }
        if (fullJobs.isEmpty()) {
            roomChecked.clear();
        }
        return problem;
    }

    private void sendJob(String name, List<OutboxRow> rows) throws SQLException {
        if (waitingJobs.contains(name)) {
            return;
        }
        planner.noteOverrides(table.lastOverrides(connection, name, planner.keysToLookUp(rows)));
        connection.commit();
        for (List<OutboxRow> request : planner.requests(rows)) {
            process(request);
        }
    }

    private void process(List<OutboxRow> request) throws SQLException {
        List<OutboxRow> ready = new ArrayList<>();
        for (OutboxRow row : request) {
            if (row.change().isEmpty()) {
                refuse(row, "the row cannot be read: " + row.damage());
            } else if (mustWait(row)) {
                holdBack(row);
                freeRoom(row);
            } else {
                ready.add(row);
            }
        }
        if (!ready.isEmpty()) {
            send(ready);
        }
    }

    /** A job that is full still takes cancellations and replacements. */
    private boolean mustWait(OutboxRow row) {
        return waitingJobs.contains(row.name())
                || (row.onlyAdds() && fullJobs.contains(row.name()))
                || row.queues().stream().anyMatch(queue -> isHeldBack(row, queue));
    }

    private boolean isHeldBack(OutboxRow row, String queue) {
        return waitingFrom.containsKey(queue)
                && !row.time().orElseGet(Instant::now).isBefore(waitingFrom.get(queue));
    }

    private void holdBack(OutboxRow row) {
        for (String queue : row.queues()) {
            Instant from =
                    queue.equals(row.keyQueue()) ? Instant.MIN : row.time().orElse(Instant.MIN);
            waitingFrom.merge(queue, from, (one, other) -> one.isBefore(other) ? one : other);
        }
    }

    /**
     * In a full job, a replacement may be waiting behind an addition for the room that its own task takes. So that task is
     * cancelled, and the row schedules it again in its turn. The row's lock keeps other instances from sending it meanwhile.
     */
    private void freeRoom(OutboxRow row) throws SQLException {
        if (fullJobs.contains(row.name()) && row.overrides() && row.schedules() && !roomChecked.contains(row.id())) {
            try {
                if (table.delete(connection, row)
                        && api.cancelReplaced(row.change().orElseThrow())) {
                    roomChecked.add(row.id());
                }
            } finally {
                connection.rollback();
            }
        }
    }

    private void send(List<OutboxRow> rows) throws SQLException {
        try {
            List<TaskChange> changes = new ArrayList<>();
            for (OutboxRow row : rows) {
                List<OutboxRow> superseded = planner.takeSupersededBy(row);
                if (table.delete(connection, row)) {
                    for (OutboxRow earlier : superseded) {
                        table.delete(connection, earlier);
                    }
                    changes.add(planner.changeOf(row));
                } else if (!superseded.isEmpty()) {
                    holdBack(row); // another instance may have seen it refused
                }
            }
            api.applyAll(changes);
            connection.commit();
        } catch (SQLException e) { // such as a timeout, because a frozen instance holds a row's lock
            postpone(rows, e);
        } catch (DkronException e) {
            if (e.isTransient() || e.status() == 0) {
                throw e;
            }
            refused(rows, e);
        } catch (IllegalArgumentException e) { // only a row that was written by hand has an unusable name or id
            for (OutboxRow row : rows) {
                refuse(row, "the row cannot be sent: " + e.getMessage());
            }
        }
    }

    private void refused(List<OutboxRow> rows, DkronException e) throws SQLException {
        if (rows.size() > 1) { // one by one, to find the row that is to blame
            connection.rollback();
            for (OutboxRow row : rows) {
                process(List.of(row));
            }
        } else if (REFUSED_FOR_GOOD.contains(e.status())) {
            refuse(rows.get(0), e.getMessage());
        } else {
            if (REFUSED_FOR_THE_JOB.contains(e.status())) {
                waitingJobs.add(rows.get(0).name());
            } else if (e.status() == LIMIT_REACHED) {
                fullJobs.add(rows.get(0).name());
            }
            postpone(rows, e);
            freeRoom(rows.get(0));
        }
    }

    private void postpone(List<OutboxRow> rows, Exception cause) throws SQLException {
        problem = problem.or(() -> Optional.of(rows.get(0) + ": " + cause.getMessage()));
        rows.forEach(this::holdBack);
        connection.rollback();
    }

    private void refuse(OutboxRow row, String reason) throws SQLException {
        connection.rollback();
        if (row.overrides()) {
            holdBack(row); // the next pass first sends the rows that it has superseded
        }
        table.markRefused(connection, row, reason);
        connection.commit();
        LOG.log(Level.ERROR, "task change refused, and kept in dkron_outbox " + row + ": " + reason);
    }
}
