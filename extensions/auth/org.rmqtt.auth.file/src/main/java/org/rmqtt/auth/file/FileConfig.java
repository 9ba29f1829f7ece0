package org.rmqtt.auth.file;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-file.toml}. */
@ObjectClassDefinition(name = "RMQTT password file", description = "All changes take effect immediately.")
@MoreKeys(
        checks = FileCheck.class,
        prefix = "listeners.#.",
        keys = {
            @MoreKeys.Key(
                    name = "names",
                    type = String[].class,
                    required = true,
                    description =
                            "The listeners that use this table in place of the top-level files, such as `tcp.imported1`."),
            @MoreKeys.Key(
                    name = "password_file",
                    description = "The password file of these listeners. If it is not set, they have none."),
            @MoreKeys.Key(
                    name = "acl_file",
                    description = "The ACL file of these listeners. If it is not set, they have none."),
            @MoreKeys.Key(
                    name = "dynamic_security_file",
                    description =
                            "Mosquitto's `dynamic-security.json`, which is consulted before the other two files."),
            @MoreKeys.Key(
                    name = "mount_point",
                    takes = @Takes(pattern = "[^+#]*", expected = "a topic prefix without wildcards"),
                    description =
                            "A prefix that is added to the topics and filters of clients, and removed on delivery."),
            @MoreKeys.Key(name = "clientid_prefix", description = "What every client id must begin with."),
            @MoreKeys.Key(
                    name = "use_username_as_clientid",
                    type = boolean.class,
                    absent = "false",
                    description = "Whether the user name replaces the client id. A client without one is refused."),
            @MoreKeys.Key(
                    name = "allow_zero_length_clientid",
                    type = boolean.class,
                    absent = "true",
                    description = "Whether a client may connect without a client id."),
            @MoreKeys.Key(
                    name = "retain_available",
                    type = boolean.class,
                    absent = "true",
                    description = "If false, a client that publishes with RETAIN is disconnected."),
            @MoreKeys.Key(
                    name = "max_payload_size",
                    absent = "0",
                    takes = @Takes(value = Takes.Form.SIZE, from = "0", to = "256MB"),
                    description = "The maximum payload size; 0 for no limit. A larger message is rejected."),
            @MoreKeys.Key(
                    name = "socket_domain",
                    absent = "any",
                    takes = @Takes(words = {"any", "ipv4", "ipv6"}),
                    description = "The IP version that clients must use."),
        })
@interface FileConfig {
    /** The file with the users; a relative name is beside rmqtt.toml. */
    @AttributeDefinition(
            name = "password_file",
            description = "File with user names and password hashes. A relative path is resolved against the "
                    + "directory of `rmqtt.toml`.")
    @Takes
    String password__file() default "passwd";

    /** Mosquitto's access control list. */
    @AttributeDefinition(
            name = "acl_file",
            description = "Access control list in Mosquitto's `acl_file` format. If set, it authorizes all topics. "
                    + "A relative path is resolved against the directory of `rmqtt.toml`.",
            required = false)
    @Takes
    String acl__file() default "";

    /** Whether a client certificate replaces the password. */
    @AttributeDefinition(
            name = "allow_certificates",
            description = "Whether a client whose user name comes from its certificate is admitted without a "
                    + "password. A user of the password file always needs the password.")
    @Takes
    boolean allow__certificates() default false;

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(
            name = "priority",
            description = "Position in the authentication and authorization chain. Plug-ins with a higher priority "
                    + "are asked first.")
    @Takes(from = "0")
    int priority() default 150;
}
