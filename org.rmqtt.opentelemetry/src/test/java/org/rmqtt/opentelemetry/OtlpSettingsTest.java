package org.rmqtt.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OtlpSettingsTest {
    @Test
    void headersHaveSmallNamesAndTheirValuesAsTheyAre() {
        OtlpSettings settings =
                OtlpSettings.of(Map.of("headers", new String[] {" Authorization = Basic YQ== ", "X-Empty="}));

        assertThat(settings.headers()).isEqualTo(Map.of("authorization", "Basic YQ==", "x-empty", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cret", "a b=s3cret", "a=s3cret\r\nb: c", "a=s3creté", "Host=s3cret", "FIRST=s3cret"})
    void aWrongHeaderIsNamedByItsPlaceAndNotShown(String header) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("headers", new String[] {"first=1", header})))
                .withMessageContaining("headers, entry 2")
                .withMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:4318", "grpc://localhost:4317", "http://localhost/v1?a=b", "http://local host/"})
    void anEndpointIsAPlainHttpAddress(String endpoint) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("endpoint", endpoint)))
                .withMessageContainingAll("endpoint = " + endpoint + ": it must be ", "http://");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://ann:s3cret@localhost/v1",
                "https://ann:s3cret^@localhost/v1",
                "https://ann:s3cret@my_host/v1",
                "https://ann:s3cret/1@localhost/v1?a"
            })
    void aPasswordInTheEndpointIsRefusedAndNotShown(String endpoint) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("endpoint", endpoint)))
                .withMessageContaining("endpoint")
                .withMessageNotContaining("s3cret");
    }

    @Test
    void aFileWithoutACertificateIsRefused(@TempDir Path folder) throws IOException {
        Path empty = Files.createFile(folder.resolve("ca.pem"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("ca_certificate", empty.toString())))
                .withMessageContaining("ca_certificate = " + empty + ": it must be a readable file");
    }
}
