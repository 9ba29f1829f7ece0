package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.cluster.PeerNetworkFactory.Security;
import org.rmqtt.cluster.raft.settings.RaftSettings;

class RatisPropertiesTest {
    private static final long SLOW_LINK_BYTES_PER_SECOND = 32 * 1024;

    private static RaftProperties with(Duration requestTimeout) {
        Duration second = Duration.ofSeconds(1);
        return RatisProperties.of(
                new RaftSettings.Raft(
                        "127.0.0.1:6003",
                        2,
                        second,
                        second.multipliedBy(2),
                        requestTimeout,
                        200,
                        64 << 20,
                        0,
                        256,
                        true,
                        false,
                        Security.NONE),
                Path.of("log"));
    }

    @Test
    void aSnapshotGetsThroughASlowLinkInTheTimeOfRequests() {
        RaftProperties properties = with(Duration.ofSeconds(6));
        int underWay = GrpcConfigKeys.Server.installSnapshotRequestElementLimit(properties);
        long bytes = underWay
                * RaftServerConfigKeys.Log.Appender.snapshotChunkSizeMax(properties)
                        .getSize();
        long seconds = underWay
                * GrpcConfigKeys.Server.installSnapshotRequestTimeout(properties)
                        .toIntExact(java.util.concurrent.TimeUnit.SECONDS);
        assertThat(bytes / seconds).isLessThan(SLOW_LINK_BYTES_PER_SECOND);
        assertThat(GrpcConfigKeys.Server.installSnapshotRequestTimeout(with(Duration.ofMinutes(1)))
                        .toIntExact(java.util.concurrent.TimeUnit.SECONDS))
                .as("it follows raft.grpc_timeout")
                .isEqualTo(60);
    }
}
