package org.rmqtt.flapping;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-flapping.toml}. */
@ObjectClassDefinition(name = "RMQTT flapping protection", description = "Changes take effect immediately.")
@MoreKeys(
        switchTables = {"by_clientid", "by_username", "by_peerhost"},
        withoutEffect =
                @MoreKeys.NoEffect(names = "gc_interval", why = "expired counters are removed as attempts arrive"),
        checks = FlappingCheck.class)
@interface FlappingConfig {
    @AttributeDefinition(name = "enable", description = "Whether connection attempts are counted.")
    @Takes
    boolean enable() default true;

    @AttributeDefinition(
            name = "max_track",
            description = "The most counters per dimension. The one that was used least recently is evicted.")
    @Takes(from = "1")
    int max__track() default 100_000;

    @AttributeDefinition(
            name = "by_clientid.max_count",
            description =
                    "The attempt with one client ID that is refused and causes a ban. Attempts are counted only if the table `by_clientid` is present.")
    @Takes(from = "1", to = "100000")
    int by__clientid_max__count() default 15;

    @AttributeDefinition(
            name = "by_clientid.window_time",
            description = "The sliding window in which they are counted.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "365d")
    String by__clientid_window__time() default "1m";

    @AttributeDefinition(name = "by_clientid.ban_time", description = "The duration of the ban.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "365d")
    String by__clientid_ban__time() default "5m";

    @AttributeDefinition(
            name = "by_username.max_count",
            description =
                    "The attempt with one user name that is refused and causes a ban. Attempts are counted only if the table `by_username` is present.")
    @Takes(from = "1", to = "100000")
    int by__username_max__count() default 15;

    @AttributeDefinition(
            name = "by_username.window_time",
            description = "The sliding window in which they are counted.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "365d")
    String by__username_window__time() default "1m";

    @AttributeDefinition(name = "by_username.ban_time", description = "The duration of the ban.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "365d")
    String by__username_ban__time() default "5m";

    @AttributeDefinition(
            name = "by_peerhost.max_count",
            description =
                    "The attempt with one IP address that is refused and causes a ban. Attempts are counted only if the table `by_peerhost` is present.")
    @Takes(from = "1", to = "100000")
    int by__peerhost_max__count() default 15;

    @AttributeDefinition(
            name = "by_peerhost.window_time",
            description = "The sliding window in which they are counted.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "365d")
    String by__peerhost_window__time() default "1m";

    @AttributeDefinition(name = "by_peerhost.ban_time", description = "The duration of the ban.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "365d")
    String by__peerhost_ban__time() default "5m";

    @AttributeDefinition(
            name = "allow_clientids",
            description = "Client IDs that `by_clientid` does not count.",
            required = false)
    @Takes(Takes.Form.CHOICES)
    String[] allow__clientids() default {};

    @AttributeDefinition(
            name = "allow_usernames",
            description = "User names that `by_username` does not count.",
            required = false)
    @Takes(Takes.Form.CHOICES)
    String[] allow__usernames() default {};

    @AttributeDefinition(
            name = "allow_peerhosts",
            description = "IP addresses and networks that `by_peerhost` does not count.",
            required = false)
    @Takes
    String[] allow__peerhosts() default {};

    @AttributeDefinition(name = "notify_sys_topic", description = "Whether bans are announced at all.")
    @Takes
    boolean notify__sys__topic() default true;

    @AttributeDefinition(
            name = "notify_on_every_refusal",
            description = "Whether each refused attempt is announced too.")
    @Takes
    boolean notify__on__every__refusal() default false;

    @AttributeDefinition(
            name = "notify_on_unban",
            description = "Whether a ban that is lifted through `/flapping/banned` is announced.")
    @Takes
    boolean notify__on__unban() default true;

    @AttributeDefinition(name = "sys_topic", description = "The topic for bans and refusals. `{node}` is the node ID.")
    @Takes(pattern = "[^+#]+", expected = "a topic name without wildcards")
    String sys__topic() default "$SYS/brokers/{node}/flapping/banned";

    @AttributeDefinition(name = "sys_topic_unban", description = "The topic for lifted bans.")
    @Takes(pattern = "[^+#]+", expected = "a topic name without wildcards")
    String sys__topic__unban() default "$SYS/brokers/{node}/flapping/unbanned";

    @AttributeDefinition(name = "sys_topic_qos", description = "The QoS of announcements.")
    @Takes(from = "0", to = "2")
    int sys__topic__qos() default 0;

    @AttributeDefinition(
            name = "message_expiry_interval",
            description = "How long an announcement stays queued for an offline client. 0 means that it never expires.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d")
    String message__expiry__interval() default "0";
}
