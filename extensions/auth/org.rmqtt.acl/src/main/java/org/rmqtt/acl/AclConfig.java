package org.rmqtt.acl;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-acl.toml}. */
@ObjectClassDefinition(name = "RMQTT access rules", description = "All changes take effect immediately.")
@MoreKeys(
        checks = RuleCheck.class,
        ruleLists =
                @MoreKeys.RuleList(
                        name = "rules",
                        expected = "a list of lists, such as [[\"allow\", \"all\"]]",
                        builtIn = {
                            "[\"allow\", { ipaddr = \"127.0.0.1\" }, \"subscribe\", [\"$SYS/#\", \"#\"]]",
                            "[\"allow\", \"all\", \"publish\", [\"$SYS/broker/connection/+/state\"]]",
                            "[\"deny\", \"all\", \"pubsub\", [\"$SYS/#\", { eq = \"#\" }]]",
                            "[\"allow\", \"all\"]"
                        },
                        risk = "allow nearly everything"))
@interface AclConfig {
    /** The first one that hits decides; where none does, the client may not. */
    @AttributeDefinition(
            name = "rules",
            description = "Ordered list of access rules. The first matching rule decides. If no rule matches, "
                    + "access is denied.",
            required = false)
    @Takes
    String[] rules() default {};

    /** A publisher that is refused loses its connection. */
    @AttributeDefinition(
            name = "disconnect_if_pub_rejected",
            description = "Disconnects a client whose PUBLISH is denied.")
    @Takes
    boolean disconnect__if__pub__rejected() default true;

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(
            name = "priority",
            description = "Position in the authentication and authorization chain. Plug-ins with a higher priority "
                    + "are asked first.")
    @Takes(from = "0")
    int priority() default 10;
}
