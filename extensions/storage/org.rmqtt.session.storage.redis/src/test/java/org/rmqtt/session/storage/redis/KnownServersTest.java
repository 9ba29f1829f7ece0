package org.rmqtt.session.storage.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KnownServersTest {
    private static final String NODES = """
            a1 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-16383
            b2 10.0.0.2:6379@16379,redis-2,shard-id=1 slave,fail? a1 0 0 1 connected
            c3 fd00::3:6380@16380,,shard-id=1 slave a1 0 0 1 connected
            d4 10.0.0.4:6379@16379 slave,fail a1 0 0 1 disconnected
            e5 :0@0 master,noaddr - 0 0 1 disconnected
            something else
            """;

    @ParameterizedTest
    @CsvSource({"redis, 10.0.0.2:6379", "rediss, redis-2:6379"})
    void liveNodesFollowTheSeedsAndGetTheirCredentials(String scheme, String second) {
        RedisAddress seed = RedisAddress.parse(scheme + "://:hush@seed");
        KnownServers known = new KnownServers(List.of(seed));
        known.learn(seed, ClusterNode.parse(NODES));
        known.learn(seed, ClusterNode.parse(""));
        assertThat(IntStream.range(0, 5).mapToObj(known::forAttempt))
                .allMatch(address -> address.password().equals("hush"))
                .map(RedisAddress::toString)
                .containsExactly("seed:6379", "10.0.0.1:6379", second, "fd00::3:6380", "seed:6379");
    }
}
