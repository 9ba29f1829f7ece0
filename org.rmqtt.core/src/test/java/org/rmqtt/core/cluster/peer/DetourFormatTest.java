package org.rmqtt.core.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class DetourFormatTest {
    @FormatSample(file = "node-port/detours.txt", writers = Detours.class)
    void relayedFrames(Sample sample) {
        PeerNetwork network = new RecordedNetwork(sample).as(PeerNetwork.class, new byte[0], 2L, 3L);
        Detours detours = new Detours(
                network, Stub.of(PeerListener.class), List.of(5), new Counters(Stub.of(Environment.class), 1));
        HexFormat hex = HexFormat.of();

        // Node 2 probes this node, and answers its probe. The link to node 3 is lost, so this node probes it through
        // node 2.
        detours.onFrame(2, Detours.LANE, new byte[0]);
        detours.onReply(2, Detours.LANE, hex.parseHex("00"));
        detours.onLost(3, Detours.LANE, "lost");
        detours.probe();

        // Node 3 answers through node 2, which then relays a frame to it.
        detours.onReply(2, Detours.LANE, hex.parseHex("020000000000000003fe00"));
        detours.send(3, 5, "frame".getBytes(UTF_8));

        // This node relays a frame from node 4 to node 2.
        detours.onFrame(4, Detours.LANE, hex.parseHex("01000000000000000205cafe"));
    }
}
