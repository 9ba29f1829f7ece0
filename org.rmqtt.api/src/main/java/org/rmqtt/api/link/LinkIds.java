package org.rmqtt.api.link;

import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.tenant.Tenant;

/**
 * The client ids of links between sites. The core never queues a message from a link for a link, whether the plug-in runs or not. Sessions
 * and the origins of messages store these ids, so their form stays.
 */
public final class LinkIds {

    /** The plug-in. The names of its feeds begin with this and a slash. */
    public static final String PLUGIN = "rmqtt-link";

    /** What a link's client ids begin with at the accepting side, and the origin of its messages at both sides. */
    public static final String PREFIX = "$link/";

    private static final Pattern FEED = Pattern.compile("\\$rmqtt/feed/\\d+/" + PLUGIN + "/");

    /** A write stamp has up to 68 bytes. A message may also gain a packet identifier, an expiry interval and longer length fields. */
    private static final int MAX_ADDED_BYTES = 96;

    private LinkIds() {}

    /** The largest packet that a link may send to a listener, so that its own additions make no message too large. */
    public static int maxPacketSize(int ofListener) {
        return (int) Math.min(Integer.MAX_VALUE, (long) ofListener + MAX_ADDED_BYTES);
    }

    /** Whether a mounted client id is that of a link's session or feed. */
    public static boolean isLink(String clientId) {
        return clientId.startsWith("$")
                && (isSession(clientId) || FEED.matcher(clientId).lookingAt());
    }

    /** Whether a mounted client id is that of a link's persistent session at the accepting side, and not of a control connection. */
    public static boolean isDataSession(String clientId) {
        return clientId.startsWith("$")
                && isSession(clientId)
                && clientId.indexOf('/', clientId.indexOf(PREFIX) + PREFIX.length()) < 0;
    }

    /** The name of the link that a {@linkplain #isDataSession session} with this mounted client id belongs to. */
    public static String nameOfSession(String clientId) {
        return clientId.substring(clientId.lastIndexOf('/') + 1);
    }

    /** Whether a message has arrived over a link. */
    public static boolean hasCrossed(Origin origin) {
        return origin.clientId() != null && isSession(origin.clientId());
    }

    private static boolean isSession(String clientId) {
        return clientId.startsWith(
                PREFIX, Tenant.isMounted(clientId) ? clientId.indexOf('/', Tenant.ROOT.length()) + 1 : 0);
    }
}
