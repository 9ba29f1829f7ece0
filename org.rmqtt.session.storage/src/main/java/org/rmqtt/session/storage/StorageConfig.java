package org.rmqtt.session.storage;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-session-storage.toml}. */
@ObjectClassDefinition(
        name = "RMQTT session storage",
        description = "Where sessions, retained and delayed messages are kept over a restart.")
@MoreKeys(
        withoutEffect =
                @MoreKeys.NoEffect(
                        names = "storage.sled.cache_capacity",
                        why = "the system keeps in memory what is read often"))
public @interface StorageConfig {
    /** Where. */
    @AttributeDefinition(
            name = "Kind of storage",
            description =
                    "disk, or sled, which means the same; redis or redis-cluster; ram: sessions end with the process."
                            + " Counts when the plug-in is started again.")
    @Takes(
            words = {"disk", "sled", "ram", "redis", "redis-cluster"},
            change = "plug-in")
    String storage_type() default "disk";

    /** The folder. */
    @AttributeDefinition(
            name = "Folder",
            description =
                    "Relative to the data folder; {node} is the number of the node. Empty: that of sled, or sessions."
                            + " Counts when the plug-in is started again.")
    @Takes(change = "plug-in")
    String storage_disk_path() default "";

    /** RMQTT's name of it. */
    @AttributeDefinition(
            name = "Folder, as RMQTT calls it",
            description = "Counts if the other one is empty, when the plug-in is started again.")
    @Takes(change = "plug-in")
    String storage_sled_path() default "";

    /** The quota. */
    @AttributeDefinition(
            name = "Most bytes on the disk",
            description = "A size from 16MB to 1000000GB; 0: half of the file system. When it is used up, no message is"
                    + " accepted that would have to be kept. Live.")
    @Takes(value = Takes.Form.SIZE_OR_ZERO, from = "16MB", to = "1000000GB")
    String storage_disk_max__size() default "0";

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
    String storage_redis_prefix() default "session-{node}";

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
    String storage_redis$_$cluster_prefix() default "session-{node}";

    /** How long an answer may take. */
    @AttributeDefinition(
            name = "Time-out of Redis",
            description = "How long an answer may take: a duration up to 1h; 0: for ever. Counts when the plug-in is"
                    + " started again.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h", change = "plug-in")
    String backend__timeout() default "15s";
}
