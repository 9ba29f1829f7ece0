package org.rmqtt.auth.file;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-file.toml}. */
@ObjectClassDefinition(name = "RMQTT password file", description = "All changes take effect immediately.")
@MoreKeys(checks = FileCheck.class)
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

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(
            name = "priority",
            description = "Position in the authentication and authorization chain. Plug-ins with a higher priority "
                    + "are asked first.")
    @Takes(from = "0")
    int priority() default 150;
}
