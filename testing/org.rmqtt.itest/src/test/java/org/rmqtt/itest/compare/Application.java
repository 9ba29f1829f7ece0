package org.rmqtt.itest.compare;

import java.util.List;
import java.util.Locale;

/** A real program, which the script {@code src/test/applications/start} configures and runs. */
enum Application {
    HOME_ASSISTANT("home-assistant"),
    NODE_RED("node-red"),
    ZIGBEE2MQTT("zigbee2mqtt"),
    SPRING_MQTT3("spring 3"),
    SPRING_MQTT5("spring 5"),
    FIREFOX("firefox"),
    PAHO_EVENT_LOOP("paho-event-loop"),
    BEARSSL("bearssl"),
    BEARSSL_512("bearssl 512"),
    MBEDTLS("mbedtls"),
    MBEDTLS_1024("mbedtls 1024"),
    WOLFSSL("wolfssl"),
    WOLFSSL_512("wolfssl 512");

    private final String arguments;

    Application(String arguments) {
        this.arguments = arguments;
    }

    List<String> arguments() {
        return List.of(arguments.split(" ", -1));
    }

    /** The first level of its topics. */
    String topic() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether it is only a library, which connects to nothing but the broker. The others may search the network or call home. */
    boolean isLibrary() {
        return switch (this) {
            case PAHO_EVENT_LOOP, BEARSSL, BEARSSL_512, MBEDTLS, MBEDTLS_1024, WOLFSSL, WOLFSSL_512 -> true;
            default -> false;
        };
    }
}
