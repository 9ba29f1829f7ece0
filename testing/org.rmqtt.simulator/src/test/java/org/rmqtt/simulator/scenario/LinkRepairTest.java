package org.rmqtt.simulator.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Who gets a retained value that a link has repaired, on a node other than the link's. */
class LinkRepairTest extends ClusterScenario {
    private Message stamped(String text, WriteStamp.Kind kind) {
        long now = cluster.node(1).brokerMillis();
        Origin link = new Origin(Origin.Kind.BRIDGE, 1, "$link/plant", null, null);
        return new WriteStamp(kind, QoS.AT_LEAST_ONCE, now)
                .addTo(new Message(
                        "t", text.getBytes(UTF_8), QoS.AT_LEAST_ONCE, true, MessageProperties.NONE, link, now));
    }

    @Seeded
    void onlySubscriptionsThatGetRetainedMessagesGetARepair(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient panel = persistent("panel", 2);
        subscribe(panel, "t", QoS.AT_LEAST_ONCE);
        SimClient worker = persistent("worker", 2);
        subscribe(worker, "$share/pool/t", QoS.AT_LEAST_ONCE);
        List<String> read = new ArrayList<>();
        // a feed subscribes with Retain Handling 2
        Feed feed = runtime(3)
                .feed(
                        FeedSettings.of("f", "t"),
                        batch -> batch.messages().forEach(message -> read.add(SimClient.text(message.payload()))));
        await(feed.ready());
        settle();

        try (Publisher link = runtime(1).publisher("link")) {
            await(link.publish(stamped("old", WriteStamp.Kind.REPAIR)));
            await(link.publish(stamped("live", WriteStamp.Kind.LIVE)));
        }

        expect(panel, "old", "live");
        expect(worker, "live");
        assertThat(read).containsExactly("live");
    }
}
