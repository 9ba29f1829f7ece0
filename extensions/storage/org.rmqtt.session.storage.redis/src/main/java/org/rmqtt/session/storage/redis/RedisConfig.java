package org.rmqtt.session.storage.redis;

import org.rmqtt.api.config.Takes;

/** Those keys of {@code rmqtt-session-storage.toml} that are about Redis. */
@interface RedisConfig {
    /** Whether it is one server or a cluster. */
    @Takes(
            words = {"disk", "sled", "ram", "redis", "redis-cluster"},
            change = "plug-in")
    String storage_type() default "disk";

    /** The server. */
    @Takes(
            change = "plug-in",
            schemes = {"redis", "rediss"})
    String storage_redis_url() default "redis://127.0.0.1:6379/";

    /** What the names of all keys begin with. */
    @Takes(change = "plug-in")
    String storage_redis_prefix() default "session-{node}";

    /** Some servers of the cluster. */
    @Takes(
            change = "plug-in",
            schemes = {"redis", "rediss"})
    String[] storage_redis$_$cluster_urls() default {};

    /** What the names of all keys begin with. */
    @Takes(change = "plug-in")
    String storage_redis$_$cluster_prefix() default "session-{node}";

    /** How long an answer may take. */
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h", change = "plug-in")
    String backend__timeout() default "15s";

    /** How many replicas must have a write. */
    @Takes(pattern = "auto|\\d", expected = "auto, or a number from 0 to 9", change = "plug-in")
    String min__replicas() default "auto";
}
