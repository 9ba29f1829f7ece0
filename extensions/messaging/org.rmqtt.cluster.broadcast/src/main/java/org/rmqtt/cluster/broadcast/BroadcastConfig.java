package org.rmqtt.cluster.broadcast;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-cluster-broadcast.toml}. */
@ObjectClassDefinition(
        name = "RMQTT broadcast cluster",
        description = "Cluster that needs no quorum. Changes apply live.")
@MoreKeys(
        checks = BroadcastStartCheck.class,
        withoutEffect = {
            @MoreKeys.NoEffect(names = "task_exec_queue_workers", why = "the session loops do the work"),
            @MoreKeys.NoEffect(names = "task_exec_queue_max", why = "queue.max_messages limits the queue for each node")
        })
@interface BroadcastConfig {
    @AttributeDefinition(
            name = "node_grpc_addrs",
            description = "Inter-node address of every node, including this one, each as `id@host:port`. Messages "
                    + "queued for a node are dropped when it is removed from the list. The port binds beyond "
                    + "loopback only with TLS, `secret` or `insecure`.")
    String[] node__grpc__addrs() default {};

    @AttributeDefinition(
            name = "message_type",
            description = "Tag that all nodes of a cluster must share. Nodes with a different value are rejected.")
    @Takes(from = "0", to = "65535")
    int message__type() default 98;

    @AttributeDefinition(
            name = "node_grpc_batch_size",
            description = "Maximum number of messages in one frame between nodes.")
    @Takes(from = "1", to = "65535")
    int node__grpc__batch__size() default 128;

    @AttributeDefinition(
            name = "node_grpc_client_concurrency_limit",
            description = "Maximum number of frames in flight to one node.")
    @Takes(from = "1", to = "65535")
    int node__grpc__client__concurrency__limit() default 128;

    @AttributeDefinition(name = "node_grpc_client_timeout", description = "Timeout for any response from another node.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
    String node__grpc__client__timeout() default "60s";

    @AttributeDefinition(
            name = "node_down_timeout",
            description = "How long a node can be unresponsive before it is considered down.")
    @Takes(value = Takes.Form.DURATION, from = "2s", to = "1h")
    String node__down__timeout() default "5s";

    @AttributeDefinition(
            name = "on_absent_session",
            description = "What happens to a client whose session may be on an unreachable node: `refuse` rejects the "
                    + "connection. `begin` starts a new session, and the old one is discarded with its messages.")
    @Takes(words = {"begin", "refuse"})
    String on__absent__session() default "refuse";

    @AttributeDefinition(
            name = "queue.max_messages",
            description =
                    "Maximum number of messages queued for one node. Beyond it, the oldest are dropped. The default means no limit.")
    @Takes(from = "1")
    int queue_max__messages() default Integer.MAX_VALUE;

    @AttributeDefinition(
            name = "queue.max_size",
            description =
                    "Maximum total size of the messages queued for one node. Beyond it, the oldest are dropped. Unset, there is no limit.",
            required = false)
    @Takes(value = Takes.Form.SIZE, from = "1MB", to = "1000GB")
    String queue_max__size() default "";

    @AttributeDefinition(
            name = "queue.max_age",
            description = "Maximum time that a message stays queued for a node. Unset, there is no limit.",
            required = false)
    @Takes(value = Takes.Form.DURATION, from = "1m", to = "365d")
    String queue_max__age() default "";

    @AttributeDefinition(
            name = "bulk_transfer_rate",
            description = "Maximum bytes per second at which this node fetches large sessions and resynchronizes "
                    + "retained messages.")
    @Takes(value = Takes.Form.SIZE, from = "256KB", to = "100GB")
    String bulk__transfer__rate() default "1GB";

    @AttributeDefinition(
            name = "tls.certificate",
            description = "PEM file with this node's certificate, for mutual TLS between nodes.",
            required = false)
    String tls_certificate() default "";

    @AttributeDefinition(
            name = "tls.key",
            description = "PEM file with the private key for `tls.certificate`.",
            required = false)
    String tls_key() default "";

    @AttributeDefinition(
            name = "tls.trusted",
            description = "PEM file with the CA certificates that issue the certificates of the nodes.",
            required = false)
    String tls_trusted() default "";

    @AttributeDefinition(
            name = "secret",
            description = "Shared secret with which nodes authenticate each other. It must be the same on all nodes.",
            required = false,
            type = AttributeType.PASSWORD)
    String secret() default "";

    @AttributeDefinition(
            name = "insecure",
            description = "Allows the inter-node port to bind beyond loopback without TLS or authentication.")
    boolean insecure() default false;
}
