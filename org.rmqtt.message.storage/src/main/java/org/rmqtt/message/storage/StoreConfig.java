package org.rmqtt.message.storage;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-message-storage.toml}. */
@ObjectClassDefinition(
        name = "RMQTT message storage",
        description = "Keeps messages for clients that subscribe after they were published.")
@MoreKeys(
        withoutEffect = {
            @MoreKeys.NoEffect(names = "storage.ram.encode", why = "messages are kept as they are"),
            @MoreKeys.NoEffect(names = "cleanup_count", why = "messages go one by one, as their lifetime ends")
        })
public @interface StoreConfig {
    /** Where. */
    @AttributeDefinition(
            name = "Kind of storage",
            description = "ram: messages are gone after a restart; disk, or sled, which means the same; redis or"
                    + " redis-cluster. Counts when the plug-in is started again.")
    @Takes(
            words = {"ram", "disk", "sled", "redis", "redis-cluster"},
            change = "plug-in")
    String storage_type() default "ram";

    /** How much memory. */
    @AttributeDefinition(
            name = "Memory for messages",
            description = "A size from 1MB to 1000GB, though never more than a quarter of the heap. Beyond it those go"
                    + " first whose lifetime ends first.")
    @Takes(value = Takes.Form.SIZE, from = "1MB", to = "1000GB")
    String storage_ram_cache__capacity() default "3GB";

    /** How many. */
    @AttributeDefinition(name = "Messages at most", description = "1 or more. Beyond that, the same.")
    @Takes(from = "1")
    int storage_ram_cache__max__count() default 1_000_000;

    /** How many may wait. */
    @AttributeDefinition(
            name = "Messages that may wait",
            description = "1 or more, until the store takes them; more are not stored, and counted.")
    @Takes(from = "1")
    int storage_ram_queue__max() default 300_000;

    /** How long. */
    @AttributeDefinition(
            name = "Lifetime",
            description = "A duration up to 49640d, of messages for which the publisher has set none; 0: for ever.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d")
    String message__expiry__interval() default "5m";

    /** The server. */
    @AttributeDefinition(
            name = "Redis server",
            description = "redis://user:password@host:port/database, or rediss:// for TLS. Counts when the plug-in is"
                    + " started again.")
    @Takes(
            change = "plug-in",
            schemes = {"redis", "rediss"})
    String storage_redis_url() default "redis://127.0.0.1:6379/";

    /** Its keys. */
    @AttributeDefinition(
            name = "Prefix in Redis",
            description = "What the names of all keys begin with; {node} is the number of the node. Counts when the"
                    + " plug-in is started again.")
    @Takes(change = "plug-in")
    String storage_redis_prefix() default "message-{node}";

    /** Some servers of the cluster. */
    @AttributeDefinition(
            name = "Redis Cluster",
            description = "Some of its servers, each written as above. Counts when the plug-in is started again.")
    @Takes(
            change = "plug-in",
            schemes = {"redis", "rediss"})
    String[] storage_redis$_$cluster_urls() default {};

    /** Its keys. */
    @AttributeDefinition(
            name = "Prefix in Redis Cluster",
            description = "As above. Counts when the plug-in is started again.")
    @Takes(change = "plug-in")
    String storage_redis$_$cluster_prefix() default "message-{node}";

    /** How long an answer may take. */
    @AttributeDefinition(
            name = "Time-out of Redis",
            description = "How long an answer may take: a duration up to 1h; 0: for ever. Counts when the plug-in is"
                    + " started again.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h", change = "plug-in")
    String backend__timeout() default "15s";
}
