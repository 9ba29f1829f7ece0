package org.rmqtt.state;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The client ids of what plug-ins connect from inside. Those of feeds are stored, so their form stays. */
public final class InnerIds {
    private static final String INNER = "$rmqtt/";
    private static final String MAILBOX = INNER + "mailbox/";
    private static final String DELAYED = INNER + "delayed/";
    private static final String FEED = INNER + "feed/";
    private static final Pattern OF_FEED = Pattern.compile(Pattern.quote(FEED) + "(\\d{1,10})/(.+)", Pattern.DOTALL);

    private static final String LINK = "$node/";
    private static final Pattern OF_LINK =
            Pattern.compile(Pattern.quote(FEED) + "\\d+/" + Pattern.quote(LINK) + "(\\d{1,10})");

    /** What the name of a work queue's feed begins with. */
    public static final String WORK_QUEUE = "$queue/";

    private InnerIds() {}

    /** Whether no client may have it. */
    public static boolean isReserved(String clientId) {
        return clientId.startsWith(INNER);
    }

    /** That of the queue that a node has for itself; with node 0, of the one that all nodes have in common. */
    public static String feed(long node, String name) {
        return FEED + node + "/" + name;
    }

    /** That of the queue that a node of a broadcast cluster has for another one. */
    public static String link(long node, long peer) {
        return feed(node, LINK + peer);
    }

    /** The node that such a queue is for; -1 for any other client. */
    public static long peerOfLink(String clientId) {
        Matcher parts = isReserved(clientId) ? OF_LINK.matcher(clientId) : null;
        return parts != null && parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }

    /** That of the session which stores the delayed messages that a node of a cluster has accepted. */
    public static String delayed(long node) {
        return DELAYED + node;
    }

    /** Whether it is that of a store of delayed messages. */
    public static boolean isDelayed(String clientId) {
        return clientId.startsWith(DELAYED);
    }

    /** The name of the work queue that has this client id; empty for any other client. */
    public static Optional<String> workQueue(String clientId) {
        Matcher parts = isReserved(clientId) ? OF_FEED.matcher(clientId) : null;
        return parts != null && parts.matches() && parts.group(2).startsWith(WORK_QUEUE)
                ? Optional.of(parts.group(2).substring(WORK_QUEUE.length()))
                : Optional.empty();
    }

    /** That of a node's mailbox. */
    public static String mailbox(long node, String name) {
        return MAILBOX + node + "/" + name;
    }

    /** Whether it is that of a mailbox. */
    public static boolean isMailbox(String clientId) {
        return clientId.startsWith(MAILBOX);
    }

    /** That of a publisher. */
    public static String publisher(long node, String name, long number) {
        return INNER + "publisher/" + node + "/" + name + "/" + number;
    }

    /** Whether it is that of a web-hook's queue, which observes messages and does not ask for them. */
    public static boolean isObserver(String clientId) {
        return nameOfFeed(clientId).startsWith("rmqtt-web-hook/");
    }

    /** The name of the feed that has a queue with this client id; empty for any other client. */
    public static String nameOfFeed(String clientId) {
        Matcher parts = isReserved(clientId) ? OF_FEED.matcher(clientId) : null;
        return parts != null && parts.matches() ? parts.group(2) : "";
    }

    /** The node of a feed's queue; -1 for any other client. */
    public static long nodeOfFeed(String clientId) {
        Matcher parts = isReserved(clientId) ? OF_FEED.matcher(clientId) : null;
        return parts != null && parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }
}
