package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The inserts of one transaction, in as few round trips as preserve the order of the rows of each table. */
final class InsertBatch implements AutoCloseable {
    private record Pending(String sql, PreparedStatement statement, Set<List<Object>> keys) {}

    private final Connection connection;
    private final Dialect dialect;
    private final Map<String, Pending> byTable = new LinkedHashMap<>();
    private final Set<TargetTable> described = new HashSet<>();

    InsertBatch(Connection connection, Dialect dialect) {
        this.connection = connection;
        this.dialect = dialect;
    }

    void add(TargetTable table, TargetTable.Row source) throws SQLException {
        Pending pending = byTable.get(table.name());
        if (pending == null || !pending.sql.equals(table.insert())) {
            if (pending != null) {
                execute();
            }
            pending = new Pending(table.insert(), connection.prepareStatement(table.insert()), new HashSet<>());
            byTable.put(table.name(), pending);
        }
        if (described.add(table)) {
            table.describe(pending.statement);
        }
        List<Object> row = table.convert(source);
        List<Object> key = table.key(row);
        // one statement of PostgreSQL cannot upsert a key twice
        if (pending.keys.contains(key)) {
            execute();
            add(table, source);
            return;
        }
        if (!key.isEmpty()) {
            pending.keys.add(key);
        }
        for (int i = 0; i < row.size(); i++) {
            dialect.bind(pending.statement, i + 1, row.get(i));
        }
        pending.statement.addBatch();
    }

    void execute() throws SQLException {
        for (Pending pending : byTable.values()) {
            pending.statement.executeBatch();
        }
        close();
    }

    @Override
    public void close() throws SQLException {
        for (Pending pending : byTable.values()) {
            pending.statement.close();
        }
        byTable.clear();
    }
}
