package org.rmqtt.bridge.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.WholeFile;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;
import org.rmqtt.expression.Values;

/** Writes batches of rows, each in one transaction with its position. A batch with a bad row is halved until that row is found. */
final class SqlLink implements Link {
    private static final int MAX_BATCH_ROWS = 4096;
    private static final int MAX_BATCH_BYTES = 4 << 20;
    private static final int VALUE_OVERHEAD = 128;
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Row(Parcel parcel, List<TargetTable.Row> values) {}

    private final Site site;
    private final Dialect dialect;
    private final List<TargetTable> tables;
    private final String positionTable;
    private final int timeoutSeconds;
    private final RecentIds inserted = new RecentIds();
    private final Map<String, PositionLog> positions = new HashMap<>();
    private final List<Row> batch = new ArrayList<>();
    private Connection connection;
    private String ownId;
    private long batchBytes;
    private long maxRowBytes;
    private long pingedNanos;

    SqlLink(Site site) {
        this.site = site;
        dialect = Dialect.of(site.settings());
        tables = site.settings().tables("entries").stream()
                .map(entry -> new TargetTable(dialect, entry))
                .toList();
        positionTable = dialect.table(site.settings().text("position_table"));
        timeoutSeconds = (int) Math.max(1, site.timeout().toSeconds());
    }

    @Override
    public void open() throws SQLException {
        try {
            connection = dialect.connect(site.settings(), timeoutSeconds);
        } catch (SQLException e) {
            throw new SQLException(KeyCatalog.withoutUrlSecrets(Words.of(e)));
        }
        pingedNanos = System.nanoTime();
    }

    @Override
    public void begin() throws SQLException, IOException {
        maxRowBytes = dialect.prepare(connection, timeoutSeconds);
        PositionLog.createTable(connection, dialect, positionTable);
        for (TargetTable table : tables) {
            table.createIfDefault(connection);
        }
        connection.setAutoCommit(false);
        ownId = ownId(site.dataDir().resolve("sql-bridge-id"));
        // also in a cluster, where the node first drains the queue that it had before it joined
        position("").lock(connection);
        connection.commit();
    }

    /** Tells this broker from others that write to the same database, perhaps with the same node id and bridge name. */
    private static synchronized String ownId(Path file) throws IOException {
        if (!Files.exists(file)) {
            WholeFile.write(file, UUID.randomUUID().toString().getBytes(UTF_8));
        }
        return Files.readString(file).strip();
    }

    private PositionLog position(String cluster) {
        return positions.computeIfAbsent(
                cluster.isEmpty() ? ownId : cluster,
                owner -> new PositionLog(
                        dialect, positionTable, owner + "/" + site.settings().text("name"), inserted));
    }

    @Override
    public boolean send(Parcel parcel) throws SQLException, InterruptedException, ExecutionException {
        List<TargetTable.Row> values = tables.get(parcel.route()).rows(parcel);
        long bytes = 0;
        for (TargetTable.Row row : values) {
            long rowBytes = 0;
            for (Object value : row.values()) {
                rowBytes += VALUE_OVERHEAD + maxBytes(value);
            }
            if (rowBytes > maxRowBytes) {
                throw new IllegalArgumentException(
                        "the row may exceed the server's packet size of " + maxRowBytes + " bytes");
            }
            bytes += rowBytes;
        }
        batch.add(new Row(parcel, values));
        batchBytes += bytes;
        if (batch.size() >= MAX_BATCH_ROWS || batchBytes >= MAX_BATCH_BYTES) {
            flush();
        }
        return true;
    }

    /** After encoding and escaping. MariaDB closes the connection at an oversized packet, which would be retried forever. */
    private static long maxBytes(Object value) {
        if (value instanceof byte[] bytes) {
            return 2L * bytes.length;
        }
        return value instanceof String || value instanceof Values.Json
                ? 3L * Values.text(value).length()
                : 0;
    }

    @Override
    public void flush() throws SQLException, InterruptedException, ExecutionException {
        if (!batch.isEmpty()) {
            write(batch, position(site.sharedCluster()));
        }
        batch.clear();
        batchBytes = 0;
    }

    private void write(List<Row> rows, PositionLog position) throws SQLException {
        position.lock(connection);
        try (InsertBatch inserts = new InsertBatch(connection, dialect)) {
            Set<Long> ids = new LinkedHashSet<>();
            for (Row row : rows) {
                long id = id(row.parcel);
                if (!inserted.contains(id) && ids.add(id)) {
                    for (TargetTable.Row values : row.values) {
                        inserts.add(tables.get(row.parcel.route()), values);
                    }
                }
            }
            inserts.execute();
            position.commit(connection, ids);
        } catch (SQLException e) {
            if (!Dialect.isBadRow(e)) {
                throw e;
            }
            connection.rollback();
            if (rows.size() == 1) {
                rows.get(0).parcel.refused(Words.of(e));
            } else {
                write(rows.subList(0, rows.size() / 2), position);
                write(rows.subList(rows.size() / 2, rows.size()), position);
            }
            return;
        }
        rows.forEach(row -> row.parcel.delivered());
    }

    /** Unique for a message and an entry, on any node. The number of a will can recur after a restart, so its time is included. */
    private static long id(Parcel parcel) {
        Message message = parcel.message();
        long time = message.origin().kind() == Origin.Kind.LASTWILL ? message.createdMillis() : 0;
        return message.number() + ((time << 14) + parcel.route()) * 0xC2B2AE3D27D4EB4FL;
    }

    @Override
    public String trouble() throws SQLException {
        if (System.nanoTime() - pingedNanos > PING_NANOS) {
            pingedNanos = System.nanoTime();
            if (!connection.isValid(timeoutSeconds)) {
                throw new SQLException("the server closed the connection");
            }
        }
        return "";
    }

    @Override
    public void close() throws SQLException {
        batch.clear();
        batchBytes = 0;
        if (connection != null) {
            connection.close();
        }
    }
}
