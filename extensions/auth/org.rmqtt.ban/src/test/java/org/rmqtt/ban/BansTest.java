package org.rmqtt.ban;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Network;

class BansTest {
    private static ClientInfo client(String id, String user, String address) {
        InetSocketAddress remote = new InetSocketAddress(Network.parse(address).address(), 1);
        InetSocketAddress local = new InetSocketAddress("192.0.2.1", 1883);
        return new ClientInfo(
                id,
                user,
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp.test", remote, local, null, ConnectionPolicy.DEFAULT));
    }

    @Test
    void theFirstFormatOfTheFileIsReadAndWritten(@TempDir Path folder) throws IOException {
        String whole =
                "rmqtt bans 1\nclientid a+b%0A%C3%A4 why+not 2000 5 3000\nipaddr fd00%3A0%3A0%3A0%3A0%3A0%3A0%3A0%2F8  9223372036854775807 6 9223372036854775807\n";
        BanFile file = new BanFile(Files.writeString(folder.resolve("bans"), whole + "damaged\n"));
        assertThat(file.read())
                .containsExactly(
                        new BanRecord(new Ban(Ban.Kind.CLIENTID, "a b\nä", 2000, "why not"), 5, 3000),
                        new BanRecord(new Ban(Ban.Kind.IPADDR, "fd00::/8", Ban.FOR_EVER, ""), 6, Ban.FOR_EVER));
        file.write(file.read());
        assertThat(file.path()).hasContent(whole);
        Files.writeString(file.path(), "rmqtt bans 2\n");
        assertThatThrownBy(file::read).hasMessageContaining("newer release");
        Files.writeString(file.path(), whole + "clientid thief  2000 5 3");
        assertThatThrownBy(file::read).hasMessageContaining("bans:4: the ban file is truncated");
        Files.writeString(file.path(), "");
        assertThatThrownBy(file::read).hasMessageContaining("is empty");
    }

    @Test
    void anUnpersistedBanOutlastsARestartOfThePlugIn(@TempDir Path directory) throws IOException {
        List<BanRecord> bans = List.of(new BanRecord(new Ban(Ban.Kind.CLIENTID, "thief", 2000, ""), 5, 3000));
        Path path = directory.resolve("bans");
        Path obstacle = Files.createDirectories(directory.resolve("bans.new/occupied"));
        assertThatThrownBy(() -> new BanFile(path).write(bans)).isInstanceOf(IOException.class);

        BanFile restarted = new BanFile(path);
        assertThat(restarted.read()).isEqualTo(bans);
        assertThat(restarted.isBehind()).isTrue();

        Files.delete(obstacle);
        restarted.write(bans);
        assertThat(restarted.isBehind()).isFalse();
    }

    private static void pull(BanTable to, BanTable from, long now) {
        from.differing(to.digests()).stream()
                .forEach(each -> to.merge(each, now).ifPresent(merged -> to.put(merged, BanTable.MAX_BYTES)));
    }

    @Test
    void nodesWithDifferentClocksComeToTheSameBans() {
        Random random = new Random(1);
        List<BanTable> nodes = List.of(new BanTable(), new BanTable(), new BanTable());
        for (int now = 1000; now < 5000; now++) {
            int number = random.nextInt(3);
            BanTable node = nodes.get(number);
            Ban ban = new Ban(
                    Ban.Kind.USERNAME,
                    "u" + random.nextInt(200),
                    random.nextInt(3) == 0 ? 0 : now + random.nextInt(2000),
                    "");
            node.put(node.next(ban, now - 300L * number), BanTable.MAX_BYTES);
            node.sweep(now);
            if (now % 50 == 0) {
                pull(node, nodes.get(random.nextInt(3)), now);
            }
        }
        nodes.forEach(node -> node.sweep(5000));
        // a ban that wins against a later record has a new stamp, which takes a second round to spread
        for (int round = 0; round < 2; round++) {
            nodes.forEach(to -> nodes.forEach(from -> pull(to, from, 5000)));
        }
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.all())
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(nodes.get(0).all());
            assertThat(node.differing(nodes.get(0).digests())).isEmpty();
        });
    }

    @Test
    void aFullTableTakesChangesAndNothingNew() {
        BanTable table = new BanTable();
        BanRecord first = table.next(new Ban(Ban.Kind.IPADDR, "10.0.0.0/8", 100, ""), 1);
        assertThat(table.put(first, first.bytes())).isTrue();
        assertThat(table.put(table.next(new Ban(Ban.Kind.USERNAME, "ada", 100, ""), 1), first.bytes()))
                .isFalse();
        assertThat(table.put(table.next(new Ban(Ban.Kind.IPADDR, "10.9.9.9/8", 50, "shorter"), 1), first.bytes()))
                .isTrue();
        assertThat(Stream.of(49, 50).map(now -> table.bars(client("c", "ada", "10.1.1.1"), now)))
                .containsExactly(true, false);
    }

    @Test
    void onlyRefusedCredentialsOfOneHostInOnePeriodCount() {
        List<Ban> bans = new ArrayList<>();
        BanRules rules = new BanRules(
                new Settings("test").as(BanConfig.class, Map.of("failed_logins", "2,1s", "exempt", "10.0.0.0/8")),
                bans::add,
                new LongAdder());
        for (int now : List.of(0, 1000, 1999)) {
            for (String address : List.of("2001:db8::" + now, "10.0.0.1")) {
                for (ReasonCode reason :
                        List.of(ReasonCode.SERVER_UNAVAILABLE, ReasonCode.BANNED, ReasonCode.NOT_AUTHORIZED)) {
                    rules.onEvent(new BrokerEvent.ConnectRefused(client("c", null, address), null, reason, "", now));
                }
            }
        }
        assertThat(bans).containsExactly(new Ban(Ban.Kind.IPADDR, "2001:db8::/64", 301_999, "failed_logins = 2,1s"));
    }
}
