package org.rmqtt.bridge.nats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.support.IncomingHeadersProcessor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SafeFramesTest {
    private static String read(String sent) throws IOException {
        return new String(new SafeFrames(new ByteArrayInputStream(sent.getBytes(UTF_8)), 1000).readAllBytes(), UTF_8);
    }

    private static String message(String reply, String headers) {
        int length = headers.getBytes(UTF_8).length;
        return "HMSG a 1 " + reply + " " + length + " " + (length + 2) + "\r\n" + headers + "hi\r\n";
    }

    @Test
    void theLibraryParsesAnyHeader() throws IOException {
        String repaired =
                read(message("r", "NATS/1.0\r\ncity: Zürich 5%+\r\nno colon\r\n: nameless\r\nmy größe:\r\n\r\n"));
        String block = repaired.substring(repaired.indexOf("NATS/"), repaired.indexOf("hi\r\n"));
        assertThat(repaired).isEqualTo(message("r", block));
        Map<String, String> headers = new HashMap<>();
        new IncomingHeadersProcessor(block.getBytes(UTF_8))
                .getHeaders()
                .forEach((name, values) -> headers.put(SafeFrames.decode(name), SafeFrames.decode(values.get(0))));
        assertThat(headers).isEqualTo(Map.of("city", "Zürich 5%+", "my größe", ""));
    }

    @Test
    void everythingElsePassesUnchanged() throws IOException {
        String sent = "INFO {}\r\nMSG a 1 15\r\nHMSG a 1 9 99\r\n\r\nPING\r\n"
                + message("r", "NATS/1.0 408 Request Timeout\r\n\r\n");
        assertThat(read(sent)).isEqualTo(sent);
    }

    @Test
    void aStoredMessageCannotPoseAsAStatus() throws IOException {
        assertThat(read(message("$JS.ACK.s", "NATS/1.0 409 Consumer Deleted\r\n\r\n")))
                .isEqualTo(message("$JS.ACK.s", "NATS/1.0\r\n\r\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MSG a 1 2000000000\r\n", "hmsg a 1 12 1001\r\n", "HMSG a 1 13 12\r\n", "MSG a 1 -1\r\n"})
    void rejectsAnnouncedSizesOverTheLimit(String line) {
        assertThatThrownBy(() -> read(line)).hasMessageContaining("the limit is");
    }
}
