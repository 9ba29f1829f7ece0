package org.rmqtt.acl;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-acl.toml}. */
@ObjectClassDefinition(name = "RMQTT access rules", description = "All live.")
@interface AclConfig {
    /** The first one that hits decides; where none does, the client may not. */
    @AttributeDefinition(
            name = "rules",
            description = "The first one that hits decides; where none does, the client may not.",
            required = false)
    @Takes
    String[] rules() default {};

    /** A publisher that is refused loses its connection. */
    @AttributeDefinition(
            name = "disconnect_if_pub_rejected",
            description = "A publisher that is refused loses its connection.")
    @Takes
    boolean disconnect__if__pub__rejected() default true;

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(name = "priority", description = "Plug-ins with a higher one are asked first.")
    @Takes(from = "0")
    int priority() default 10;
}
