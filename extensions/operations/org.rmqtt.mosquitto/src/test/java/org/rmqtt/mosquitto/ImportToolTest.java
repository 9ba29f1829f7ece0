package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImportToolTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private int run(byte[] config, String... options) throws IOException {
        Path file = Files.write(directory.resolve("mosquitto.conf"), config);
        PrintStream out = new PrintStream(output, true, UTF_8);
        return ImportTool.run(
                Stream.concat(
                                Stream.of(
                                        file.toString(),
                                        "--no-retained=true",
                                        "--no-sessions=true",
                                        "--out=" + directory.resolve("out")),
                                Stream.of(options))
                        .toArray(String[]::new),
                out,
                out);
    }

    /** A semicolon ends a line. */
    private int run(String config, String... options) throws IOException {
        return run(config.replace(';', '\n').getBytes(UTF_8), options);
    }

    private String toml() throws IOException {
        return Files.readString(directory.resolve("out/rmqtt.toml"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "persistence true | addr = \"127.0.0.1:1883\";allow_anonymous = \"local\"",
                "max_connections -1 | addr = \"127.0.0.1:1883\"",
                "port 1884 | addr = \"0.0.0.0:1884\";allow_anonymous = false",
                "listener 1884 ::1;allow_anonymous true # for now | addr = \"[::1]:1884\";allow_anonymous = true",
                "listener 1 0.0.0.0 | addr = \"0.0.0.0:1\";address_family = \"ipv4\"",
                "listener 1 :: | addr = \"[::]:1\";address_family = \"ipv6\"",
                "listener 1;socket_domain ipv6 | addr = \"[::]:1\";address_family = \"ipv6\"",
                "listener 1 0.0.0.0;protocol websockets | addr = \"0.0.0.0:1\";allow_anonymous",
                "listener 1 ::;protocol websockets | addr = \"0.0.0.0:1\";allow_anonymous",
                "listener 1 ::;protocol websockets;socket_domain ipv4 | addr = \"0.0.0.0:1\";address_family = \"ipv4\"",
                "listener 1 0.0.0.0;protocol websockets;listener_allow_anonymous true | address_family = \"ipv4\"",
                "listener 1 0.0.0.0;protocol websockets;listener 1 ::;protocol websockets | address_family = \"ipv6\"",
                "listener 0 /run/mqtt.sock | [listener.tcp.imported1];addr = \"unix:/run/mqtt.sock\"",
                "listener 80 # web;protocol websockets | [listener.ws.imported1];addr = \"0.0.0.0:80\"",
                "per_listener_settings true;listener 1;allow_anonymous true;listener 2 | 0:2\";allow_anonymous = false",
                "log_type all | log.level = \"info\"",
                "log_type error;log_type warning;connection_messages true;user mosquitto | log.level = \"warn\"",
                "max_queued_messages 50 | max_mqueue_len = 50",
                "max_queued_bytes 5000000 | mqtt.max_mqueue_bytes = 5000000",
                "persistent_client_expiration 90s | session_expiry_interval = \"90s\"",
                "listener 1 | max_packet_size = 0",
                "listener 1;listener_allow_anonymous true | max_packet_size = 2000000",
                "listener 1;enable_proxy_protocol 2;proxy_protocol_v2_require_tls false | proxy_protocol = true",
                "listener 1;accept_protocol_versions 3, 4,5;packet_buffer_size 9;retain_expiry_interval 1 | :1\"",
                "global_max_connections 5;global_max_clients -1;listener 1;max_connections 9 | max_connections = 5",
                "global_plugin /usr/lib/mosquitto_sparkplug_aware.so | \"rmqtt-sparkplug\"",
                "plugin mosquitto_persist_sqlite.so;plugin_opt_sync full | allow_anonymous = \"local\"",
                "plugin_load unused auth.so;plugin_opt_a b | allow_anonymous = \"local\"",
                "per_listener_settings true;listener 1;listener_allow_anonymous true;allow_anonymous false | allow_anonymous = false",
                "persistent_client_expiration 2m | session_expiry_interval = \"1440h\""
            })
    void optionsAndDefaultsAreConverted(String config, String expected) throws IOException {
        assertThat(run(config)).isZero();
        assertThat(toml()).contains(expected.replace(';', '\n'));
    }

    @ParameterizedTest
    @ValueSource(strings = {"listener 1", "max_queued_messages 0"})
    void noLimitThatDropsMessagesIsAdded(String config) throws IOException {
        assertThat(run(config)).isZero();
        assertThat(toml()).doesNotContain("max_mqueue", "expiry_interval");
    }

    @ParameterizedTest
    @CsvSource({
        "listener 1 localhost, only the first address of localhost",
        "bind_address localhost, only the first address of localhost",
        "persistence false, Mosquitto also ::1",
        "listener 1 0.0.0.0;protocol websockets, accepts IPv4 and IPv6",
        "listener 1;protocol websockets;socket_domain ipv6, accepts only IPv6",
        "listener 1 127.0.0.1;protocol websockets, binds only 127.0.0.1"
    })
    void aDifferenceInTheAddressesIsPrinted(String config, String difference) throws IOException {
        assertThat(run(config)).isZero();
        assertThat(output.toString(UTF_8)).contains(difference);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plugin auth.so",
                "plugin_load a auth.so;plugin_use a",
                "global_plugin mosquitto_acl_file.so/auth.so",
                "websockets_origin https://example.org;protocol websockets",
                "proxy_protocol_v2_require_tls true;enable_proxy_protocol 2",
                "require_certificate true;enable_proxy_protocol 2",
                "use_identity_as_username true;enable_proxy_protocol 2",
                "psk_hint hint",
                "bind_interface eth0",
                "certfile missing;keyfile missing",
                "require_certificate true;certfile mosquitto.conf;keyfile mosquitto.conf;capath ."
            })
    void aListenerThatWouldLoseAccessControlIsDisabled(String option) throws IOException {
        assertThat(run("listener 1;" + option)).isEqualTo(1);
        assertThat(toml()).contains("enable = false");
        assertThat(output.toString(UTF_8)).contains("mosquitto.conf:2: " + option.split(" ")[0], "DISABLED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listener http",
                "listener 0",
                "allow_anonymous yes",
                "password_file missing",
                "include_dir missing",
                "topic a",
                "plugin_use unloaded",
                "plugin mosquitto_acl_file.so",
                "connection a",
                "remote_password=hunter2"
            })
    void anErrorNamesItsLineAndWritesNothing(String line) throws IOException {
        assertThat(run("# comment;" + line)).isEqualTo(2);
        assertThat(output.toString(UTF_8)).contains("mosquitto.conf:2: ").doesNotContain("hunter2");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileFromWindowsIsRead(String charset) throws IOException {
        assertThat(run("\uFEFFlistener\t1884\r\n  allow_anonymous true \r\n".getBytes(charset)))
                .isZero();
        assertThat(toml()).contains(":1884\"\nallow_anonymous = true");
    }

    @Test
    void aFileIsOverwrittenOnlyWithForce() throws IOException {
        assertThat(run("listener 1")).isZero();
        assertThat(run("listener 1")).isZero();
        assertThat(run("listener 2")).isEqualTo(2);
        assertThat(toml()).contains(":1\"");
        assertThat(run("listener 2", "--force=true")).isZero();
        assertThat(toml()).contains(":2\"");
    }

    @Test
    void includedFilesAreReadInMosquittosOrder() throws IOException {
        Path included = Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(included.resolve("a.conf"), "max_inflight_messages 1");
        Files.writeString(included.resolve("B.conf"), "max_inflight_messages 2");
        Files.writeString(included.resolve("c.conf.bak"), "max_inflight_messages 3");
        assertThat(run("include_dir conf.d")).isZero();
        assertThat(toml()).contains("max_inflight = 2\n");
    }

    @Test
    void aBridgePasswordIsEscapedAndNeverPrinted() throws IOException {
        assertThat(
                        run(
                                "connection a;address ::1:1883;remote_password \"hunter2\" #\\;bridge_identity hunter2;topic # in"))
                .isEqualTo(1);
        assertThat(directory.resolve("out/plugins/rmqtt-bridge-egress-mqtt.toml"))
                .content()
                .contains("tcp://[::1]:1883", "password = \"\\\"hunter2\\\" #\\\\\"", "[\"# in 0\"]");
        assertThat(output.toString(UTF_8))
                .contains(":4: bridge_identity: no equivalent")
                .doesNotContain("hunter2");
    }

    private String written(String name) throws IOException {
        return Files.readString(directory.resolve("out").resolve(name));
    }

    @Test
    void anIncludedFileDoesNotContinueTheListenerOfAnother() throws IOException {
        Path included = Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(included.resolve("a.conf"), "allow_anonymous true");
        Files.writeString(included.resolve("b.conf"), "listener 2");
        assertThat(run("per_listener_settings true;listener 1;include_dir conf.d;max_qos 1"))
                .isEqualTo(1);
        assertThat(toml()).doesNotContain("allow_anonymous = true").containsSubsequence("max_qos_allowed = 1", ":2\"");
        assertThat(output.toString(UTF_8)).contains("a.conf:1: allow_anonymous");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/no/mosquitto/config/rules/acl", "C:\\Program Files\\mosquitto\\rules\\acl", "config/rules/acl"
            })
    void aPathFromElsewhereIsFoundBesideTheConfiguration(String path) throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("rules")).resolve("acl"), "topic near\n");
        Files.writeString(directory.resolve("acl"), "topic namesake\n");
        assertThat(run("acl_file " + path)).isZero();
        assertThat(written("acl")).isEqualTo("topic near\n");
        assertThat(output.toString(UTF_8)).contains("found as " + directory.resolve("rules/acl"));
    }

    @Test
    void theHttpApiRequiresATokenThatIsNotPrinted() throws IOException {
        assertThat(run("listener 1")).isZero();
        String file = written("plugins/rmqtt-http-api.toml");
        assertThat(file).matches("http_bearer_token = \"\\w{48}\"\n");
        assertThat(output.toString(UTF_8)).contains("HTTP API").doesNotContain(file.substring(21, 40));
    }

    @Test
    void linesThatMosquittoDoesNotHonorAreCommentedOut() throws IOException {
        String hash = ":$7$101$c2FsdA==$" + "A".repeat(86) + "==\r\n";
        Files.writeString(directory.resolve("p"), "ada" + hash + "bob:hunter2\r\nada" + hash);
        Files.writeString(directory.resolve("a"), "topic read\tplant/#\ntopic read \tplant/1\n");
        assertThat(run("password_file p;acl_file a")).isEqualTo(1);
        assertThat(written("passwd")).isEqualTo("# ada" + hash + "# bob:hunter2\r\nada" + hash);
        assertThat(written("acl")).isEqualTo("# topic read\tplant/#\ntopic read \tplant/1\n");
        assertThat(output.toString(UTF_8)).contains("p:1: ", "p:2: ", "a:1: ").doesNotContain("hunter2");
    }

    @Test
    void twoInstancesOfDynamicSecurityAreDisabled() throws IOException {
        Files.writeString(directory.resolve("a"), "{}");
        Files.writeString(directory.resolve("b"), "{}");
        String plugin = ";plugin /lib/mosquitto_dynamic_security.so;plugin_opt_config_file ";
        assertThat(run("per_listener_settings true;listener 1" + plugin + "a;listener 2" + plugin + "b"))
                .isEqualTo(1);
        assertThat(toml()).containsSubsequence("enable = false", "enable = false");
    }

    @Test
    void aBridgeKeepsItsDefaultClientIdAndTrustsOnlyItsCaPath() throws IOException {
        Path authorities = Files.createDirectory(directory.resolve("ca"));
        Files.writeString(authorities.resolve("0123abcd.0"), "hashed");
        Files.writeString(authorities.resolve("unhashed.pem"), "unhashed");
        assertThat(run("connection up;address hub:8883;topic # out;bridge_capath ca"))
                .isZero();
        assertThat(written("plugins/rmqtt-bridge-egress-mqtt.toml"))
                .contains("public_roots = false", "bridge-up-ca.pem")
                .containsPattern("client_id = \".+\\.up\"");
        assertThat(written("bridge-up-ca.pem")).isEqualTo("hashed\n");
    }

    @Test
    void aBridgeGetsAllItsAddresses() throws IOException {
        assertThat(run("connection up;addresses a:1884 b ::1:1885 # spare;round_robin true;topic # out"))
                .isZero();
        assertThat(written("plugins/rmqtt-bridge-egress-mqtt.toml"))
                .contains("server = \"tcp://a:1884, tcp://b:1883, tcp://[::1]:1885\"");
    }

    @Test
    void theDefaultFileOfTheContainerImageIsConverted() throws IOException {
        assertThat(
                        run(
                                "listener 1883;allow_anonymous true;listener 9883;protocol http_api;http_dir /usr/share/mosquitto/dashboard"))
                .isZero();
        assertThat(toml()).contains(":1883\"\nallow_anonymous = true").doesNotContain("9883", "enable = false");
        assertThat(output.toString(UTF_8)).contains("mosquitto.conf:4: protocol: this port stays closed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "accept_protocol_versions 4,5",
                "global_max_clients 9",
                "enable_control_api true",
                "listener_auto_id_prefix a",
                "max_topic_alias_broker 5",
                "bridge_ciphers AES128-SHA",
                "bridge_tcp_keepalive 1 2 3",
                "disable_client_cert_date_checks true;certfile mosquitto.conf;keyfile mosquitto.conf"
            })
    void anOptionWithoutAnEquivalentIsReportedWithItsLine(String option) throws IOException {
        assertThat(run("connection a;address hub;listener 1;" + option)).isEqualTo(1);
        assertThat(toml()).doesNotContain("enable = false");
        assertThat(output.toString(UTF_8))
                .containsSubsequence("Not carried over:", "mosquitto.conf:4: " + option.split(" ", 2)[0])
                .doesNotContain("unknown option");
    }

    private void writeAccessFiles() throws IOException {
        // Mosquitto 2.1 writes salts of 64 bytes
        Files.writeString(directory.resolve("p"), "ada:$7$1000$" + "A".repeat(86) + "==$" + "A".repeat(86) + "==\n");
        Files.writeString(directory.resolve("a"), "topic a\n");
        Files.writeString(directory.resolve("b"), "topic b\n");
        Files.writeString(directory.resolve("d"), "{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void eachListenerGetsTheFilesOfItsPlugins(String perListener) throws IOException {
        writeAccessFiles();
        assertThat(run("per_listener_settings " + perListener
                        + ";global_plugin C:\\Program Files\\mosquitto_password_file.dll;plugin_opt_password_file p"
                        + ";plugin_load one mosquitto_acl_file.so;plugin_opt_acl_file a;plugin_load two /lib/mosquitto_acl_file.so"
                        + ";listener 1;plugin_use two;plugin_opt_acl_file b;listener 2;plugin_use one;listener 3"))
                .isZero();
        assertThat(written("plugins/rmqtt-auth-file.toml"))
                .contains("imported1\"]\npassword_file = \"passwd\"\nacl_file = \"acl\"\n")
                .contains("imported2\"]\npassword_file = \"passwd\"\nacl_file = \"2-acl\"\n")
                .endsWith("imported3\"]\npassword_file = \"passwd\"\n");
        assertThat(written("acl") + written("2-acl") + written("passwd")).startsWith("topic b\ntopic a\nada:");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "acl_file a;plugin mosquitto_acl_file.so;plugin_opt_acl_file b",
                "password_file p;plugin_load d mosquitto_dynamic_security.so;plugin_opt_config_file d;plugin_use d",
                "plugin mosquitto_acl_file.so;plugin_opt_acl_file a;plugin mosquitto_dynamic_security.so;plugin_opt_config_file d"
            })
    void aChainThatATableCannotExpressDisablesTheListener(String chain) throws IOException {
        writeAccessFiles();
        assertThat(run("listener 1;" + chain)).isEqualTo(1);
        assertThat(toml()).contains("enable = false");
    }

    @Test
    void aPatternThatMosquitto21DoesNotExpandGrantsNothing() throws IOException {
        String others = "pattern deny x-%c\npattern %u/a/%c\n";
        Files.writeString(directory.resolve("a"), "pattern read dev-%c/#\n" + others);
        assertThat(run("plugin mosquitto_acl_file.so;plugin_opt_acl_file a")).isEqualTo(1);
        assertThat(written("acl")).isEqualTo("# pattern read dev-%c/#\n" + others);
    }

    @Test
    void aBridgeKeepsItsConnectProperties() throws IOException {
        assertThat(
                        run(
                                "connection a;address hub;topic \"a b\" out;bridge_protocol_version mqttv50;bridge_reload_type lazy"
                                        + ";bridge_receive_maximum 7;bridge_max_topic_alias 3;bridge_session_expiry_interval 60"))
                .isZero();
        assertThat(written("plugins/rmqtt-bridge-egress-mqtt.toml"))
                .contains(
                        "v5.receive_maximum = 7", "v5.topic_alias_maximum = 3", "v5.session_expiry_interval = \"60s\"");
    }

    /** Joins certificates of the chain cert, chain, root. */
    private Path pem(String name, String... parts) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (String part : parts) {
            all.writeBytes(Resources.read(part + ".pem"));
        }
        return Files.write(directory.resolve(name), all.toByteArray());
    }

    private int runTls(String authorities) throws IOException {
        pem("cert.pem", "cert");
        return run("listener 1;certfile cert.pem;keyfile cert.pem;" + authorities);
    }

    @Test
    void theFullChainNextToACertificateIsUsedInPlace() throws IOException {
        pem("chain.pem", "chain");
        Path full = pem("fullchain.pem", "cert", "chain");
        assertThat(runTls("cafile chain.pem")).isZero();
        assertThat(toml()).contains("cert = \"" + full);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cafile ca/0123abcd.0", "capath ca"})
    void intermediatesAreCopiedWithAWarningAboutRenewals(String authorities) throws IOException {
        Files.createDirectory(directory.resolve("ca"));
        pem("ca/0123abcd.0", "root", "chain");
        pem("fullchain.pem", "chain");
        assertThat(runTls(authorities)).isEqualTo(1);
        assertThat(toml()).contains("listener1-fullchain.pem");
        assertThat(written("listener1-fullchain.pem")).isEqualTo(Files.readString(pem("expected", "cert", "chain")));
        assertThat(output.toString(UTF_8)).contains(":2: certfile: renewals do not reach");
    }

    @Test
    void aCertificateWithoutIntermediatesIsUsedInPlace() throws IOException {
        pem("root.pem", "root");
        assertThat(runTls("cafile root.pem")).isZero();
        assertThat(toml()).contains("cert = \"" + directory.resolve("cert.pem"));
    }

    @Test
    void aChainThatCannotBeCheckedIsReported() throws IOException {
        assertThat(runTls("cafile missing.pem")).isEqualTo(1);
        assertThat(output.toString(UTF_8)).contains(":2: certfile: cannot check the chain");
    }
}
