package org.rmqtt.http.api.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.host.Host;
import org.rmqtt.http.api.http.ApiException;

/**
 * Which jars this node accepts. The keys are in the section {@code plugins} of {@code rmqtt.toml}, and not in this plug-in's file, so that
 * neither the API nor the cluster configuration can change them. Any thread.
 */
record UploadPolicy(BundleContext context, ConfigurationAdmin configurations) {
    private static final String PID = "org.rmqtt.plugins";
    private static final String DEFAULT_SIZE = "64MB";

    /** The --plugins-dir directory, or null. */
    Path directory() {
        return Host.pluginDirectory(context).orElse(null);
    }

    /** Why this node accepts no change; null if it does. */
    String refusal() throws IOException {
        if (!"true".equals(setting("allow_upload", "false"))) {
            return "uploads are disabled; set plugins.allow_upload = true in rmqtt.toml";
        }
        if (directory() == null) {
            return "the node was started without --plugins-dir";
        }
        return Files.isWritable(directory()) ? null : directory() + " is not writable";
    }

    void requireAllowed() throws IOException {
        String refusal = refusal();
        if (refusal != null) {
            throw new ApiException(409, refusal);
        }
    }

    long maxBytes() throws IOException {
        return ConfigValues.parseSize(setting("max_upload_size", DEFAULT_SIZE));
    }

    void requireSize(long bytes) throws IOException {
        if (bytes > maxBytes()) {
            throw new ApiException(413, "the jar is larger than plugins.max_upload_size (" + maxBytes() + " bytes)");
        }
    }

    /** An upload replaces only a jar of the directory, and takes no other bundle's plug-in name. */
    void requireNoConflict(BundleJar jar) {
        String deployed = directory().toFile().toURI().normalize().toString();
        requireOwnNames(jar, DefaultPlugins.OF_THE_CORE, "org.rmqtt.core");
        for (Bundle other : context.getBundles()) {
            if (!jar.bundle().equals(other.getSymbolicName())) {
                requireOwnNames(
                        jar,
                        BundleJar.pluginNames(other.getHeaders("").get(PluginRegistry.HEADER)),
                        other.getSymbolicName());
            } else if (!other.getLocation().startsWith(deployed)) {
                throw new ApiException(
                        409, "bundle " + jar.bundle() + " is not from --plugins-dir, so an upload cannot replace it");
            }
        }
    }

    private static void requireOwnNames(BundleJar jar, List<String> taken, String owner) {
        for (String name : jar.plugins()) {
            if (taken.contains(name)) {
                throw new ApiException(409, "the plug-in name " + name + " belongs to bundle " + owner);
            }
        }
    }

    private String setting(String key, String absent) throws IOException {
        Dictionary<String, Object> section =
                configurations.getConfiguration(PID, "?").getProperties();
        Object value = section == null ? null : section.get(key);
        return value == null ? absent : value.toString();
    }
}
