package org.rmqtt.framework.test;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.rmqtt.test.support.Await.until;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginRegistry.PluginException;

/** A plug-in whose library comes after somebody wanted to start it. */
class LatePluginTest {
    private static Bundle install(String name, String... headers) throws IOException, BundleException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        attributes.putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        for (int i = 0; i < headers.length; i += 2) {
            attributes.putValue(headers[i], headers[i + 1]);
        }
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        new JarOutputStream(jar, manifest).close();
        return Framework.context().installBundle(name, new ByteArrayInputStream(jar.toByteArray()));
    }

    @Test
    void startsByItselfAsSoonAsItsLibraryIsThere() throws IOException, BundleException {
        Bundle plugin = install("late", "RMQTT-Plugin", "rmqtt-late", Constants.IMPORT_PACKAGE, "late.library");
        PluginRegistry plugins = Framework.with(PluginRegistry.class, registry -> registry);
        String trouble = assertThrows(PluginException.class, () -> plugins.start("rmqtt-late"))
                .getMessage();
        assertTrue(trouble.contains("late.library"), trouble);
        Bundle library = install("late.library", Constants.EXPORT_PACKAGE, "late.library");
        until("the plug-in is active", () -> plugin.getState() == Bundle.ACTIVE);
        plugin.uninstall();
        library.uninstall();
    }
}
