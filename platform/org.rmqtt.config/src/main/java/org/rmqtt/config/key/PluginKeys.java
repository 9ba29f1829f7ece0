package org.rmqtt.config.key;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;

/** The keys of plug-ins for those who set them at run time. */
@Component(name = "org.rmqtt.config.sync.PluginKeys")
public final class PluginKeys implements KeyCatalog {
    private final BundleContext context;

    // guarded by this
    private PluginCatalog catalog;
    private List<Long> bundles = List.of();

    /** For the bundles that the launcher has, or else for those in the framework. */
    @Activate
    public PluginKeys(BundleContext context) {
        this.context = context;
        catalog = InstalledBundle.catalog(context);
    }

    /** The current catalog. Without the launcher, it is replaced when a bundle is installed, updated or uninstalled. */
    public synchronized PluginCatalog catalog() {
        if (context.getProperty(PluginCatalog.FOLDER) == null) {
            List<Long> now =
                    Stream.of(context.getBundles()).map(Bundle::getLastModified).toList();
            if (!now.equals(bundles)) {
                bundles = now;
                catalog = InstalledBundle.catalog(context);
            }
        }
        return catalog;
    }

    private Section of(String plugin) {
        PluginCatalog current = catalog();
        current.refresh();
        return current.of(plugin);
    }

    @Override
    public Object convert(String plugin, String name, Object value) {
        Section section = of(plugin);
        return section == null ? Section.plain(value) : section.convert(name, value);
    }

    @Override
    public void check(String plugin, Map<String, ?> properties) {
        Section section = of(plugin);
        // the settings of a plug-in that does not run can be removed
        if (section != null
                && section.schema().needsReading()
                && properties.keySet().stream().anyMatch(key -> section.key(key) != null)) {
            section.schema().read(properties).usable();
        }
    }

    @Override
    public List<DeclaredKey> tableKeys(String plugin, Set<String> present) {
        Section section = of(plugin);
        if (section == null) {
            return List.of();
        }
        Descriptions descriptions =
                new Descriptions(catalog().declaration(plugin).orElseThrow(), section.schema());
        return section.schema().tableKeys(present).stream()
                .map(key -> new DeclaredKey(
                        key.name(),
                        key.type(),
                        key.absent(),
                        key.change(),
                        key.isRequired(),
                        descriptions.of(key),
                        key.whyIgnored(),
                        key.check()))
                .toList();
    }
}
