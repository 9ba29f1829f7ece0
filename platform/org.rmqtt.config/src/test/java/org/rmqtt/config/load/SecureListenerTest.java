package org.rmqtt.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.support.toml.TomlFile;

/** A listener with TLS waits for its certificate, but one with half of it is a mistake that health is to show. */
class SecureListenerTest {
    @ParameterizedTest(name = "cert = \"{0}\", key = \"{1}\"")
    @CsvSource({"'', '', false", "c.pem, '', true", "'', k.pem, true", "c.pem, k.pem, true"})
    void isConfiguredWithAnyPartOfACertificate(String cert, String key, boolean configured) {
        TomlFile file = TomlFile.parse(
                "rmqtt.toml",
                "listener.tls.a.addr = \"127.0.0.1:1\"\nlistener.tls.a.cert = \"" + cert + "\"\nlistener.tls.a.key = \""
                        + key + "\"\n");
        Loaded loaded = Loader.load(
                new Sources(List.of(file), Map.of(), Map.of(), Map.of(), Overrides.NONE), TestCatalog.with(null));

        assertThat(loaded.isUsable()).isTrue();
        assertThat(loaded.properties().containsKey("org.rmqtt.transport.listener~tls.a"))
                .isEqualTo(configured);
    }
}
