package org.rmqtt.link;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.plugin.Interception;

/**
 * Stamps the first message after a new filter of the accepting side with the log index of its subscription, for the {@link
 * InterestBarrier} of the dialing side. The stamp is the last User Property of its name. A message whose publisher has used that name always
 * gets one, so that no client can forge a stamp or lose a property.
 */
final class InterestStamps implements LinkStage {

    static final String PROPERTY = LinkIds.PREFIX + "interest";

    private final NewFilters.Cursor newFilters;

    InterestStamps(NewFilters.Cursor newFilters) {
        this.newFilters = newFilters;
    }

    @Override
    public Interception onDeliver(Message message) {
        long index = newFilters.poll();
        if (index == NewFilters.NONE && find(message) < 0) {
            return Interception.PROCEED;
        }
        List<UserProperty> users = new ArrayList<>(message.properties().userProperties());
        users.add(new UserProperty(PROPERTY, Long.toString(Math.max(0, index))));
        return Interception.replace(with(message, users));
    }

    /** The message as it was published. */
    static Message remove(Message message) {
        int place = find(message);
        if (place < 0) {
            return message;
        }
        List<UserProperty> users = new ArrayList<>(message.properties().userProperties());
        users.remove(place);
        return with(message, users);
    }

    /** A log index in a stamp or a request; 0 if it is malformed. */
    static long parse(String index) {
        try {
            return Math.max(0, Long.parseLong(index));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static int find(Message message) {
        List<UserProperty> users = message.properties().userProperties();
        int place = users.size() - 1;
        while (place >= 0 && !users.get(place).name().equals(PROPERTY)) {
            place--;
        }
        return place;
    }

    private static Message with(Message message, List<UserProperty> users) {
        MessageProperties old = message.properties();
        return message.withProperties(new MessageProperties(
                old.payloadIsUtf8(),
                old.expirySeconds(),
                old.contentType(),
                old.responseTopic(),
                old.correlationData(),
                users));
    }
}
