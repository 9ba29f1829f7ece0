package org.rmqtt.auth.sql;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Settings;

class DatabaseTest {
    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    void theDriverReachesTheSecondAddressOfAName(String driver) throws IOException {
        ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        server.setSoTimeout(60_000);
        Map<String, Object> keys = Map.of(
                "url",
                "jdbc:" + driver + "://two.test:" + server.getLocalPort() + "/mqtt",
                "auth_query",
                "SELECT password_hash FROM users WHERE name = ${username}");
        Database database = new Database(new Settings(SqlAuth.PID).as(SqlConfig.class, keys));
        // the server closes first, so that the pool does not wait for its response
        try (database;
                server) {
            assertThatCode(() -> server.accept().close())
                    .as("the probe of the addresses")
                    .doesNotThrowAnyException();
            assertThatCode(() -> server.accept().close())
                    .as("the driver's connection")
                    .doesNotThrowAnyException();
        }
    }
}
