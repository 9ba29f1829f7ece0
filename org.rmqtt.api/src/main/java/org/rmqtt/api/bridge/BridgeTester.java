package org.rmqtt.api.bridge;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.mqtt.Message;

/**
 * Tests the settings of a bridge before they are saved. It is not a service, because the plug-in need not be started: the bundle names a
 * class with a public no-argument constructor in its manifest header {@value #HEADER}.
 */
@ConsumerType
public interface BridgeTester {
    /** The manifest header; its value is a comma-separated list of {@code plugin=class}. */
    String HEADER = "RMQTT-Bridge-Testers";

    /**
     * Connects and checks as far as possible that a write would succeed, without sending or consuming a message. Blocks, and can be interrupted.
     *
     * @param context that of the caller, since the plug-in's bundle may have none
     * @param properties the keys of one bridge, each with the prefix {@code bridges.0.}
     * @throws IllegalArgumentException if the keys are invalid
     * @throws IOException if the connection fails; the message says why, without credentials
     */
    void test(BundleContext context, BrokerRuntime runtime, Map<String, Object> properties) throws IOException;

    /**
     * Shows what each entry would make of a message, without connecting.
     *
     * @param properties as for {@link #test}
     * @throws IllegalArgumentException if the keys are invalid, or the plug-in has no preview
     */
    default List<Preview> preview(
            BundleContext context, BrokerRuntime runtime, Map<String, Object> properties, Message message) {
        throw new IllegalArgumentException("this plug-in has no preview");
    }

    /**
     * The outcome for one entry.
     *
     * @param ok whether something would be sent
     * @param message the row or payload, or the reason why there is none
     */
    record Preview(boolean ok, String message) {}
}
