package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class CrlFormatTest {
    @FormatSample(file = "revocation-lists/history.txt", writers = CrlHistoryFile.class)
    void history(Sample sample, @TempDir Path data) throws IOException {
        X500Principal issuer = new X500Principal("CN=CA");
        CrlHistory history = new CrlHistory(List.of(new AcceptedCrl(
                new AcceptedCrl.Scope(issuer, "signer", "partition"),
                "source",
                new AcceptedCrl.Version(
                        BigInteger.TEN, Instant.ofEpochSecond(1000), Instant.ofEpochSecond(2000), "digest"),
                Set.of(new ClientTrust.Serial(issuer, BigInteger.valueOf(300))))));
        CrlHistoryFile file = new CrlHistoryFile(data.resolve("listener.bin"));
        file.write(history);
        sample.addFiles(data);
        assertThat(file.read()).isEqualTo(history);
    }
}
