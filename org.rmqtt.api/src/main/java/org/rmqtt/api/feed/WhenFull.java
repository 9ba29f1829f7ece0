package org.rmqtt.api.feed;

/** What happens to a QoS 1 or 2 message for a queue that is at its limit. */
public enum WhenFull {
    /** The message is queued and acknowledged, and the oldest one is dropped. */
    DROP_OLDEST,
    /** The message is not routed. An MQTT 5 publisher gets 0x97 (Quota exceeded); any other one is paused until there is space. */
    REJECT
}
