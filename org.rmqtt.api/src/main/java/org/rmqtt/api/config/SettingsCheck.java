package org.rmqtt.api.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Checks what annotations cannot express, such as a constraint between two keys. {@link MoreKeys#checks} names the class, which has
 * a constructor without arguments.
 *
 * <p>It also runs while its bundle is not installed, and in {@code rmqttd check}, which has no framework. It may therefore use only
 * the JDK, this API and the classes of its own jar and of its nested jars. It must be thread-safe and must have no side
 * effects. All methods but {@link #check} may block.
 */
@ConsumerType
public interface SettingsCheck {
    /**
     * Checks settings whose values are valid one by one, whenever they are loaded or changed.
     *
     * @throws InvalidSettingException instead of returning one finding that rejects the settings
     */
    default List<Finding> check(Table settings) {
        return List.of();
    }

    /**
     * Finds what would keep the plug-in from using valid settings on this node, such as a required key that is not set or a file
     * that cannot be read. It may read local files, but must not connect to a server.
     *
     * <p>The broker calls this before it starts the plug-in at run time, and before it changes the settings of a running one. A
     * {@link Finding.Kind#INVALID} finding refuses both, and a {@link Finding.Kind#FLAW} only a change. A finding whose text
     * also applies to the previous settings refuses nothing. {@code rmqttd check} reports all findings.
     *
     * @param files resolves a file name as {@link ConfigFile#beside} does
     * @throws IllegalArgumentException instead of returning one invalid finding
     */
    default List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return List.of();
    }

    /**
     * Finds what would keep the plug-in from working on a node. {@code rmqttd check} calls this for a plug-in that would be
     * started. The broker calls it after {@link #checkUsable}, and its findings refuse the same. Nothing is refused at startup, so
     * the plug-in itself has to handle these cases too.
     *
     * @param node the values of {@code rmqtt.toml} by key, without listeners; {@code node.id} and {@code http.laddr} are always set
     */
    default List<Finding> checkStart(Table settings, Map<String, Object> node) {
        return List.of();
    }

    /**
     * For an authenticator: estimates the CPU time that this machine needs to verify the password of each user once, as after a restart.
     * Only {@code rmqttd check --production} calls this.
     *
     * @param files as for {@link #checkUsable}
     * @param dataDir the node's data directory, which may not exist
     * @return empty if the plug-in cannot list its users
     */
    default Optional<Duration> loginCpuTime(Table settings, Function<String, Path> files, Path dataDir) {
        return Optional.empty();
    }

    /**
     * Finds the access that the previous release would give back, because it ignores some of the plug-in's data. {@code rmqttd check
     * --rollback} and the status of an update call this for a plug-in that is configured to start.
     *
     * @param dataDir the node's data directory, which may not exist
     * @return one sentence for each risk, with its remedy
     */
    default List<String> checkRollback(Table settings, Path dataDir) {
        return List.of();
    }

    /**
     * The same, for a check that reads the files that the settings name.
     *
     * @param files as for {@link #checkUsable}
     */
    default List<String> checkRollback(Table settings, Function<String, Path> files, Path dataDir) {
        return checkRollback(settings, dataDir);
    }
}
