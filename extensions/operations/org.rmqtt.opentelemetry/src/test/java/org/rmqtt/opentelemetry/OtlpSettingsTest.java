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
import org.junit.jupiter.params.provider.CsvSource;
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
    @CsvSource({
        "localhost:4318, a URL such as http://host:port or https://host:port",
        "grpc://localhost:4317, a URL such as http://host:port or https://host:port",
        "http://localhost/v1#a, http://host:port/path",
        "http://local host/, an http:// or https:// URL with a host"
    })
    void anEndpointIsAPlainHttpAddress(String endpoint, String expected) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("endpoint", endpoint)))
                .withMessageContaining("endpoint = " + endpoint + ": it must be " + expected);
    }

    @ParameterizedTest
    @CsvSource({
        "https://ann:s3cret@localhost/v1, put them in headers",
        "https://ann:s3cret@my_host/v1, put them in headers",
        "https://localhost/v1?key=s3cret, endpoint = ...: it must be http://host:port/path",
        "https://ann:s3cret^@localhost/v1, endpoint = ...: it must be an http:// or https:// URL",
        "https://ann:s3cret/1@localhost/v1?a, endpoint = ...: it must be an http:// or https:// URL"
    })
    void aPasswordInTheEndpointIsRefusedAndNotShown(String endpoint, String expected) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("endpoint", endpoint)))
                .withMessageContaining(expected)
                .withMessageNotContaining("s3cret");
    }

    @Test
    void aFileWithoutACertificateIsRefused(@TempDir Path folder) throws IOException {
        Path empty = Files.createFile(folder.resolve("ca.pem"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> OtlpSettings.of(Map.of("ca_certificate", empty.toString())))
                .withMessageContaining("ca_certificate = " + empty + ": it must be a readable PEM file");
    }
}
