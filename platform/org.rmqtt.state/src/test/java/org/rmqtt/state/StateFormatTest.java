package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.wire.LastConnectProto;
import org.rmqtt.wire.SnapshotEntryProto;

class StateFormatTest {
    private static final NodeRef NODE = new NodeRef(1, 2);
    private static final Will WILL =
            new Will("will", new byte[] {9}, QoS.AT_LEAST_ONCE, true, 5, MessageProperties.NONE);
    private static final Ownership OWNERSHIP = new Ownership(61, 62, 63, true);
    private static final LastConnect LAST_CONNECT = LastConnect.of(
            LastConnectProto.newBuilder().setUsername("user").setPort(4000).build());
    private static final List<Command.Filter> FILTERS = List.of(new Command.Filter(
            TopicFilter.parse("a/+").orElseThrow(), new SubscriptionOptions(QoS.AT_LEAST_ONCE, true, true, 2, 300)));
    private static final Command CONFIGURE = new Command.Configure(
            71,
            "author",
            List.of(new SettingsLog.Change("s/new", null, "1"), new SettingsLog.Change("s/gone", "2", null)),
            1000);

    private static Command claim(NodeRef node, String client, Claimant.Takeover takeover) {
        return new Command.Claim(
                node,
                client,
                11,
                true,
                60,
                WILL,
                13,
                1000,
                List.of(3L),
                new Claimant(14, takeover),
                1,
                LAST_CONNECT,
                0);
    }

    private static Command imported(NodeRef node, boolean isReturning) {
        return new Command.Import(
                node,
                "imported",
                21,
                true,
                900,
                60,
                WILL,
                950,
                FILTERS,
                isReturning,
                22,
                1000,
                OWNERSHIP,
                LAST_CONNECT,
                0);
    }

    @FormatSample(
            file = "commands/commands.txt",
            writers = {CommandCodec.class, SubscribeWriter.class})
    void commands(Sample sample) throws IOException {
        List<Command.Inbox> inboxes = List.of(new Command.Inbox("client", 31, 32));
        Map<String, Command> commands = new LinkedHashMap<>();
        for (Claimant.Takeover takeover : Claimant.Takeover.values()) {
            commands.put("claim " + takeover, claim(NODE, "client", takeover));
        }
        commands.put("subscribe", new Command.Subscribe(NODE, "client", 5, 6, FILTERS, true));
        commands.put("unsubscribe", new Command.Unsubscribe(NODE, "client", 5, 6, List.of("a/+", "b")));
        commands.put("disconnected", new Command.Disconnected(NODE, "client", 5, 60, true, 1000));
        commands.put("terminated", new Command.Terminated(NODE, "client", 5, 1000));
        commands.put("expired", new Command.Expired(NODE, "client", 5, 1000));
        commands.put("done", new Command.Done(NODE, 7));
        commands.put("import", imported(NODE, true));
        commands.put("keep", new Command.Keep(NODE, List.of(new NodeRef(3, 4)), inboxes));
        commands.put("promote", new Command.Promote(NODE, 3, inboxes));
        commands.put("give up", new Command.GiveUp(List.of(3L, 4L), 1000));
        commands.put("node up", new Command.NodeUp(1, 41, 6, 7, 1000, 42, "east"));
        commands.put("node down", new Command.NodeDown(NODE, 1000));
        commands.put("node left", new Command.NodeLeft(NODE, true, 1000));
        commands.put("configure", CONFIGURE);
        commands.put("set level", new Command.SetLevel(7));
        commands.put("set zone", new Command.SetZone(NODE, "west"));
        assertThat(commands.values().stream().<Class<?>>map(Object::getClass))
                .as("each command needs a sample")
                .containsAll(records(Command.class).toList());

        for (Map.Entry<String, Command> command : commands.entrySet()) {
            CommandCodec.Entry entry = new CommandCodec.Entry(command.getValue(), 51, 52);
            byte[] bytes = CommandCodec.encode(entry);
            sample.add(command.getKey(), bytes);
            assertThat(CommandCodec.decode(bytes)).usingRecursiveComparison().isEqualTo(entry);
        }
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(StateFormatTest::records)
                : Stream.of(type);
    }

    @FormatSample(file = "snapshots/state.txt", writers = StateImage.class)
    void snapshot(Sample sample) throws IOException {
        BrokerState state = fullState();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(out);
        }

        // The entries of one kind come in the order of a hash table.
        Map<Integer, List<byte[]>> byField = new LinkedHashMap<>();
        for (CodedInputStream in = CodedInputStream.newInstance(out.toByteArray()); !in.isAtEnd(); ) {
            byte[] entry = in.readByteArray();
            byField.computeIfAbsent(
                            SnapshotEntryProto.parseFrom(entry).getKindCase().getNumber(), field -> new ArrayList<>())
                    .add(entry);
        }
        byField.forEach((field, entries) -> entries.stream()
                .sorted(Arrays::compare)
                .forEach(entry -> sample.add("length-delimited entry, field " + field, entry)));

        BrokerState read = BrokerState.read(new ByteArrayInputStream(out.toByteArray()), new StateObserver() {});
        assertThat(StateDigest.of(read)).isEqualTo(StateDigest.of(state));
    }

    private static BrokerState fullState() {
        BrokerState state = new BrokerState(new StateObserver() {});
        apply(state, new Command.NodeUp(1, 40, 1, 7, 1000));
        apply(state, new Command.SetLevel(7));
        apply(state, new Command.NodeUp(1, 41, 6, 7, 1000, 42));
        apply(state, new Command.NodeUp(2, 43, 6, 7, 1000, 44, "east"));
        NodeRef first = state.nodes().get(0);
        NodeRef second = state.nodes().get(1);
        apply(state, CONFIGURE);
        apply(state, imported(first, false));
        for (String client : List.of("online", "offline")) {
            apply(state, claim(first, client, Claimant.Takeover.INHERIT));
            apply(
                    state,
                    new Command.Subscribe(first, client, state.client(client).epoch(), 1, FILTERS, true));
        }
        ClientRecord offline = state.client("offline");
        apply(state, new Command.Unsubscribe(first, "offline", offline.epoch(), 2, List.of("a/+", "b")));
        apply(state, new Command.Disconnected(first, "offline", offline.epoch(), 60, true, 2000));
        apply(
                state,
                new Command.Keep(
                        first,
                        List.of(first, second),
                        List.of(new Command.Inbox("offline", offline.inbox().configuration(), 32))));
        return state;
    }

    private static void apply(BrokerState state, Command command) {
        assertThat(state.apply(state.appliedIndex() + 1, command))
                .as("%s", command)
                .isNotInstanceOf(CommandReply.Refused.class);
    }
}
