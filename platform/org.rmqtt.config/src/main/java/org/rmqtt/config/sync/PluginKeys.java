package org.rmqtt.config.sync;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Descriptions;
import org.rmqtt.config.key.InstalledBundle;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;

/** The keys of plug-ins for those who set them at run time. */
@Component
public final class PluginKeys implements KeyCatalog {
    private final PluginCatalog catalog;

    /** For the bundles that the launcher has. */
    @Activate
    public PluginKeys(BundleContext context) {
        catalog = InstalledBundle.catalog(context);
    }

    private Section of(String plugin) {
        catalog.refresh();
        return catalog.of(plugin);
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
        Descriptions descriptions = new Descriptions(catalog.declaration(plugin).orElseThrow(), section.schema());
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
