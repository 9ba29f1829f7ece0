package org.rmqtt.auth.file;

import java.nio.file.Path;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.test.support.format.Stub;

/** Starts the plug-in without a framework. */
final class TestAuth {
    private TestAuth() {}

    static FileAuth start(Path dataDir, Path passwd) {
        BundleContext context = Stub.of(
                BundleContext.class,
                Map.of("getProperty", dataDir.toString(), "registerService", Stub.of(ServiceRegistration.class)));
        return new FileAuth(context, Map.of("password_file", passwd.toString()));
    }
}
