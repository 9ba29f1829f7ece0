package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/** {@code rmqttd check}. */
@Tag("long")
class CheckIT {
    @TempDir
    Path directory;

    private String check(int exit, Path file, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "\"$@\"; echo \"exit $?\"",
                "sh",
                BrokerProcess.root().resolve("run/rmqttd").toString(),
                "check",
                "-f",
                file.toString()));
        command.addAll(List.of(options));
        String said = Tools.run(directory, command.toArray(String[]::new));
        assertThat(said).endsWith("exit " + exit + "\n");
        assertThat(directory.resolve("data")).doesNotExist();
        return said;
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve("plugins"));
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void theShippedFilesAreRightAndEachKeyIsExplained() throws Exception {
        assertThat(check(0, BrokerProcess.root().resolve("config/rmqtt.toml")))
                .containsPattern("node.id = 1\n +The id of this node")
                .doesNotContainPattern("(?m)^ +(in effect|unknown key)?$");
    }

    @Test
    void warningsAreNamedAndSecretsAreNot() throws Exception {
        write(
                "plugins/rmqtt-web-hook.toml",
                "urls = ['https://u:hidden@example.org/hidden?k=hidden']\nhmac_secret = 'hidden'\nhmac_secrte = 'hidden'");
        write("plugins/rmqtt-acl.toml", "rules = [['allow', { user = 'u', password = 'hidden' }]]");
        assertThat(check(
                        1,
                        write(
                                "rmqtt.toml",
                                "node.id = 0\ntask.exec_workers = 2\nlistener.quic.q = { addr = '127.0.0.1:1', cert = 'no.pem', key = 'no.pem' }\n"
                                        + "listener.tls.a = { addr = '127.0.0.1:1', cert = 'a', key = 'a', ciphers = 'HIGH', max_mqueue_len = 0 }"),
                        "--id",
                        "2"))
                .contains(
                        "overridden by the command line",
                        "rmqtt.toml:2: task.exec_workers has no effect",
                        "listener.quic.q cannot start",
                        "ciphers contains HIGH",
                        "max_mqueue_len = 0 does not mean unlimited",
                        "no listener would start",
                        "unknown key hmac_secrte")
                .doesNotContain("hidden");
    }

    @Test
    void anUnsetVariableIsNamedAndDoesNotChangeTheExitCode() throws Exception {
        write(
                "plugins/rmqtt-link.toml",
                "[[links]]\nname = 'a'\nserver = 'hub'\npassword = '${ENV:NO_SUCH}'\nout = ['t']");
        assertThat(check(0, write("rmqtt.toml", "plugins.default_startups = ['rmqtt-link']")))
                .contains("rmqtt-link.toml:4: links.0.password: the environment variable NO_SUCH is not set");
    }

    @Test
    void errorsAreNamed() throws Exception {
        write("plugins/rmqtt-topic-rewrite.toml", "rules = [\n{ action = 'all', source_topic_filter = 'a' }]");
        assertThat(check(
                        2,
                        write("rmqtt.toml", "log.level = 'loud'"),
                        "--node-grpc-addrs",
                        "1@node1.example:5363",
                        "--plugins-default-startups",
                        "rmqtt-cluster-broadcast",
                        "rmqtt-topic-rewrite",
                        "rmqtt-webhook"))
                .contains(
                        "rmqtt.toml:1: log.level = loud",
                        "rewrite.toml:2: rules.0 has no dest_topic",
                        "insecure = true",
                        "unknown plug-in rmqtt-webhook",
                        "errors: 4");
        assertThat(check(2, write("rmqtt.toml", "\nlog.level = 'info"))).contains("rmqtt.toml:2");
        assertThat(check(2, directory.resolve("none.toml"))).contains("does not exist");
    }

    @Test
    void emptyListsAreValidAndTheProductionChecklistNamesWhatIsOpen() throws Exception {
        write("plugins/rmqtt-bridge-egress-mqtt.toml", "bridges = []");
        write("plugins/rmqtt-bridge-egress-nats.toml", "[[bridges]]\nentries = []");
        write("plugins/rmqtt-web-hook.toml", "urls = ['http://hook_1/']\nrule.client_connected = []");
        write("plugins/rmqtt-http-api.toml", "message_expiry_interval = '5m'");
        assertThat(check(1, write("rmqtt.toml", "listener.tcp.a.addr = '0.0.0.0:1'"), "--production"))
                .contains(
                        "errors: 0, warnings: 0",
                        "listener.tcp.a accepts connections without TLS",
                        "rmqtt-http-api: message_expiry_interval is 5m")
                .containsPattern("ok +Refuse anonymous clients")
                .containsPattern("manual +Test a restore");
    }

    @Test
    void findsInvalidUrls() throws Exception {
        write("plugins/rmqtt-auth-http.toml", "http_auth_req.url = 'http://u:hidden@a b/'");
        write("plugins/rmqtt-web-hook.toml", "rule.client_connected = [{ action = 'a', urls = ['htp://a'] }]");
        assertThat(check(2, write("rmqtt.toml", "plugins.default_startups = ['rmqtt-auth-http', 'rmqtt-web-hook']")))
                .contains("rmqtt-auth-http.toml:1", "rmqtt-web-hook.toml:1")
                .doesNotContain("hidden");
    }
}
