package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class InterestFormatTest {

    @FormatSample(
            file = "bridge-queues/link-interest.txt",
            writers = {Announcement.class, InterestStamps.class})
    void interest(Sample sample) {
        UserProperty features = Features.PROPERTY;
        sample.add("User Property of CONNECT", features.name() + "=" + features.value());
        assertThat(Features.areListed(List.of(new UserProperty(features.name(), "future," + features.value()))))
                .isTrue();

        Announcement greeting = new Announcement(payload -> sample.add(Announcement.TOPIC, payload));
        greeting.add(Announcement.FEATURES, List.of(features.value()));
        greeting.add(Announcement.OFFERED, List.of("commands/#"));
        greeting.add(Announcement.ADDED, List.of("sensors/1"));
        greeting.add(Announcement.INDEX, List.of("42"));
        greeting.add(Announcement.COMMIT, List.of(""));
        greeting.flush();

        LocalFilters filters = new LocalFilters();
        filters.added("sensors/1");
        filters.applied(42);
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "client", null, null);
        Interception.Replace stamped = (Interception.Replace) new InterestStamps(filters.cursor(List.of("sensors/#")))
                .onDeliver(new Message("a", new byte[0], QoS.AT_MOST_ONCE, false, MessageProperties.NONE, origin, 0));
        UserProperty stamp = stamped.message().properties().userProperties().get(0);
        sample.add("User Property of PUBLISH", stamp.name() + "=" + stamp.value());
    }
}
