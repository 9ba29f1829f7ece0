package org.rmqtt.config.sync;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Nearest;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;

/** The keys of plug-ins for those who set them at run time. */
@Component
public final class PluginKeys implements KeyCatalog {
    private final PluginCatalog catalog;

    /** For the bundles that the launcher has. */
    @Activate
    public PluginKeys(BundleContext context) {
        catalog = PluginCatalog.inFolder(
                context.getProperty(PluginCatalog.FOLDER), context.getProperty(PluginCatalog.DEPLOYED));
    }

    private Section of(String plugin) {
        catalog.refresh();
        return catalog.of(plugin);
    }

    @Override
    public Object convert(String plugin, String name, Object value) {
        Section section = of(plugin);
        if (section == null) {
            return Section.plain(value);
        }
        DeclaredKey key = section.key(name);
        if (key == null) {
            String text = section.schema().expandsVariables()
                    ? name + " is not a known key"
                    : "unknown key " + name + " of " + plugin;
            throw new IllegalArgumentException(
                    text + Nearest.hint(name, section.schema().beside(name)));
        }
        if (!key.acts()) {
            throw new IllegalArgumentException(name + " has no effect: " + key.whyIgnored());
        }
        return section.convert(key, value);
    }

    @Override
    public void check(String plugin, Map<String, ?> properties) {
        Section section = of(plugin);
        if (section != null && section.schema().needsReading()) {
            section.schema().read(properties).usable();
        }
    }

    @Override
    public List<DeclaredKey> tableKeys(String plugin, Set<String> present) {
        Section section = of(plugin);
        return section == null ? List.of() : section.schema().tableKeys(present);
    }
}
