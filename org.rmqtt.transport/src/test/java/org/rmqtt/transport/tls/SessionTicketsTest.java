package org.rmqtt.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionTicketsTest {
    private static final String SECRET = "0123456789abcdef".repeat(4);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void anEditorsEncodingDoesNotChangeTheSecret(String charset) throws IOException {
        Path file =
                Files.writeString(directory.resolve("secret"), "\uFEFF" + SECRET + "\r\n", Charset.forName(charset));

        assertThat(SessionTickets.read(file)).isEqualTo(SECRET.getBytes(US_ASCII));
    }

    @ParameterizedTest
    @ValueSource(strings = {"efbbbf", "fffe", "feff"})
    void aBinarySecretThatBeginsLikeAByteOrderMarkIsUnchanged(String start) throws IOException {
        byte[] secret = HexFormat.of().parseHex(start + "c841".repeat(20));

        assertThat(SessionTickets.read(Files.write(directory.resolve("secret"), secret)))
                .isEqualTo(secret);
    }
}
