package org.rmqtt.config.key;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.support.jar.DeploymentStore;

/**
 * The keys that the core and plug-ins declare with the header {@value MoreKeys#HEADER}, whether they are shipped or in the plug-in directory.
 * They are read from the jars, since files are checked before plug-ins are installed and without the framework. Of a plug-in's code
 * only its declared checks run. Thread-safe.
 *
 * <p>A method throws an {@link IllegalArgumentException} that names the jar if a shipped one cannot be read.
 */
public final class PluginCatalog {
    /** The framework property in which the launcher names the folder with the bundles. */
    public static final String FOLDER = "rmqtt.bundles.dir";

    /** The framework property in which the launcher names the plug-in directory. */
    public static final String DEPLOYED = "felix.fileinstall.dir";

    private static final String LISTENER = "listener";
    private static final String OURS = "org.rmqtt.";

    /** No plug-ins, and with large manifests. */
    private static final String LIBRARIES = "org.rmqtt.lib.";

    private final List<BundleJar> jars;
    private final Libraries libraries;
    private final DeployedJars deployed;

    /** Null until the manifests have been read. */
    private Map<String, Declaration> shipped;

    /** The sections of {@code rmqtt.toml} that shipped bundles declare; filled with {@link #shipped}. */
    private final Map<String, Declaration> sections = new TreeMap<>();

    /** Null until it is first needed. */
    private Map<String, Section> main;

    PluginCatalog(Stream<BundleJar> bundles, String pluginsDir) {
        this(bundles, pluginsDir, null);
    }

    private PluginCatalog(Stream<BundleJar> bundles, String pluginsDir, DeploymentStore store) {
        List<BundleJar> all = bundles.filter(jar -> jar.name().endsWith(".jar")).toList();
        Predicate<BundleJar> isOurs =
                jar -> jar.name().startsWith(OURS) && !jar.name().startsWith(LIBRARIES);
        jars = all.stream().filter(isOurs).toList();
        libraries = new Libraries(
                jars, new SharedLibraries(all.stream().filter(isOurs.negate()).toList()));
        deployed = new DeployedJars(pluginsDir, store, libraries);
        deployed.refresh();
    }

    /** For the shipped bundles in a folder, and those in the plug-in directory. Either may be null. */
    public static PluginCatalog inFolder(String folder, String pluginsDir) {
        String[] names = folder == null ? null : new File(folder).list();
        return new PluginCatalog(
                Stream.ofNullable(names).flatMap(Stream::of).map(name -> new BundleJar.Unpacked(Path.of(folder, name))),
                pluginsDir,
                // the launcher unpacks the bundles into the data directory
                folder == null || pluginsDir == null
                        ? null
                        : new DeploymentStore(Path.of(folder).toAbsolutePath().getParent()));
    }

    /** The same for shipped bundles that are resources of a class loader. */
    public static PluginCatalog inResources(ClassLoader loader, List<String> resources, String pluginsDir) {
        return new PluginCatalog(
                resources.stream().map(resource -> new BundleJar.Packed(loader, resource)), pluginsDir);
    }

    /** Reads the plug-in directory again; true if its declarations may have changed. */
    public synchronized boolean refresh() {
        return deployed.refresh();
    }

    /** The keys of a plug-in, or null if it declares none. */
    public Section of(String plugin) {
        return declaration(plugin).map(Declaration::section).orElse(null);
    }

    /** The sections of {@code rmqtt.toml} by the first part of their keys, without the listeners. */
    public synchronized Map<String, Section> main() {
        if (main == null) {
            shipped();
            Map<String, Section> all = new TreeMap<>(Catalog.SECTIONS);
            sections.forEach((name, declaration) -> all.put(name, declaration.section()));
            all.remove(LISTENER);
            main = Collections.unmodifiableMap(all);
        }
        return main;
    }

    /** The keys of a listener. */
    public synchronized Section listener() {
        shipped();
        return sections.get(LISTENER).section();
    }

    /** Where a plug-in declares its keys. A shipped plug-in's declaration cannot be replaced. */
    public synchronized Optional<Declaration> declaration(String plugin) {
        return Optional.ofNullable(shipped().get(plugin))
                .or(() -> deployed.declarations()
                        .filter(each -> each.plugin().equals(plugin))
                        .findFirst());
    }

    /** The plug-in whose file holds the properties of a PID: any of this project, and others that declare their keys. */
    public Optional<String> pluginOf(String pid) {
        String plugin = pid.replaceFirst("^org\\.", "").replace('.', '-');
        boolean isOfPlugin = pid.startsWith(OURS)
                || KeyCatalog.pid(plugin).equals(pid) && declaration(plugin).isPresent();
        return isOfPlugin ? Optional.of(plugin) : Optional.empty();
    }

    /** The shipped plug-ins that declare keys. */
    public synchronized Set<String> shippedPlugins() {
        return shipped().keySet();
    }

    /** The plug-ins that get a configuration without a file, given the names in {@code plugins.default_startups}. */
    public synchronized List<String> configured(List<String> listed) {
        return Stream.concat(shipped().values().stream(), deployed.declarations())
                .filter(each -> each.isConfigured(listed))
                .map(Declaration::plugin)
                .toList();
    }

    /** The plug-ins that declare keys, and start because their jars are in the plug-in directory. */
    public synchronized List<String> startedByDeployment() {
        return deployed.declarations()
                .filter(Declaration::isOnlyPlugin)
                .map(Declaration::plugin)
                .toList();
    }

    /** A message for each jar in the plug-in directory whose declarations cannot be read. */
    public synchronized List<String> failures() {
        return deployed.failures();
    }

    private Map<String, Declaration> shipped() {
        if (shipped == null) {
            Map<String, Declaration> all = new TreeMap<>();
            for (BundleJar jar : jars) {
                try {
                    for (Declaration each : Declaration.of(jar, libraries)) {
                        if (each.sectionName().isEmpty()) {
                            all.put(each.plugin(), each);
                        } else {
                            sections.put(each.sectionName(), each);
                        }
                    }
                } catch (IOException e) {
                    throw Declaration.unreadable(jar, e);
                }
            }
            shipped = all;
        }
        return shipped;
    }
}
