package org.rmqtt.transport.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.EmptyByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PingResp;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.transport.connection.StreamChooser;

/**
 * Answers go on the stream of their question, messages on the stream of their subscription, and all else on the first one. A client
 * with one stream costs no entry here.
 */
final class PacketStreams implements StreamChooser {
    /** How many streams a client may have. */
    static final int MOST = 16;

    /** Further filters of a connection get their messages on the first stream. */
    private static final int MOST_FILTERS = 256;

    /** So do longer ones. */
    private static final int LONGEST_FILTER = 1024;

    /** Written between packets, these say by their identity which stream is next. */
    private static final ByteBuf[] CHANGES = Stream.generate(() -> new EmptyByteBuf(UnpooledByteBufAllocator.DEFAULT))
            .limit(MOST)
            .toArray(ByteBuf[]::new);

    /** Added to the packet identifiers that the broker has given. */
    private static final int OURS = 1 << 16;

    /** Where the packets have come from that are not decoded yet: a stream, and how many in a row. */
    private final Queue<int[]> origins = new ArrayDeque<>();

    private final Map<Integer, Integer> questions = new HashMap<>(2);
    private final Map<String, Integer> filters = new LinkedHashMap<>(2);
    private int current;

    /** The stream that a buffer changes to; -1 for bytes of packets. */
    static int changeOf(ByteBuf written) {
        for (int stream = 0; stream < MOST && !written.isReadable(); stream++) {
            if (written == CHANGES[stream]) {
                return stream;
            }
        }
        return -1;
    }

    /** So many packets begin in the next bytes, which are of one stream. */
    void expect(int stream, int packets) {
        if (packets > 0) {
            origins.add(new int[] {stream, packets});
        }
    }

    @Override
    public void received(MqttPacket packet) {
        int[] origin = origins.element();
        int stream = origin[0];
        if (--origin[1] == 0) {
            origins.remove();
        }
        switch (packet) {
            case Publish publish -> asked(publish.packetId(), stream);
            case PubRel release -> asked(release.packetId(), stream);
            case PubRec receipt -> asked(OURS + receipt.packetId(), stream);
            case Subscribe subscribe -> {
                asked(subscribe.packetId(), stream);
                subscribe.entries().forEach(entry -> bind(entry.filter(), stream));
            }
            case Unsubscribe unsubscribe -> {
                asked(unsubscribe.packetId(), stream);
                unsubscribe.filters().forEach(filter -> bind(filter, 0));
            }
            case PubAck _,
                    PubComp _,
                    PingReq _,
                    Connect _,
                    Disconnect _,
                    Auth _,
                    ConnAck _,
                    SubAck _,
                    UnsubAck _,
                    PingResp _ -> {}
        }
    }

    private void asked(int packetId, int stream) {
        if (stream != 0 && packetId != 0) {
            questions.put(packetId, stream);
        }
    }

    private void bind(String text, int stream) {
        TopicFilter.parse(text).map(TopicFilter::filter).ifPresent(filter -> {
            filters.remove(filter);
            if (stream != 0 && filters.size() < MOST_FILTERS && filter.length() <= LONGEST_FILTER) {
                filters.put(filter, stream);
            }
        });
    }

    @Override
    public ByteBuf before(MqttPacket packet) {
        return change(questions.isEmpty() ? 0 : Objects.requireNonNullElse(questions.remove(questionOf(packet)), 0));
    }

    private static int questionOf(MqttPacket packet) {
        return switch (packet) {
            case PubAck answer -> answer.packetId();
            case PubRec answer -> answer.packetId();
            case PubComp answer -> answer.packetId();
            case SubAck answer -> answer.packetId();
            case UnsubAck answer -> answer.packetId();
            case PubRel answer -> OURS + answer.packetId();
            case Publish _,
                    PingResp _,
                    ConnAck _,
                    Disconnect _,
                    Auth _,
                    Connect _,
                    Subscribe _,
                    Unsubscribe _,
                    PingReq _ -> 0;
        };
    }

    @Override
    public ByteBuf before(String topic) {
        for (Map.Entry<String, Integer> each : filters.entrySet()) {
            if (Topics.matches(each.getKey(), topic)) {
                return change(each.getValue());
            }
        }
        return change(0);
    }

    private ByteBuf change(int stream) {
        boolean isSame = stream == current;
        current = stream;
        return isSame ? null : CHANGES[stream];
    }
}
