package org.rmqtt.config.check;

import java.io.PrintStream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.config.key.Declaration;
import org.rmqtt.config.key.Descriptions;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;

/** {@code rmqttd check --reference}: prints the reference page of a plug-in from what its jar declares. */
public final class PluginReference {
    private PluginReference() {}

    /**
     * Prints the page.
     *
     * @param arguments the plug-in, the resources that are bundles with commas, and the plug-in directory or an empty text
     * @return 0, or 2 if no jar declares keys for the plug-in
     */
    public static int run(String[] arguments, PrintStream out, PrintStream err) {
        PluginCatalog catalog = ConfigCheck.catalog(arguments[1], arguments[2]);
        catalog.failures().forEach(text -> err.println("rmqttd: " + text));
        try {
            out.print(page(arguments[0], catalog));
            return 0;
        } catch (IllegalArgumentException e) {
            err.println("rmqttd: " + e.getMessage());
            return 2;
        }
    }

    private static String page(String plugin, PluginCatalog catalog) {
        Declaration declaration = catalog.declaration(plugin)
                .orElseThrow(() -> new IllegalArgumentException("no jar declares keys for " + plugin
                        + "; check the name, the --plugins-dir option and the header RMQTT-Keys"));
        Section section = catalog.of(plugin);
        Descriptions descriptions = new Descriptions(declaration, section.schema());
        ReferenceTable table = new ReferenceTable();
        for (DeclaredKey key : section.schema().declared()) {
            String name = key.name().replace(".#.", ".<n>.");
            table.add(name, key);
            table.set(name, "description", descriptions.of(key));
        }
        section.schema().aliases().forEach(table::alias);
        return "### " + plugin + ".toml (PID `" + section.pid() + "`)\n\n" + table.render("");
    }
}
