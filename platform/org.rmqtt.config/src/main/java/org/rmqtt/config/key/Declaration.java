package org.rmqtt.config.key;

import java.io.IOException;
import java.lang.annotation.AnnotationFormatError;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;

/** One clause of the header {@value MoreKeys#HEADER}: a plug-in and its settings interface, which is loaded on first use. Thread-safe. */
public final class Declaration {
    private static final String ALWAYS = "configuration=always";
    private static final String LISTED = "configuration=listed";

    /** Followed by a section of {@code rmqtt.toml}, whose keys the interface declares. Only shipped bundles can use it. */
    private static final String SECTION = "section=";

    private final JarClasses classes;
    private final String plugin;
    private final String type;
    private final String attribute;
    private final boolean isOnlyPlugin;
    private Section section;

    /** Null until it is first needed. */
    private Boolean isSecurity;

    private Declaration(JarClasses classes, String clause, String plugins) throws IOException {
        String[] parts = clause.strip().split("\\s*;\\s*", 2);
        String[] names = parts[0].split("\\s*=\\s*");
        attribute = parts.length < 2 ? "" : parts[1];
        if (names.length != 2 || !(List.of("", ALWAYS, LISTED).contains(attribute) || attribute.startsWith(SECTION))) {
            throw new IOException(MoreKeys.HEADER + " is invalid: expected plug-in=interface, found " + clause);
        }
        this.classes = classes;
        plugin = names[0];
        type = names[1];
        isOnlyPlugin = plugins != null && plugins.strip().equals(plugin);
    }

    /** The clauses in the manifest of a jar. */
    static List<Declaration> of(BundleJar jar, Libraries libraries) throws IOException {
        Attributes headers = jar.headers();
        List<Declaration> all = new ArrayList<>();
        if (headers.getValue(MoreKeys.HEADER) != null) {
            JarClasses classes = libraries.classesOf(jar, headers);
            for (String clause : headers.getValue(MoreKeys.HEADER).split(",")) {
                all.add(new Declaration(classes, clause, headers.getValue(PluginRegistry.HEADER)));
            }
        }
        return all;
    }

    String plugin() {
        return plugin;
    }

    /** The section of {@code rmqtt.toml} that it declares; empty for a plug-in. */
    String sectionName() {
        return attribute.startsWith(SECTION) ? attribute.substring(SECTION.length()) : "";
    }

    /** Whether it gets a configuration without a file, given the names in {@code plugins.default_startups}. */
    boolean isConfigured(List<String> listed) {
        return attribute.equals(ALWAYS) || attribute.equals(LISTED) && listed.contains(plugin);
    }

    /** Whether the bundle has no other plug-in, so that this one starts with it. */
    boolean isOnlyPlugin() {
        return isOnlyPlugin;
    }

    /** Whether the plug-in decides who may connect, sign in or use a topic. */
    public synchronized boolean isSecurity() {
        if (isSecurity == null) {
            isSecurity = SecurityBundles.contains(plugin, classes.jar());
        }
        return isSecurity;
    }

    /** The name of the settings interface. */
    public String type() {
        return type;
    }

    /** An entry of the jar or of its library, or null. */
    public byte[] resource(String name) throws IOException {
        return classes.entry(name);
    }

    /** Throws an {@link IllegalArgumentException} that names the jar if the interface cannot be loaded. */
    synchronized Section section() {
        if (section == null) {
            try {
                String pid = KeyCatalog.pid(plugin);
                KeySchema schema = KeySchema.of(classes.loadClass(type));
                section = new Section(
                        pid,
                        sectionName().isEmpty()
                                ? schema
                                : KeySchema.of(schema.declared().stream()
                                        .filter(key -> !Catalog.isDerived(pid, key.name()))
                                        .toList()),
                        schema);
            } catch (ClassNotFoundException | RuntimeException | LinkageError | AnnotationFormatError e) {
                throw unreadable(classes.jar(), e);
            }
        }
        return section;
    }

    static IllegalArgumentException unreadable(BundleJar jar, Throwable cause) {
        return new IllegalArgumentException("failed to read the keys declared in " + jar.name() + ": " + cause, cause);
    }
}
