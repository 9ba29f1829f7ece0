package org.rmqtt.auth.sql;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-sql.toml}, which docs/reference/directories.md explains. */
@ObjectClassDefinition(name = "RMQTT SQL authentication", description = "All changes take effect immediately.")
@MoreKeys(checks = SqlCheck.class)
@interface SqlConfig {
    @AttributeDefinition(
            name = "url",
            description = "JDBC URL of the database. It starts with `jdbc:postgresql://` or `jdbc:mariadb://`.",
            required = false)
    String url() default "";

    @AttributeDefinition(name = "username", description = "The database user.", required = false)
    String username() default "";

    @AttributeDefinition(
            name = "password",
            description = "Password of the database user.",
            type = AttributeType.PASSWORD,
            required = false)
    String password() default "";

    @AttributeDefinition(
            name = "auth_query",
            description = "Query that returns the client's account, at most one row. Required.",
            required = false)
    String auth__query() default "";

    @AttributeDefinition(
            name = "acl_query",
            description = "Query that returns the client's access rules, at most 1,000 rows.",
            required = false)
    String acl__query() default "";

    @AttributeDefinition(
            name = "pool_size",
            description = "Number of database connections, which limits concurrent logins.")
    @Takes(from = "1", to = "256")
    int pool__size() default 24;

    @AttributeDefinition(name = "timeout", description = "Timeout for getting a connection, and for each query.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "1m")
    String timeout() default "5s";

    @AttributeDefinition(
            name = "cache_ttl",
            description = "How long a successful login can be repeated while the database is down, and how long such "
                    + "a connection lasts. 0 disables the cache.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1d")
    String cache__ttl() default "1m";

    @AttributeDefinition(
            name = "disconnect_if_pub_rejected",
            description = "Disconnects a client whose PUBLISH is denied by its rules.")
    boolean disconnect__if__pub__rejected() default true;

    @AttributeDefinition(name = "priority", description = "Plug-ins with a higher priority are asked first.")
    @Takes(from = "0")
    int priority() default 140;
}
