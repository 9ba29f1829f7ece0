package org.rmqtt.launcher;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.rmqtt.launcher.startup.BundleStore;

/** The properties of the framework. */
final class FrameworkProperties {
    /** The prefix of framework properties that carry a command line option for an RMQTT key. */
    static final String OVERRIDE_PREFIX = "rmqtt.override.";

    private FrameworkProperties() {}

    static Map<String, String> of(CommandLineOptions options, NodeDirectories directories) throws IOException {
        Map<String, String> properties = new HashMap<>();
        properties.put(
                "org.osgi.framework.storage", directories.frameworkCache().toString());
        properties.put("org.osgi.framework.storage.clean", "onFirstInit");
        properties.put("org.osgi.framework.startlevel.beginning", Integer.toString(Installation.AFTERWARDS_LEVEL));
        properties.put("org.osgi.framework.system.packages.extra", extraPackages());
        // the launcher has the whole data folder locked
        properties.put("felix.cache.locking", "false");
        properties.put("felix.log.level", "1");
        properties.put("ds.showtrace", "false");
        // After this time, SCR gives up binding a service whose component is still activating, and never tries again.
        // Without any I/O, an activation can exceed the default of 5 s on an overloaded machine.
        properties.put("ds.lock.timeout.milliseconds", "30000");
        http(properties);
        if (directories.pluginsDir() != null) {
            // the name dates from Felix File Install, and plug-ins may read it
            properties.put("felix.fileinstall.dir", directories.pluginsDir().toString());
        }
        properties.put("rmqtt.version", Version.text());
        properties.put("rmqtt.data.dir", directories.dataDir().toString());
        properties.put(
                "rmqtt.bundles.dir", BundleStore.folder(directories.dataDir()).toString());
        if (directories.configFile() != null) {
            properties.put("rmqtt.config.file", directories.configFile().toString());
        }
        directories.overrides(options).forEach((key, value) -> properties.put(OVERRIDE_PREFIX + key, value));
        return properties;
    }

    /** Libraries on the class path of the launcher that bundles share. */
    private static String extraPackages() {
        return "org.slf4j;version=1.7.36,org.slf4j;version=2.0.20,org.slf4j.event;version=2.0.20,org.slf4j.helpers;version=1.7.36,"
                + "org.slf4j.helpers;version=2.0.20,org.slf4j.spi;version=2.0.20,"
                + "ch.qos.logback.classic;version=1.6.10,ch.qos.logback.classic.spi;version=1.6.10,"
                + "ch.qos.logback.classic.encoder;version=1.6.10,ch.qos.logback.core;version=1.6.10,"
                + "ch.qos.logback.core.rolling;version=1.6.10,ch.qos.logback.core.recovery;version=1.6.10,"
                + "ch.qos.logback.core.encoder;version=1.6.10,"
                + "ch.qos.logback.core.filter;version=1.6.10,"
                + "ch.qos.logback.core.spi;version=1.6.10,ch.qos.logback.core.util;version=1.6.10";
    }

    /** Jetty waits for its configuration; without one it would listen on all addresses, port 8080. */
    private static void http(Map<String, String> properties) {
        properties.put("org.apache.felix.http.host", "127.0.0.1");
        properties.put("org.apache.felix.http.enable", "false");
        // for escaped slashes in client ids; the console's PathFilter rejects what else this mode accepts
        properties.put("org.eclipse.jetty.UriComplianceMode", "LEGACY");
        properties.put("felix.webconsole.security.providers", "org.rmqtt.console");
    }
}
