package org.rmqtt.support.link;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The configuration that links are set up in. Calls block. */
public interface LinkStore {
    /** With a tilde and a name, the PID of a listener. */
    String LISTENER_PID = "org.rmqtt.transport.listener";

    /** The properties by PID. */
    Map<String, Map<String, Object>> properties();

    /** Throws an {@link IllegalArgumentException} unless a key of a plug-in accepts a value. */
    void requireValid(String plugin, String key, Object value);

    /** Whether the node starts a cluster plug-in. */
    boolean isClustered();

    /** The file that a setting names. */
    Path file(String name);

    /**
     * Changes keys of a plug-in, either all or none.
     *
     * @param edit gives the changes for the current values; a null value removes its key
     * @param warnings gets what the operator still has to do
     * @return where the changes are, such as the name of a file
     */
    String change(String plugin, UnaryOperator<Map<String, Object>> edit, List<String> warnings) throws IOException;

    /** As {@link #change}, for the removal of the tables with a name. A cluster needs no quorum for it. */
    default String remove(String plugin, String name, UnaryOperator<Map<String, Object>> edit, List<String> warnings)
            throws IOException {
        return change(plugin, edit, warnings);
    }

    /** Describes the queue with a grant's name, as in "it has 5 messages"; empty if it is known to have none. */
    default Optional<String> backlog(String plugin, String grant) {
        return Optional.empty();
    }

    /** Starts a plug-in, now and after each restart. */
    void startPlugin(String plugin) throws IOException;
}
