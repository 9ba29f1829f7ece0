package org.rmqtt.api.operation;

import java.util.Locale;

/** The kinds of the broker's own alarms. Each has a section in the troubleshooting guide, and a Prometheus alert rule. */
public enum AlarmKind {
    AUTHENTICATION,
    BRIDGE,
    BUSY,
    CERTIFICATE,
    CLOCK,
    CLUSTER,
    CONFIGURATION,
    COPIES,
    DISK,
    DROPS,
    LISTENERS,
    MEMORY,
    NODE,
    PLUGIN,
    QUEUE,
    QUOTA,
    RETAINED,
    SECURITY,
    SPACE,
    STORAGE,
    UPDATE;

    /** The value of {@link Alarm#kind}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
