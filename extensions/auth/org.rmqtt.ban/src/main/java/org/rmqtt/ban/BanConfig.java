package org.rmqtt.ban;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-ban.toml}. */
@ObjectClassDefinition(name = "RMQTT bans", description = "All changes take effect immediately.")
@MoreKeys(checks = BanCheck.class)
@interface BanConfig {
    /** An address is banned at so many refused credentials in a period. */
    @AttributeDefinition(
            name = "failed_logins",
            description = "Bans an IP address after this many failed authentications within the period, for example"
                    + " `10,1m`.",
            required = false)
    @Takes(Takes.Form.RATE)
    String failed__logins() default "";

    /** An address is banned at so many CONNECT packets in a period. */
    @AttributeDefinition(
            name = "connects",
            description =
                    "Bans an IP address after this many CONNECT packets within the period, for example " + "`10,1m`.",
            required = false)
    @Takes(Takes.Form.RATE)
    String connects() default "";

    /** A client id is banned at so many accepted connections in a period. */
    @AttributeDefinition(
            name = "flapping",
            description = "Bans a client ID after this many accepted connections within the period, for example "
                    + "`10,1m`.",
            required = false)
    @Takes(Takes.Form.RATE)
    String flapping() default "";

    /** How long a ban of these rules lasts. */
    @AttributeDefinition(
            name = "ban_time",
            description = "Duration of an automatic ban by `failed_logins`, `connects` or `flapping`.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "365d")
    String ban__time() default "5m";

    /** Addresses and networks that these rules do not count, such as that of a proxy. */
    @AttributeDefinition(
            name = "exempt",
            description = "IP addresses and networks that are exempt from automatic bans, such as the address of a "
                    + "proxy.",
            required = false)
    @Takes
    String[] exempt() default {};
}
