package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class PositionFormatTest {
    @FormatSample(file = "bridge-positions/sql.txt", writers = PositionLog.class)
    void positions(Sample sample) throws SQLException {
        for (Dialect dialect : Dialect.values()) {
            Connection connection = emptyDatabase(sample);
            PositionLog.createTable(connection, dialect, "positions");
            PositionLog log = new PositionLog(dialect, "positions", "queue", new RecentIds());
            log.lock(connection);
            log.commit(connection, List.of(11L, 300L));
        }
    }

    /** Adds the definition of the table and the inserted rows to the sample. */
    private static Connection emptyDatabase(Sample sample) {
        Stub.Answer execute = call -> {
            if (call[0].toString().startsWith("SELECT")) {
                throw new SQLException("the table does not exist", "42P01");
            }
            sample.add("table", call[0].toString());
            return false;
        };
        Stub.Answer prepare = call -> statement(sample, call[0].toString());
        return Stub.of(
                Connection.class,
                Map.of(
                        "createStatement",
                        Stub.of(Statement.class, Map.of("execute", execute)),
                        "prepareStatement",
                        prepare));
    }

    private static PreparedStatement statement(Sample sample, String sql) {
        Map<Object, Object> parameters = new TreeMap<>();
        Stub.Answer set = call -> parameters.put(
                call[0], call[1] instanceof byte[] bytes ? "0x" + HexFormat.of().formatHex(bytes) : call[1]);
        Stub.Answer update = call -> {
            sample.add("row", sql + "\n" + parameters);
            return 1;
        };
        return Stub.of(
                PreparedStatement.class,
                Map.of(
                        "setString",
                        set,
                        "setLong",
                        set,
                        "setBytes",
                        set,
                        "executeUpdate",
                        update,
                        "executeQuery",
                        Stub.of(ResultSet.class)));
    }
}
