package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * The bridges that a message has come through, which it carries along: for each the broker, the bridge and the topic that it
 * had there, as hashes. It does not pass the same bridge twice, and does not come back to a topic that it has had.
 */
public final class Trail {
    /** The name of the user property or header. */
    public static final String NAME = "rmqtt-via";

    /** The Reason String with which a broker refuses a message that {@linkplain #isEcho has come back}. */
    public static final String ECHO = "it has been here before";

    private static final int MOST_HOPS = 16;
    private static final int HOP_CHARS = 31;
    /** Names a broker without a cluster. After a restart, what goes round does so once more. */
    private static final String PROCESS =
            HexFormat.of().toHexDigits(new SecureRandom().nextLong()).substring(4);

    private static volatile String broker = PROCESS;

    private final String bridgeHash;
    private final String bridge;

    Trail(String bridge) {
        this.bridgeHash = hash(bridge);
        this.bridge = "." + bridgeHash + ".";
    }

    String bridgeHash() {
        return bridgeHash;
    }

    /** All nodes of a cluster are one broker. */
    static void setCluster(ClusterView cluster) {
        String id = cluster.member() || cluster.logState().equals(Broadcast.STATE) ? cluster.clusterId() : "";
        broker = id.isEmpty()
                ? PROCESS
                : UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString().substring(24);
    }

    private static String hash(String text) {
        CRC32C sum = new CRC32C();
        sum.update(text.getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    private static String of(Message message) {
        List<UserProperty> all = message.properties().userProperties();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).name().equals(NAME)) {
                return all.get(i).value();
            }
        }
        return "";
    }

    /** Whether a message has a trail. */
    public static boolean isMarked(Message message) {
        return !of(message).isEmpty();
    }

    String extend(Message message) {
        String before = of(message);
        return (before.isEmpty() || before.length() > MOST_HOPS * HOP_CHARS ? "" : before + " ")
                + broker
                + bridge
                + hash(message.topic());
    }

    /** The same message, which remembers this bridge. */
    Message mark(Message message) {
        MessageProperties had = message.properties();
        List<UserProperty> users = new ArrayList<>(had.userProperties());
        users.removeIf(user -> user.name().equals(NAME));
        users.add(new UserProperty(NAME, extend(message)));
        return message.withProperties(new MessageProperties(
                had.payloadIsUtf8(),
                had.expirySeconds(),
                had.contentType(),
                had.responseTopic(),
                had.correlationData(),
                users));
    }

    /** Whether a message has come through this bridge before, or through too many. */
    boolean hasPassed(Message message) {
        String trail = of(message);
        return !trail.isEmpty() && (trail.contains(broker + bridge) || trail.length() + 1 >= MOST_HOPS * HOP_CHARS);
    }

    /** Whether a message has been in this broker with the topic that it has now. */
    public static boolean isEcho(Message message) {
        String trail = of(message);
        if (!trail.contains(broker)) {
            return false;
        }
        String topic = "." + hash(message.topic());
        return Arrays.stream(trail.split(" ")).anyMatch(hop -> hop.startsWith(broker) && hop.endsWith(topic));
    }
}
