package org.rmqtt.cluster.broadcast;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-cluster-broadcast.toml}. */
@ObjectClassDefinition(name = "RMQTT broadcast cluster", description = "Nodes without a quorum. All live.")
@MoreKeys(
        withoutEffect = {
            @MoreKeys.NoEffect(names = "task_exec_queue_workers", why = "the session loops do the work"),
            @MoreKeys.NoEffect(names = "task_exec_queue_max", why = "queue.max_messages bounds what waits for a node")
        })
@interface BroadcastConfig {
    @AttributeDefinition(
            name = "node_grpc_addrs",
            description = "All nodes, this one too; what is queued for one that is taken away is dropped.")
    String[] node__grpc__addrs() default {};

    @AttributeDefinition(name = "message_type", description = "Nodes with another one are refused.")
    @Takes(from = "0", to = "65535")
    int message__type() default 98;

    @AttributeDefinition(name = "node_grpc_batch_size", description = "Messages in a frame.")
    @Takes(from = "1", to = "65535")
    int node__grpc__batch__size() default 128;

    @AttributeDefinition(name = "node_grpc_client_concurrency_limit", description = "Frames under way to a node.")
    @Takes(from = "1", to = "65535")
    int node__grpc__client__concurrency__limit() default 128;

    @AttributeDefinition(name = "node_grpc_client_timeout", description = "The longest wait for any answer.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
    String node__grpc__client__timeout() default "60s";

    @AttributeDefinition(name = "node_down_timeout", description = "After how much silence a node is away.")
    @Takes(value = Takes.Form.DURATION, from = "2s", to = "1h")
    String node__down__timeout() default "5s";

    @AttributeDefinition(
            name = "on_absent_session",
            description = "Whether a client whose session is on a node that is away begins a new one.")
    @Takes(words = {"begin", "refuse"})
    String on__absent__session() default "begin";

    @AttributeDefinition(name = "queue.max_messages", description = "How many messages may wait for one node.")
    @Takes(from = "1")
    int queue_max__messages() default 1000000;

    @AttributeDefinition(name = "queue.max_size", description = "How many bytes may.")
    @Takes(value = Takes.Form.SIZE, from = "1MB", to = "1000GB")
    String queue_max__size() default "1GB";

    @AttributeDefinition(name = "queue.max_age", description = "For how long.")
    @Takes(value = Takes.Form.DURATION, from = "1m", to = "365d")
    String queue_max__age() default "1d";

    @AttributeDefinition(
            name = "tls.certificate",
            description = "The certificate of this node, for mutual TLS.",
            required = false)
    String tls_certificate() default "";

    @AttributeDefinition(name = "tls.key", description = "Its key.", required = false)
    String tls_key() default "";

    @AttributeDefinition(name = "tls.trusted", description = "The authorities that sign nodes.", required = false)
    String tls_trusted() default "";

    @AttributeDefinition(
            name = "secret",
            description = "What nodes prove to each other.",
            required = false,
            type = AttributeType.PASSWORD)
    String secret() default "";

    @AttributeDefinition(name = "insecure", description = "Opens the port beyond loopback without protection.")
    boolean insecure() default false;
}
