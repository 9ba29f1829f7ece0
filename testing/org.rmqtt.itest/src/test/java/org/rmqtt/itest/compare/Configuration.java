package org.rmqtt.itest.compare;

/** Where the configuration of a build comes from. */
enum Configuration {
    /** Its own directory {@code config}. */
    SHIPPED,
    /** {@code rmqttd init}, with added TCP and WebSocket listeners. */
    INIT,
    /** {@code rmqttd import} of the configuration that Mosquitto runs. */
    IMPORTED
}
