package org.rmqtt.framework.test;

import static org.rmqtt.test.support.Await.until;

import java.util.Dictionary;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationAdmin;

/** A bundle writes to Config Admin directly, without the validation that the web console has. */
class ConfigAdminTest {
    @Test
    void anInvalidValueIsReverted() throws Exception {
        // the listener opens when the configuration has been installed
        Framework.port();
        BundleContext context = Framework.context();
        ConfigurationAdmin admin = context.getService(context.getServiceReference(ConfigurationAdmin.class));
        Dictionary<String, String> invalid = FrameworkUtil.asDictionary(Map.of("max_sessions", "many"));

        admin.getConfiguration("org.rmqtt.mqtt", "?").update(invalid);

        until("the value is reverted", () -> admin.listConfigurations("(max_sessions=many)") == null);
    }
}
