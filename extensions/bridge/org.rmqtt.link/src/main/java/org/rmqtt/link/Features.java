package org.rmqtt.link;

import java.util.List;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * The features of the protocol. The dialing side lists them in both CONNECT packets, and the accepting side in its
 * greeting. A reader ignores unknown names.
 */
final class Features {
    /** {@link InterestStamps}, and the comparison of retained messages. */
    private static final List<String> REQUIRED = List.of("interest", "retained");

    /** Optional: write stamps may have the ids of writes. */
    static final String CAUSALITY = "causality";

    static final String LIST = String.join(",", REQUIRED) + "," + CAUSALITY;
    static final UserProperty PROPERTY = new UserProperty(LinkIds.PREFIX + "features", LIST);

    private Features() {}

    /** Whether a comma-separated list has all required features. */
    static boolean areListed(String names) {
        return List.of(names.split(",", -1)).containsAll(REQUIRED);
    }

    /** Whether a comma-separated list has an optional feature. */
    static boolean has(String names, String feature) {
        return List.of(names.split(",", -1)).contains(feature);
    }

    /** The same for the User Properties of a CONNECT. */
    static boolean has(List<UserProperty> connect, String feature) {
        return connect.stream()
                .anyMatch(property -> property.name().equals(PROPERTY.name()) && has(property.value(), feature));
    }

    /** Whether the User Properties of a CONNECT list all required features. */
    static boolean areListed(List<UserProperty> connect) {
        return connect.stream()
                .anyMatch(property -> property.name().equals(PROPERTY.name()) && areListed(property.value()));
    }
}
