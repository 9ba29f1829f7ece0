package org.rmqtt.link;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * What a side supports beyond the first version of the protocol. The dialing side lists its features in both CONNECT packets, and the
 * accepting side in its greeting. A reader ignores unknown names.
 */
public enum Feature {
    /** The dialing side delays a message until the announcement that its stamp names is in effect. */
    INTEREST("interest"),

    /** The sides compare their retained messages. */
    RETAINED("retained");

    private static final String PROPERTY = LinkIds.PREFIX + "features";

    private final String wireName;

    Feature(String wireName) {
        this.wireName = wireName;
    }

    /** The names of this version's features, with commas between them. */
    static String own() {
        return names(feature -> true);
    }

    private static String names(Predicate<Feature> which) {
        return Arrays.stream(values())
                .filter(which)
                .map(feature -> feature.wireName)
                .collect(Collectors.joining(","));
    }

    /** Some of them as a User Property of CONNECT. */
    static UserProperty property(Predicate<Feature> which) {
        return new UserProperty(PROPERTY, names(which));
    }

    static Set<Feature> parse(String names) {
        List<String> listed = Arrays.asList(names.split(",", -1));
        Set<Feature> features = EnumSet.allOf(Feature.class);
        features.removeIf(feature -> !listed.contains(feature.wireName));
        return Collections.unmodifiableSet(features);
    }

    /** The features of the side that has sent a CONNECT with these properties. */
    public static Set<Feature> of(List<UserProperty> connect) {
        return connect.stream()
                .filter(property -> property.name().equals(PROPERTY))
                .findFirst()
                .map(property -> parse(property.value()))
                .orElse(Set.of());
    }
}
