package org.rmqtt.session.storage;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.RedisCheck;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-session-storage.toml}. */
@ObjectClassDefinition(
        name = "RMQTT session storage",
        description = "Persists sessions, retained messages and delayed messages across restarts.")
@MoreKeys(
        checks = RedisCheck.class,
        withoutEffect = {
            @MoreKeys.NoEffect(
                    families = "reauthorize_.+",
                    why = "the subscriptions of a session are always authorized again before a client resumes it"),
            @MoreKeys.NoEffect(
                    names = "storage.sled.cache_capacity",
                    why = "the operating system's page cache is used instead")
        })
public @interface StorageConfig {
    /** Where. */
    @AttributeDefinition(
            name = "Storage type",
            description = "Where sessions are persisted across restarts. `disk` uses files, and `sled` is an"
                    + " alias of `disk`. `redis` and `redis-cluster` use Redis. `ram` does not persist"
                    + " sessions.")
    @Takes(
            words = {"disk", "sled", "ram", "redis", "redis-cluster"},
            change = "plug-in")
    String storage_type() default "disk";

    /** The folder. */
    @AttributeDefinition(
            name = "Directory",
            description = "The directory of the journal files, relative to the data directory. `{node}` is"
                    + " replaced by the node id. If it is empty, `storage.sled.path` applies.")
    @Takes(change = "plug-in")
    String storage_disk_path() default "";

    /** RMQTT's name of it. */
    @AttributeDefinition(
            name = "Directory (RMQTT key)",
            description = "RMQTT's name for `storage.disk.path`, used only if that key is empty. If both are"
                    + " empty, the directory is `sessions` in the data directory.")
    @Takes(change = "plug-in")
    String storage_sled_path() default "";

    /** The quota. */
    @AttributeDefinition(
            name = "Maximum disk usage",
            description = "The maximum total size of the journal files. 0 means half of the file system. At the"
                    + " limit, messages that must be persisted are rejected.")
    @Takes(value = Takes.Form.SIZE_OR_ZERO, from = "16MB", to = "1000000GB")
    String storage_disk_max__size() default "0";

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
    String storage_redis_prefix() default "session-{node}";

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
    String storage_redis$_$cluster_prefix() default "session-{node}";

    /** How long an answer may take. */
    @AttributeDefinition(
            name = "Redis timeout",
            description = "The timeout for a response from Redis. 0 means no timeout.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h", change = "plug-in")
    String backend__timeout() default "15s";

    /** How many Redis replicas must have a write. */
    @AttributeDefinition(
            name = "Redis replicas",
            description = "How many Redis replicas must have a message before it is acknowledged. `auto` waits for one"
                    + " if the primary has one, and covers a short outage of it from memory.")
    @Takes(pattern = "auto|\\d", expected = "auto, or a number from 0 to 9", change = "plug-in")
    String min__replicas() default "auto";
}
