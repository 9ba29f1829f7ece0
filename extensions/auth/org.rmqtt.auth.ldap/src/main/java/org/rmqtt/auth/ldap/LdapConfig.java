package org.rmqtt.auth.ldap;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-ldap.toml}, which docs/reference/directories.md explains. */
@ObjectClassDefinition(name = "RMQTT LDAP authentication", description = "All changes take effect immediately.")
@MoreKeys(checks = LdapCheck.class)
@interface LdapConfig {
    @AttributeDefinition(
            name = "url",
            description = "The server, as `ldap://host:port` or `ldaps://host:port`, or a list of servers for "
                    + "failover. Required.",
            required = false)
    String[] url() default {};

    @AttributeDefinition(name = "starttls", description = "Upgrades an `ldap://` connection to TLS.")
    boolean starttls() default false;

    @AttributeDefinition(
            name = "tls.ca",
            description = "File with the trusted CA certificates. If empty, the JDK trust store is used. The host "
                    + "name is always verified.",
            required = false)
    String tls_ca() default "";

    @AttributeDefinition(
            name = "base_dn",
            description = "The DN below which users are found. Required.",
            required = false)
    String base__dn() default "";

    @AttributeDefinition(name = "username_attribute", description = "The attribute that holds the user name.")
    String username__attribute() default "uid";

    @AttributeDefinition(
            name = "filter",
            description =
                    "An additional search filter for users, such as `(objectClass=person)`. It may contain placeholders.",
            required = false)
    String filter() default "";

    @AttributeDefinition(
            name = "bind_dn",
            description = "The account that searches for users. If empty, the search is anonymous.",
            required = false)
    String bind__dn() default "";

    @AttributeDefinition(
            name = "bind_password",
            description = "Password of `bind_dn`.",
            type = AttributeType.PASSWORD,
            required = false)
    String bind__password() default "";

    @AttributeDefinition(
            name = "search",
            description = "If false, the plug-in binds directly as `uid=NAME,` followed by `base_dn`, and needs no "
                    + "search account.")
    boolean search() default true;

    @AttributeDefinition(
            name = "group_base_dn",
            description = "The DN below which groups are searched. If empty, the user's `memberOf` attribute is used.",
            required = false)
    String group__base__dn() default "";

    @AttributeDefinition(
            name = "group_member_attribute",
            description = "The attribute that lists a group's members: `member` or `uniqueMember` for DNs, "
                    + "`memberUid` for names.")
    String group__member__attribute() default "member";

    @AttributeDefinition(
            name = "attributes",
            description = "Additional attributes of the user's entry that access rules can use.",
            required = false)
    String[] attributes() default {};

    @AttributeDefinition(
            name = "pool_size",
            description = "Number of LDAP connections, which limits concurrent logins.")
    @Takes(from = "1", to = "256")
    int pool__size() default 24;

    @AttributeDefinition(name = "timeout", description = "Timeout for connecting, and for each request.")
    @Takes(value = Takes.Form.DURATION, from = "100ms", to = "1m")
    String timeout() default "5s";

    @AttributeDefinition(name = "priority", description = "Plug-ins with a higher priority are asked first.")
    @Takes(from = "0")
    int priority() default 130;
}
