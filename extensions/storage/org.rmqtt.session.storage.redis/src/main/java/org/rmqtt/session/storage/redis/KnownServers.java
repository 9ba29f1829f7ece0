package org.rmqtt.session.storage.redis;

import java.util.List;
import java.util.stream.Stream;

/** The configured servers, and the other nodes that their cluster has reported. Thread-safe. */
final class KnownServers {
    private final List<RedisAddress> seeds;
    private volatile List<RedisAddress> all;

    KnownServers(List<RedisAddress> seeds) {
        this.seeds = seeds;
        all = seeds;
    }

    /** The server for a connection attempt; consecutive attempts go through all of them. */
    RedisAddress forAttempt(int attempt) {
        List<RedisAddress> servers = all;
        return servers.get(Math.floorMod(attempt, servers.size()));
    }

    /** Replaces the reported nodes, which get the credentials of the server that reported them. */
    void learn(RedisAddress source, List<ClusterNode> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        Stream<RedisAddress> reported = nodes.stream()
                .filter(node -> node.isAlive() && !node.ip().isEmpty() && node.port() > 0)
                // a certificate is more likely to have the name
                .map(node ->
                        source.at(source.isSecure() && !node.name().isEmpty() ? node.name() : node.ip(), node.port()));
        all = Stream.concat(seeds.stream(), reported).distinct().toList();
    }
}
