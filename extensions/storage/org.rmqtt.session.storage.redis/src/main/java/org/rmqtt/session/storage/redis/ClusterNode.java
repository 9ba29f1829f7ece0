package org.rmqtt.session.storage.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of the reply to {@code CLUSTER NODES}.
 *
 * @param name the announced host name; empty if there is none
 * @param primaryId the id of its primary; {@code -} for a primary
 */
record ClusterNode(String id, String ip, int port, String name, Set<String> flags, String primaryId) {
    /** The size of cluster that Redis is designed for. */
    private static final int MAX_NODES = 1000;

    private static final Pattern LINE =
            Pattern.compile("(\\w+) ([^ @]*):(\\d{1,5})@\\d+(?:,([^ ,]*)\\S*)? (\\S+) (\\S+) .*");

    /** Lines in another format are left out. */
    static List<ClusterNode> parse(String reply) {
        List<ClusterNode> nodes = new ArrayList<>();
        reply.lines()
                .limit(MAX_NODES)
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> {
                    String name = line.group(4);
                    nodes.add(new ClusterNode(
                            line.group(1),
                            line.group(2),
                            Integer.parseInt(line.group(3)),
                            name == null ? "" : name,
                            Set.copyOf(List.of(line.group(5).split(",", -1))),
                            line.group(6)));
                });
        return nodes;
    }

    /** Whether the cluster counts on it. A node that is only suspected, with the flag {@code fail?}, can still be promoted. */
    boolean isAlive() {
        return !flags.contains("fail") && !flags.contains("noaddr") && !flags.contains("handshake");
    }
}
