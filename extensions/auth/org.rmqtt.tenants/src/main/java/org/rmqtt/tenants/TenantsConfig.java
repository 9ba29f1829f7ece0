package org.rmqtt.tenants;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-tenants.toml}. An entry of {@code tenants} may repeat the quotas and {@code client_limits}. */
@ObjectClassDefinition(
        name = "RMQTT tenants",
        description = "Changes take effect immediately, also for connected clients.")
@MoreKeys(
        checks = TenantsCheck.class,
        keys = {
            @MoreKeys.Key(
                    name = "client_limits.*",
                    takes = @Takes(change = "new connections"),
                    description = "A limit for each client of every tenant, such as `client_limits.max_inflight`."),
            @MoreKeys.Key(
                    name = "tenants.#.name",
                    required = true,
                    description =
                            "The tenant's name. Only a tenant with its own listeners, quotas or limits needs a table."),
            @MoreKeys.Key(
                    name = "tenants.#.listeners",
                    type = String[].class,
                    description = "The listeners whose clients belong to this tenant, such as `tcp.acme`."),
            @MoreKeys.Key(
                    name = "tenants.#.max_sessions",
                    type = int.class,
                    takes = @Takes(from = "0"),
                    description = "Overrides `max_sessions` for this tenant."),
            @MoreKeys.Key(
                    name = "tenants.#.max_retained_messages",
                    type = int.class,
                    takes = @Takes(from = "0"),
                    description = "Overrides `max_retained_messages` for this tenant."),
            @MoreKeys.Key(
                    name = "tenants.#.max_retained_bytes",
                    takes = @Takes(value = Takes.Form.SIZE, from = "0", to = "1000000GB"),
                    description = "Overrides `max_retained_bytes` for this tenant."),
            @MoreKeys.Key(
                    name = "tenants.#.max_queued_bytes",
                    takes = @Takes(value = Takes.Form.SIZE, from = "0", to = "1000000GB"),
                    description = "Overrides `max_queued_bytes` for this tenant."),
            @MoreKeys.Key(
                    name = "tenants.#.max_publishes_per_second",
                    type = int.class,
                    takes = @Takes(from = "0"),
                    description = "Overrides `max_publishes_per_second` for this tenant."),
            @MoreKeys.Key(
                    name = "tenants.#.client_limits.*",
                    takes = @Takes(change = "new connections"),
                    description = "Overrides a key of `client_limits` for this tenant.")
        })
@interface TenantsConfig {
    @AttributeDefinition(
            name = "attribute",
            description =
                    "The JWT claim, or the attribute from another authenticator, that names the tenant. Empty disables this source.",
            required = false)
    @Takes
    String attribute() default "";

    @AttributeDefinition(
            name = "certificate_field",
            description = "The field of the client certificate's subject that names the tenant.")
    @Takes(words = {"none", "O", "OU", "CN"})
    String certificate__field() default "none";

    @AttributeDefinition(
            name = "username_separator",
            description =
                    "The tenant is the part of an authenticated user name after the last occurrence of this string,"
                            + " such as `@`. Empty disables this source.",
            required = false)
    @Takes
    String username__separator() default "";

    @AttributeDefinition(
            name = "allow_without_tenant",
            description = "Accepts clients that have no tenant. Superusers without a tenant are always accepted.")
    @Takes
    boolean allow__without__tenant() default false;

    @AttributeDefinition(
            name = "max_sessions",
            description = "Maximum number of connected and offline sessions of one tenant on one node; 0 for no limit.")
    @Takes(from = "0")
    int max__sessions() default 0;

    @AttributeDefinition(
            name = "max_retained_messages",
            description = "Maximum number of retained messages of one tenant; 0 for no limit.")
    @Takes(from = "0")
    int max__retained__messages() default 0;

    @AttributeDefinition(
            name = "max_retained_bytes",
            description = "Maximum size of the retained messages of one tenant, in memory or on disk; 0 for no limit.")
    @Takes(value = Takes.Form.SIZE, from = "0", to = "1000000GB")
    String max__retained__bytes() default "0";

    @AttributeDefinition(
            name = "max_queued_bytes",
            description =
                    "Maximum size of the messages that are queued for the sessions of one tenant on one node, in memory"
                            + " or on disk; 0 for no limit.")
    @Takes(value = Takes.Form.SIZE, from = "0", to = "1000000GB")
    String max__queued__bytes() default "0";

    @AttributeDefinition(
            name = "max_publishes_per_second",
            description = "Maximum number of PUBLISH packets per second from all clients of one tenant on one node;"
                    + " 0 for no limit.")
    @Takes(from = "0")
    int max__publishes__per__second() default 0;
}
