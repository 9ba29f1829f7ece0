package org.rmqtt.message.storage;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.RedisCheck;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-message-storage.toml}. */
@ObjectClassDefinition(
        name = "RMQTT message storage",
        description = "Stores messages for clients that subscribe after they were published.")
@MoreKeys(
        checks = RedisCheck.class,
        withoutEffect = {
            @MoreKeys.NoEffect(names = "storage.ram.encode", why = "messages are stored without encoding"),
            @MoreKeys.NoEffect(names = "cleanup_count", why = "messages are removed individually when they expire")
        })
public @interface StoreConfig {
    /** Where. */
    @AttributeDefinition(
            name = "Storage type",
            description = "Where messages are persisted across restarts. `ram` does not persist them. `disk`"
                    + " uses the directory `messages` in the data directory, and `sled` is an alias of"
                    + " `disk`. `redis` and `redis-cluster` use Redis. With these, memory holds an index"
                    + " and the newest messages.")
    @Takes(
            words = {"ram", "disk", "sled", "redis", "redis-cluster"},
            change = "plug-in")
    String storage_type() default "ram";

    /** How much memory. */
    @AttributeDefinition(
            name = "Size limit",
            description = "The maximum size of all stored messages. At most a quarter of the heap is used, which"
                    + " also limits the type `ram`. At the limit, the messages that expire soonest are evicted first.")
    @Takes(value = Takes.Form.SIZE, from = "1MB", to = "1000GB")
    String storage_ram_cache__capacity() default "3GB";

    /** How many. */
    @AttributeDefinition(
            name = "Maximum messages",
            description = "The maximum number of stored messages. At the limit, the messages that expire"
                    + " soonest are evicted first.")
    @Takes(from = "1")
    int storage_ram_cache__max__count() default 1_000_000;

    /** How many may wait. */
    @AttributeDefinition(
            name = "Maximum write backlog",
            description = "The maximum number of messages queued for the store. Further messages are counted"
                    + " but not stored.")
    @Takes(from = "1")
    int storage_ram_queue__max() default 300_000;

    /** How long. */
    @AttributeDefinition(
            name = "Message TTL",
            description = "The TTL of a message whose publisher set no Message Expiry Interval. 0 means that it"
                    + " never expires.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d")
    String message__expiry__interval() default "5m";

    /** The server. */
    @AttributeDefinition(
            name = "Redis URL",
            description = "The Redis server, as `redis://user:password@host:port/database`; use `rediss://` for"
                    + " TLS. The whole value is treated as a secret: it is never logged, and a change in the"
                    + " web console is not written to the file.")
    @Takes(
            change = "plug-in",
            schemes = {"redis", "rediss"})
    String storage_redis_url() default "redis://127.0.0.1:6379/";

    /** Its keys. */
    @AttributeDefinition(
            name = "Redis key prefix",
            description = "The prefix of all Redis keys. `{node}` is replaced by the node id. Each node needs"
                    + " its own prefix.")
    @Takes(change = "plug-in")
    String storage_redis_prefix() default "message-{node}";

    /** Some servers of the cluster. */
    @AttributeDefinition(
            name = "Redis Cluster URLs",
            description = "Seed servers of a Redis Cluster, each in the format of `storage.redis.url`. List"
                    + " several, so that one can be unreachable.")
    @Takes(
            change = "plug-in",
            schemes = {"redis", "rediss"})
    String[] storage_redis$_$cluster_urls() default {};

    /** Its keys. */
    @AttributeDefinition(
            name = "Redis Cluster key prefix",
            description = "The prefix of all keys in the Redis Cluster. `{node}` is replaced by the node id."
                    + " Each node needs its own prefix.")
    @Takes(change = "plug-in")
    String storage_redis$_$cluster_prefix() default "message-{node}";

    /** How long an answer may take. */
    @AttributeDefinition(
            name = "Redis timeout",
            description = "The timeout for a response from Redis. 0 means no timeout.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h", change = "plug-in")
    String backend__timeout() default "15s";
}
