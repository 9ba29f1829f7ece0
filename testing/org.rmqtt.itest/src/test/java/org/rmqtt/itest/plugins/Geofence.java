package org.rmqtt.itest.plugins;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;

/** The component of a plug-in that the broker does not ship. It prints the settings that it gets. */
public final class Geofence {
    @MoreKeys(
            checks = Check.class,
            prefix = "zones.#.",
            keys = {
                @MoreKeys.Key(name = "name", required = true, description = "The name of the zone."),
                @MoreKeys.Key(name = "radius", type = int.class, absent = "5", takes = @Takes(from = "1"))
            })
    @interface Config {
        @Takes(from = "1", to = "100")
        int max__radius() default 50;
    }

    static final class Check implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            for (Table zone : settings.tables("zones")) {
                if (zone.number("radius") > settings.number("max_radius")) {
                    throw zone.invalid("radius", "it exceeds max_radius");
                }
            }
            return List.of();
        }
    }

    /** Called when it starts, and after each change. */
    public void configure(Map<String, Object> properties) {
        Table settings = KeySchema.of(Config.class).read(properties).settings();
        System.out.println("Geofence: max " + settings.number("max_radius") + ", "
                + settings.tables("zones").stream()
                        .map(zone -> zone.text("name") + " " + zone.number("radius"))
                        .toList());
    }
}
