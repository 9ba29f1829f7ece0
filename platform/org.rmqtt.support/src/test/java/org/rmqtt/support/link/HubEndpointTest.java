package org.rmqtt.support.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The listeners' certificate has the name {@code server}. */
class HubEndpointTest implements LinkStore {
    private static final Path SAMPLES = Path.of("../../org.rmqtt.api/src/test/resources/org/rmqtt/api/tls");

    private final Map<String, Map<String, Object>> properties = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean isClustered;

    @TempDir
    Path directory;

    @BeforeEach
    void addListeners() throws IOException {
        Files.copy(SAMPLES.resolve("server.crt"), directory.resolve("server.pem"));
        Files.copy(SAMPLES.resolve("authority.crt"), directory.resolve("ca.pem"));
        listen("tcp.external", Map.of("addr", "0.0.0.0:1883"));
        listen("tls.closed", Map.of("addr", "0.0.0.0:8881", "cert", "server.pem", "enable", false));
        listen("tls.devices", Map.of("addr", "0.0.0.0:8884", "cert", "server.pem", "cross_certificate", true));
        listen("tls.external", Map.of("addr", "0.0.0.0:8883", "cert", "server.pem"));
        listen("wss.external", Map.of("addr", "[::]:8443", "cert", "server.pem", "ws_path", "/ws"));
    }

    private void listen(String name, Map<String, Object> keys) {
        properties.put(LinkStore.LISTENER_PID + "~" + name, keys);
    }

    private static String sample(String name) throws IOException {
        return Files.readString(SAMPLES.resolve(name));
    }

    @ParameterizedTest
    @CsvSource({
        "'', tls://server:8883, ''",
        "SERVER, tls://SERVER:8883, ''",
        "server:443, tls://server:443, ''",
        "server:8443, wss://server:8443/ws, ''",
        "mqtts://server, tls://server:8883, ''",
        "wss://server:443/mqtt, wss://server:443/mqtt, ''",
        "'server,server:8443', 'tls://server:8883, wss://server:8443/ws', ''",
        "'wss://server/a?b=1,2, tls://server', 'wss://server:8443/a?b=1,2, tls://server:8883', ''",
        "'server, other', 'tls://server:8883, tls://other:8883', other is not among the names",
        "server:8884, tls://server:8884, requires a client certificate",
        "[fd00::1], tls://[fd00::1]:8883, is not among the names of the certificate (server)",
        "server:1883, tcp://server:1883, has no TLS"
    })
    void completesTheAddressFromTheListeners(String given, String server, String warning) {
        assertThat(HubEndpoint.of(this, given, "", warnings).server()).isEqualTo(server);
        assertThat(warnings).hasSize(warning.isEmpty() ? 0 : 1).allMatch(each -> each.contains(warning));
    }

    @Test
    void theAddressesOfSeveralNodesAreNotComparedWithTheCertificateOfThisOne() {
        isClustered = true;

        HubEndpoint.of(this, "server, other", "", warnings);
        assertThat(warnings).isEmpty();

        HubEndpoint.of(this, "balancer", "", warnings);
        assertThat(warnings).singleElement().asString().contains("balancer is not among the names");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a b", "server,", ",tls://server", "tls://user:password@server", "fd00::1", "server\nout = ['#']"
            })
    void refusesWhatIsNoAddress(String given) {
        assertThatIllegalArgumentException().isThrownBy(() -> HubEndpoint.of(this, given, "", warnings));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "server:1883, server:8883, server:8443"})
    void theSiteTrustsOnlyAPrivateCa(String given) throws IOException {
        assertThat(HubEndpoint.of(this, given, "", warnings).trust())
                .isEqualTo(new HubCertificate.Trust(sample("authority.crt"), false));
    }

    @Test
    void theSiteAlsoTrustsPublicCasWhileAcmeIsAboutToReplaceTheCertificate() throws IOException {
        properties.put("org.rmqtt.acme", Map.of("file", "server.pem"));
        assertThat(HubEndpoint.of(this, "", "", warnings).trust())
                .isEqualTo(new HubCertificate.Trust(sample("authority.crt"), true));
    }

    @Test
    void aCaThatHasNotIssuedTheCertificateIsNotHandedOver() throws IOException {
        Files.writeString(directory.resolve("ca.pem"), sample("ed25519.crt"));
        assertThat(HubEndpoint.of(this, "", "", warnings).trust()).isEqualTo(HubCertificate.Trust.PUBLIC);
        assertThat(warnings).singleElement().asString().contains("--ca");
    }

    @Test
    void aPrivateKeyBesideTheCaIsNotHandedOver() throws IOException {
        String given = sample("pkcs8.key") + sample("authority.crt").replace("\n", "\r\n");
        assertThat(HubEndpoint.of(this, "", given, warnings).trust().pem()).isEqualTo(sample("authority.crt"));
    }

    @Override
    public Map<String, Map<String, Object>> properties() {
        return properties;
    }

    @Override
    public boolean isClustered() {
        return isClustered;
    }

    @Override
    public Path file(String name) {
        return directory.resolve(name);
    }

    @Override
    public void requireValid(String plugin, String key, Object value) {
        throw new AssertionError("an address needs no keys of plug-ins");
    }

    @Override
    public String change(String plugin, UnaryOperator<Map<String, Object>> edit, List<String> ignored) {
        throw new AssertionError("an address changes nothing");
    }

    @Override
    public void startPlugin(String plugin) {
        throw new AssertionError("an address starts nothing");
    }
}
