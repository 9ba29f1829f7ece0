package org.rmqtt.config.link;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.rmqtt.config.key.PluginCatalog;

/** The configuration that links are set up in. Calls block. */
interface LinkStore {
    /** The properties by PID. */
    Map<String, Map<String, Object>> properties();

    PluginCatalog catalog();

    /** The file that a setting names. */
    Path file(String name);

    /**
     * Changes keys of {@code rmqtt-link}, either all or none.
     *
     * @param edit gives the changes for the current values; a null value removes its key
     * @param warnings gets what the operator still has to do
     * @return where the changes are, such as the name of a file
     */
    String change(UnaryOperator<Map<String, Object>> edit, List<String> warnings) throws IOException;

    /** Starts {@code rmqtt-link}, now and after each restart. */
    void startPlugin() throws IOException;
}
