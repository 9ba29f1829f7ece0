package org.rmqtt.cluster.raft.server;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.security.TlsConf;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.rmqtt.api.cluster.PeerNetworkFactory.Security;
import org.rmqtt.api.tls.CaBundle;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.SecretTls;
import org.rmqtt.cluster.raft.disk.LogCheck;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.rmqtt.lib.ratis.PromptGrpc;

/** Our settings in the words of Ratis. */
final class RatisProperties {
    private static final long MEGABYTE = 1024 * 1024;

    /**
     * When a follower that cannot be reached is tried again: a few times at once, then ten times a second. Ratis would pause
     * for a second and more, and a link that was cut for a moment would look like a node that is dead.
     */
    private static final String RETRIES = "1ms,10, 100ms,1000000000";

    /**
     * A snapshot is sent in pieces of which so many are under way. Each has that many times the time of a request, so a link
     * of a few hundred kbit/s will do; and each answer shows a leader that has only this follower that it is still heard.
     */
    private static final int CHUNKS = 4;

    private static final int CHUNK_BYTES = 128 * 1024;

    private RatisProperties() {}

    static RaftProperties of(RaftSettings.Raft raft, Path folder) {
        RaftProperties properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, PromptGrpc.class.getName());
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        address(properties, raft.bind());
        threads(properties, raft.threads());
        times(properties, raft);
        log(properties, raft);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, raft.leaseReads());
        RaftServerConfigKeys.Read.setTimeout(properties, time(raft.requestTimeout()));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, raft.preVote());
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(raft.messageBytes()));
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, raft.inflightAppends());
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(properties, CHUNKS);
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(properties, time(raft.requestTimeout()));
        RaftServerConfigKeys.Write.setElementLimit(properties, raft.outstandingRequests());
        return properties;
    }

    private static void address(RaftProperties properties, String bind) {
        int colon = bind.lastIndexOf(':');
        GrpcConfigKeys.Server.setHost(properties, bind.substring(0, colon).replaceAll("[\\[\\]]", ""));
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(bind.substring(colon + 1)));
    }

    private static void threads(RaftProperties properties, int threads) {
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, threads);
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, threads);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, threads);
        GrpcConfigKeys.Server.setAsyncRequestThreadPoolCached(properties, false);
        GrpcConfigKeys.Server.setAsyncRequestThreadPoolSize(properties, threads);
        GrpcConfigKeys.Server.setWorkerGroupSize(properties, threads);
        GrpcConfigKeys.Client.setWorkerGroupSize(properties, Math.min(threads, 2));
    }

    private static void times(RaftProperties properties, RaftSettings.Raft raft) {
        TimeDuration least = time(raft.timeoutMin());
        TimeDuration most = time(raft.timeoutMax());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, least);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, most);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, least);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, most);
        // a leader that lost its quorum may have the only complete log, and would not stand again for 10 s
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, most);
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, time(raft.requestTimeout()));
    }

    private static void log(RaftProperties properties, RaftSettings.Raft raft) {
        SizeInBytes append = raft.appendBytes() == 0
                ? SizeInBytes.valueOf(RaftSettings.LARGEST_COMMAND + MEGABYTE / 2)
                : SizeInBytes.valueOf(raft.appendBytes());
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, append);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(CHUNK_BYTES));
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, RETRIES);
        // Ratis would take an append for a duplicate of any pending one with the same first index, even of another term
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(8 * MEGABYTE));
        // the default of six segments would hold 48 MB of heap
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(MEGABYTE));
        RaftServerConfigKeys.Log.setWriteBufferSize(
                properties, SizeInBytes.valueOf(Math.max(8 * MEGABYTE, append.getSize() + MEGABYTE)));
        RaftServerConfigKeys.Log.setForceSyncNum(properties, LogCheck.MOST_UNSYNCED);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    static Parameters parameters(Security security) {
        Parameters parameters = new Parameters();
        if (security.secretTls()) {
            SecretTls tls = new SecretTls(security.acceptedSecrets());
            GrpcConfigKeys.TLS.setConf(parameters, new GrpcTlsConfig(tls.keyManager(), tls.trustManager(), true));
        } else if (security.certificate() != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters,
                    GrpcTlsConfig.newBuilder()
                            .setPrivateKey(new TlsConf.PrivateKeyConf(file(security.key())))
                            .setKeyCertificates(new TlsConf.CertificatesConf(file(security.certificate())))
                            .setTrustManager(new CaBundle(KeyMaterial.authorities(security.trusted())).trustManager())
                            .setMutualTls(true)
                            .build());
        }
        return parameters;
    }

    private static File file(Path path) {
        return path.toFile();
    }
}
