package org.rmqtt.sparkplug;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The keys of {@code rmqtt-sparkplug.toml}. */
@ObjectClassDefinition(name = "RMQTT Sparkplug", description = "Changes take effect immediately.")
@interface SparkplugConfig {
    @AttributeDefinition(
            name = "Replace the NDEATH timestamp",
            description = "Sets the timestamp of an NDEATH will to the time at which the broker publishes it.")
    boolean replace__death__timestamp() default true;
}
