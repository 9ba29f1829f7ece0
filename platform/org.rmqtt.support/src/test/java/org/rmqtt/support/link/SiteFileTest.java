package org.rmqtt.support.link;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.support.toml.FileText;

class SiteFileTest {
    private static final String PEM = "-----BEGIN CERTIFICATE-----\nMIIC\n-----END CERTIFICATE-----\n";
    private static final List<String> OUT = List.of("größe/#", "a\\b'c");
    private static final String TEXT = SiteFile.write(
            "plant", new HubEndpoint("tls://hq:8883", new HubCertificate.Trust(PEM, false)), "s3", List.of(), OUT);

    private static Map<String, Object> read(String text) {
        return SiteFile.read("plant.toml", text, (key, value) -> {
            if (key.equals("pasword")) {
                throw new IllegalArgumentException("unknown key");
            }
        });
    }

    @Test
    void readsItsOwnFileAsWindowsSavesIt() {
        byte[] saved = ("\uFEFF" + TEXT.replace("\n", "\r\n")).getBytes(UTF_16LE);
        assertThat(read(FileText.of(saved).text()))
                .isEqualTo(Map.of(
                        "name",
                        "plant",
                        "server",
                        "tls://hq:8883",
                        "password",
                        "s3",
                        "out",
                        OUT,
                        "public_roots",
                        false,
                        "root_cert_pem",
                        PEM));
    }

    @Test
    void namesTheFileAndTheLineOfAMistake() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(TEXT.replace("password", "pasword")))
                .withMessage("plant.toml:6: unknown key");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("[[grants]]\nname = 'plant'\n"))
                .withMessageStartingWith("plant.toml:2: unexpected key grants.0.name");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(TEXT.substring(0, TEXT.indexOf("MIIC"))))
                .withMessageStartingWith("plant.toml:")
                .withMessageNotContaining("s3");
        assertThatIllegalArgumentException().isThrownBy(() -> read("")).withMessageContaining("no [[links]] table");
    }
}
