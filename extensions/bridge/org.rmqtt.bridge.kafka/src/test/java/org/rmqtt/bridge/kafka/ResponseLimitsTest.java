package org.rmqtt.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.HexFormat;
import org.apache.kafka.common.network.NetworkReceive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseLimitsTest {
    @ParameterizedTest
    @CsvSource({"15030300, expect TLS", "16030100, expect TLS", "48545450, exceeds the limit"})
    void theClientAllocatesNothingForAnotherProtocol(String bytes, String cause) throws IOException {
        Pipe pipe = Pipe.open();
        try (Pipe.SinkChannel server = pipe.sink();
                Pipe.SourceChannel socket = pipe.source()) {
            server.write(ByteBuffer.wrap(HexFormat.of().parseHex(bytes)));
            assertThatThrownBy(() -> new NetworkReceive("node").readFrom(socket))
                    .hasMessageContaining(cause);
        }
    }

    @Test
    void theRecordLimitIsFoundInThisVersionOfTheClient() throws IOException {
        try (InputStream in =
                getClass().getResourceAsStream("/" + RecordSizeLimit.CLASS.replace('.', '/') + ".class")) {
            byte[] lowered = RecordSizeLimit.lower(in.readAllBytes(), 1000);
            assertThatThrownBy(() -> RecordSizeLimit.lower(lowered, 1000)).hasMessageContaining("no size limit");
        }
    }
}
