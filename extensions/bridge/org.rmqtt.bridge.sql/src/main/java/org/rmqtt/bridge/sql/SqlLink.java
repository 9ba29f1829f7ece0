package org.rmqtt.bridge.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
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
import org.rmqtt.bridge.BatchLink;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.RejectedException;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.UnavailableException;
import org.rmqtt.bridge.Words;
import org.rmqtt.expression.Values;

/** Writes batches of messages, each in one transaction with its position. */
final class SqlLink extends BatchLink<SqlLink.Item> {
    private static final int MAX_BATCH_ROWS = 4096;
    private static final int MAX_BATCH_BYTES = 4 << 20;
    private static final int VALUE_OVERHEAD = 128;
    private static final long MAX_TRANSFER_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The rows of one message. */
    record Item(long id, TargetTable table, List<TargetTable.Row> rows, long bytes) {}

    private final Site site;
    private final Dialect dialect;
    private final List<TargetTable> tables;
    private final String positionTable;
    private final int timeoutSeconds;
    private final RecentIds inserted = new RecentIds();
    private final Map<String, PositionLog> positions = new HashMap<>();
    private Connection connection;
    private String ownId;
    private long maxRowBytes;
    private long pingedNanos;

    /** The URL may set it; 0 for none. */
    private int socketTimeoutMillis;

    SqlLink(Site site) {
        super(site, MAX_BATCH_ROWS, MAX_BATCH_BYTES);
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
            connection = Connections.open(site.settings(), timeoutSeconds);
        } catch (SQLException e) {
            throw new SQLException(KeyCatalog.withoutUrlSecrets(Words.of(e)));
        }
        pingedNanos = System.nanoTime();
    }

    @Override
    public void test() throws SQLException {
        dialect.prepare(connection, timeoutSeconds);
        connection.setAutoCommit(false);
        PositionLog.check(connection, dialect, positionTable);
        for (TargetTable table : tables) {
            table.check(connection);
        }
    }

    @Override
    public void begin() throws SQLException, IOException {
        socketTimeoutMillis = connection.getNetworkTimeout();
        maxRowBytes = dialect.prepare(connection, timeoutSeconds);
        PositionLog.createTable(connection, dialect, positionTable);
        for (TargetTable table : tables) {
            table.createIfDefault(connection);
        }
        connection.setAutoCommit(false);
        ownId = ownId(site.dataDir().resolve("sql-bridge-id"));
        // also in a cluster, where the node first drains the queue that it had before it joined
        dialect.beginTransaction(connection, timeoutSeconds, 0);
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
    protected Item prepare(Parcel parcel) {
        TargetTable table = tables.get(parcel.route());
        List<TargetTable.Row> values = table.rows(parcel);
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
        return new Item(id(parcel), table, values, bytes);
    }

    @Override
    protected long weigh(Item item) {
        return item.bytes;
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
    protected void write(List<Item> batch)
            throws SQLException, UnavailableException, InterruptedException, ExecutionException {
        transaction(batch, true);
    }

    @Override
    protected boolean supportsTrial() {
        return true;
    }

    @Override
    protected void trial(List<Item> batch)
            throws SQLException, UnavailableException, InterruptedException, ExecutionException {
        transaction(batch, false);
    }

    private void transaction(List<Item> batch, boolean commits)
            throws SQLException, UnavailableException, InterruptedException, ExecutionException {
        PositionLog position = position(site.sharedCluster());
        long transferSeconds =
                Math.min(MAX_TRANSFER_SECONDS, transferTime(batch).toSeconds());
        extendSocketTimeout(0);
        dialect.beginTransaction(connection, timeoutSeconds, transferSeconds);
        position.lock(connection);
        extendSocketTimeout(transferSeconds);
        try (InsertBatch inserts = new InsertBatch(connection, dialect)) {
            Set<Long> ids = new LinkedHashSet<>();
            for (Item item : batch) {
                if (!inserted.contains(item.id) && ids.add(item.id)) {
                    for (TargetTable.Row row : item.rows) {
                        inserts.add(item.table, row);
                    }
                }
            }
            inserts.execute();
            if (commits) {
                position.commit(connection, ids);
            } else {
                dialect.checkDeferredConstraints(connection);
                connection.rollback();
            }
        } catch (SQLException e) {
            if (Dialect.isUnavailable(e)) {
                throw new UnavailableException(Words.of(e));
            }
            if (Dialect.isTransient(e)) {
                throw e;
            }
            connection.rollback();
            throw new RejectedException(Words.of(e));
        }
    }

    private void extendSocketTimeout(long seconds) throws SQLException {
        if (socketTimeoutMillis > 0) {
            connection.setNetworkTimeout(
                    Runnable::run, (int) Math.min(Integer.MAX_VALUE, socketTimeoutMillis + 1000 * seconds));
        }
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
            extendSocketTimeout(0);
            if (!connection.isValid(timeoutSeconds)) {
                throw new SQLException("the server closed the connection");
            }
        }
        return "";
    }

    @Override
    protected void disconnect() throws SQLException {
        if (connection != null) {
            connection.close();
        }
    }
}
