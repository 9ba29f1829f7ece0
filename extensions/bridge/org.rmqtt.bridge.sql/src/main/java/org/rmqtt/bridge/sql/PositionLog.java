package org.rmqtt.bridge.sql;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The position of one queue in the database. A queue has no offsets that survive a failover, so each transaction adds a row with the ids of
 * its messages, and with {@code written}, the number of messages so far. The row with {@code written} 0 is the queue's lock.
 */
final class PositionLog {
    private static final List<String> COLUMNS = List.of("queue", "written", "ids");
    private static final int PRUNE_INTERVAL = RecentIds.WINDOW / 16;

    /** Time for a node to learn that it no longer has the queue. */
    private static final long OVERTAKEN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Dialect dialect;
    private final String table;
    private final String queue;
    private final RecentIds ids;

    /** Negative until the first read. */
    private long written = -1;

    private long notBeforeNanos = System.nanoTime();

    PositionLog(Dialect dialect, String table, String queue, RecentIds ids) {
        this.dialect = dialect;
        this.table = table;
        this.queue = queue;
        this.ids = ids;
    }

    private static String definition(Dialect dialect) {
        return "queue varchar(200) NOT NULL, written bigint NOT NULL, ids " + dialect.bytesType
                + ", PRIMARY KEY (queue, written)";
    }

    static void createTable(Connection connection, Dialect dialect, String table) throws SQLException {
        dialect.create(connection, table, definition(dialect));
    }

    /** Fails if the table could not be used. */
    static void check(Connection connection, Dialect dialect, String table) throws SQLException {
        dialect.check(
                connection,
                table,
                definition(dialect),
                List.of(
                        dialect.insertNothing(table, COLUMNS, List.of()),
                        "SELECT 1 FROM " + table + " WHERE false FOR UPDATE",
                        "DELETE FROM " + table + " WHERE false"));
    }

    /** Locks the queue until the transaction ends, and reads what other nodes or earlier connections have committed. */
    void lock(Connection connection) throws SQLException {
        try (PreparedStatement lock = prepare(
                        connection, "SELECT 1 FROM " + table + " WHERE queue = ? AND written = ? FOR UPDATE", 0);
                ResultSet row = lock.executeQuery()) {
            if (!row.next()) {
                insert(connection, 0, new byte[0]);
            }
        }
        long before = written;
        written = Math.max(0, written);
        try (PreparedStatement select = prepare(
                connection,
                "SELECT written, ids FROM " + table + " WHERE queue = ? AND written > ? ORDER BY written",
                written)) {
            select.setFetchSize(1000);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    for (LongBuffer batch = ByteBuffer.wrap(rows.getBytes(2)).asLongBuffer(); batch.hasRemaining(); ) {
                        ids.add(batch.get());
                    }
                    written = rows.getLong(1);
                }
            }
        }
        if (before >= 0 && written - before > RecentIds.WINDOW / 2) {
            notBeforeNanos = System.nanoTime() + OVERTAKEN_NANOS;
        }
        if (System.nanoTime() - notBeforeNanos < 0) {
            throw new SQLException("another node has taken over this bridge");
        }
    }

    /** Adds ids to the transaction, and commits it. */
    void commit(Connection connection, Collection<Long> batch) throws SQLException {
        long after = written + batch.size();
        if (!batch.isEmpty()) {
            ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * batch.size());
            batch.forEach(bytes::putLong);
            insert(connection, after, bytes.array());
        }
        if (after / PRUNE_INTERVAL != written / PRUNE_INTERVAL) {
            try (PreparedStatement prune = prepare(
                    connection,
                    "DELETE FROM " + table + " WHERE queue = ? AND written BETWEEN 1 AND ?",
                    after - RecentIds.WINDOW)) {
                prune.executeUpdate();
            } catch (SQLException e) {
                throw unwritable(e);
            }
        }
        connection.commit();
        written = after;
        batch.forEach(ids::add);
    }

    private void insert(Connection connection, long position, byte[] batch) throws SQLException {
        try (PreparedStatement insert = prepare(connection, dialect.insert(table, COLUMNS, List.of()), position)) {
            insert.setBytes(3, batch);
            insert.executeUpdate();
        } catch (SQLException e) {
            throw unwritable(e);
        }
    }

    /** Without its SQLSTATE, so that no message is suspected. */
    private SQLException unwritable(SQLException error) {
        return new SQLException("cannot write " + table + ": " + error.getMessage());
    }

    private PreparedStatement prepare(Connection connection, String sql, long position) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setString(1, queue);
        statement.setLong(2, position);
        return statement;
    }
}
