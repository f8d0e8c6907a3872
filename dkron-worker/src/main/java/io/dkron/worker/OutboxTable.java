package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.client.TaskRequest;
import io.dkron.worker.internal.TaskChange;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rows of one application in the table {@code dkron_outbox}, in standard SQL. The caller commits. */
record OutboxTable(String app) {
    private static final int PAGE = 100;
    private static final int MAX_REFUSAL = 1_000;
    private static final int TIMEOUT_SECONDS = 10;
    private static final String PENDING = " FROM dkron_outbox WHERE app = ? AND refusal IS NULL";

    /** @param request JSON, which holds the payload as text so that its numbers keep their precision */
    record Row(long id, String name, String key, String request) {
        /** @throws IllegalArgumentException if the row is damaged */
        TaskChange change() {
            JsonMap json = JsonMap.parse(request);
            String requestId = json.string("id").orElseThrow(() -> new IllegalArgumentException("it has no id"));
            if (json.isTrue("cancel")) {
                return new TaskChange(name, key, Optional.empty(), requestId);
            }
            TaskRequest task =
                    TaskRequest.of(key).withPayloadJson(json.string("payload").orElse("null"));
            for (Map.Entry<String, Object> field : json.object("fields").asMap().entrySet()) {
                task = task.with(field.getKey(), field.getValue());
            }
            return new TaskChange(
                    name, key, Optional.of(json.isTrue("replace") ? task.withReplace() : task), requestId);
        }

        @Override
        public String toString() {
            return "id=" + id + " name=" + name + " key=" + key;
        }
    }

    void insert(Connection connection, TaskChange change) throws SQLException {
        JsonMap request = JsonMap.of(change.request()
                .map(task -> Map.<String, Object>of(
                        "fields", task.fields(), "payload", task.payloadJson(), "replace", task.isReplace()))
                .orElse(Map.of("cancel", true)));
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO dkron_outbox (app, name, task_key, request) VALUES (?, ?, ?, ?)")) {
            insert.setString(1, app);
            insert.setString(2, change.name());
            insert.setString(3, change.key());
            insert.setString(4, request.with("id", change.id()).toString());
            insert.executeUpdate();
        }
    }

    /** The highest id of the rows to be sent; 0 if there are none. */
    long lastId(Connection connection) throws SQLException {
        try (PreparedStatement select = prepare(connection, "SELECT MAX(id)" + PENDING)) {
            select.setString(1, app);
            try (ResultSet result = select.executeQuery()) {
                return result.next() ? result.getLong(1) : 0;
            }
        }
    }

    /** The next rows to be sent, in the order of their ids. */
    List<Row> page(Connection connection, long afterId, long lastId) throws SQLException {
        try (PreparedStatement select = prepare(
                connection, "SELECT id, name, task_key, request" + PENDING + " AND id > ? AND id <= ? ORDER BY id")) {
            select.setMaxRows(PAGE);
            select.setString(1, app);
            select.setLong(2, afterId);
            select.setLong(3, lastId);
            List<Row> rows = new ArrayList<>();
            try (ResultSet result = select.executeQuery()) {
                while (result.next()) {
                    rows.add(new Row(result.getLong(1), result.getString(2), result.getString(3), result.getString(4)));
                }
            }
            return rows;
        }
    }

    /** Waits while another instance sends the row. Returns false if that one has dealt with it. */
    boolean delete(Connection connection, Row row) throws SQLException {
        try (PreparedStatement delete = prepare(connection, "DELETE" + PENDING + " AND id = ?")) {
            delete.setString(1, app);
            delete.setLong(2, row.id());
            return delete.executeUpdate() > 0;
        }
    }

    void markRefused(Connection connection, Row row, String reason) throws SQLException {
        try (PreparedStatement update = prepare(connection, "UPDATE dkron_outbox SET refusal = ? WHERE id = ?")) {
            update.setString(1, reason.substring(0, Math.min(reason.length(), MAX_REFUSAL)));
            update.setLong(2, row.id());
            update.executeUpdate();
        }
    }

    private static PreparedStatement prepare(Connection connection, String sql) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setQueryTimeout(TIMEOUT_SECONDS);
        return statement;
    }
}
