package org.rmqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.support.file.OwnerOnly;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.TomlText;

/**
 * The files and folders of a node.
 *
 * @param configFile the configuration file, or null for the built-in default
 * @param dataDir where everything that the node writes goes
 * @param pluginsDir the folder for hot deployment, or null
 */
record NodeDirectories(Path configFile, Path dataDir, Path pluginsDir) {

    static NodeDirectories of(CommandLineOptions options) throws IOException {
        Path config =
                options.configFile() == null ? find() : options.configFile().toAbsolutePath();
        if (config != null && !Files.isReadable(config)) {
            throw new IOException("the configuration file " + config + " "
                    + (Files.notExists(config) ? "does not exist" : "cannot be read: permission denied"));
        }
        if (config != null && Files.isDirectory(config)) {
            throw new IOException("the configuration file " + config
                    + " is a directory; Docker creates one when a mounted file does not exist");
        }
        Path data = options.dataDir() == null
                ? defaultDataDir(Path.of(""), config, nodeId(options, config))
                : options.dataDir();
        Path plugins = options.pluginsDir();
        if (plugins != null && !Files.isDirectory(plugins)) {
            throw new IOException("--plugins-dir " + plugins + " is not a directory");
        }
        return new NodeDirectories(
                config, data.toAbsolutePath().normalize(), plugins == null ? null : plugins.toAbsolutePath());
    }

    /** {@code data/<id>} in the working directory, unless it exists only beside the configuration file, where {@code init} creates it. */
    static Path defaultDataDir(Path workingDir, Path config, String nodeId) {
        Path relative = Path.of("data", nodeId);
        Path local = workingDir.resolve(relative);
        return config != null
                        && !Files.exists(local, LinkOption.NOFOLLOW_LINKS)
                        && !isHidden(local)
                        && Files.exists(config.resolveSibling(relative), LinkOption.NOFOLLOW_LINKS)
                ? config.resolveSibling(relative)
                : local;
    }

    /** The data directory that a command addresses. In the image and the Debian package, the default is that of the service. */
    static Path dataDirOfNode(CommandLineOptions options) throws IOException {
        Path data = of(options).dataDir();
        boolean isDefault = options.dataDir() == null
                && options.configFile() == null
                && options.overrides().isEmpty();
        return serviceDataDir()
                .filter(service -> isDefault && !Files.exists(data) && !Files.notExists(service))
                .orElse(data);
    }

    private static Path home() {
        return Path.of(System.getProperty("rmqtt.home", ".")).toAbsolutePath();
    }

    /** Empty unless this is the image or the Debian package. */
    static Optional<Path> serviceDataDir() {
        return Optional.of(home())
                .filter(home -> home.endsWith("opt/rmqtt"))
                .map(home -> home.resolve("../../var/lib/rmqtt/data").normalize());
    }

    /** The service's {@code --plugins-dir}, if the data directory is the service's. */
    static Optional<Path> servicePluginsDir(Path dataDir) {
        return serviceDataDir().filter(dataDir::equals).map(service -> home().resolve("plugins"));
    }

    /** The configuration file of a start without {@code -f}, or null. */
    static Path find() {
        String home = System.getProperty("rmqtt.home", ".");
        List<Path> places = List.of(
                Path.of("rmqtt.toml"),
                Path.of("config", "rmqtt.toml"),
                Path.of(home, "config", "rmqtt.toml"),
                Path.of("/etc/rmqtt/rmqtt.toml"));
        return places.stream()
                // a file that cannot be accessed must not be skipped for the next one, or for the built-in
                // configuration
                .filter(place -> Files.exists(place) || isHidden(place))
                .map(Path::toAbsolutePath)
                .findFirst()
                .orElse(null);
    }

    private static boolean isHidden(Path file) {
        Path directory = file.getParent();
        return directory != null && Files.isDirectory(directory) && !Files.isExecutable(directory);
    }

    /** The node id must be known before the configuration is read for good, since the data folder is named after it. */
    private static String nodeId(CommandLineOptions options, Path config) throws IOException {
        String id = configuredId(options, config, false);
        if (id == null) {
            return "1";
        }
        if (!id.equals(AutomaticNodeId.AUTO) && !id.matches("[1-9][0-9]{0,9}")) {
            throw new IOException("node.id = " + id + " is out of range: expected 1 to 2147483647");
        }
        return id;
    }

    /** Null if it is not set. With {@code onlyAuto}, a file that cannot say {@code auto} is not parsed, which shortens the start. */
    private static String configuredId(CommandLineOptions options, Path config, boolean onlyAuto) throws IOException {
        String id = options.overrides().get("node.id");
        if (id == null) {
            id = System.getenv().entrySet().stream()
                    .filter(variable -> variable.getKey().replace('.', '_').equalsIgnoreCase("RMQTT_NODE_ID"))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(null);
        }
        if (id == null && config != null) {
            String text = FileText.of(Files.readAllBytes(config)).text();
            if (onlyAuto && !text.matches("(?s).*[\"']auto[\"'].*")) {
                return null;
            }
            id = TomlText.of(text)
                    .find("node.id")
                    .map(entry -> plainId(text.substring(entry.valueStart(), entry.valueEnd())))
                    .orElse(null);
        }
        return id;
    }

    /** The value of a TOML string or integer. The parser is in a bundle, which validates the file later. */
    private static String plainId(String literal) {
        String id = literal.strip().replaceAll("^[\"'+]+|[\"']+$|_", "");
        if (!id.matches("0(x\\p{XDigit}{1,15}|o[0-7]{1,20}|b[01]{1,60})")) {
            return id;
        }
        int radix = id.startsWith("0x") ? 16 : id.startsWith("0o") ? 8 : 2;
        return Long.toString(Long.parseLong(id.substring(2), radix));
    }

    /** The options with the persisted node id in place of {@code auto}. Called after {@link #prepare}. */
    Map<String, String> overrides(CommandLineOptions options) throws IOException {
        Map<String, String> overrides = new HashMap<>(options.overrides());
        if (AutomaticNodeId.AUTO.equals(configuredId(options, configFile, true))) {
            overrides.put("node.id", AutomaticNodeId.of(dataDir));
        }
        return overrides;
    }

    /** Where the framework keeps its bundles' data while it runs. */
    Path frameworkCache() {
        return dataDir.resolve("felix-cache");
    }

    void prepare() throws IOException {
        Files.createDirectories(dataDir);
        if (!OwnerOnly.restrictDirectory(dataDir)) {
            // rules that were changed at run time have passwords, and the log names clients and topics
            OwnerOnly.restrictDirectory(dataDir.resolve("config"));
            OwnerOnly.restrictDirectory(dataDir.resolve("log"));
        }
        if (!Files.isWritable(dataDir)) {
            throw new IOException("the data directory " + dataDir + " is not writable");
        }
        DataLock.take(dataDir, Server.STOP_MILLIS, System.err);
        requireComplete(dataDir);
    }

    static void requireReadable(Path dataDir) throws IOException {
        if (Files.isDirectory(dataDir) && !Files.isExecutable(dataDir)) {
            throw new IOException("the data directory " + dataDir + " is not readable; run this as the node's user");
        }
    }

    static void requireComplete(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve(DataFiles.INCOMPLETE))) {
            throw new IOException("a restore of the data directory " + dataDir
                    + " was interrupted; run `rmqttd restore FILE --force` again");
        }
    }

    /** Tells backups where the node's files are. A node starts on a full disk too. */
    void record(CommandLineOptions options) {
        try {
            NodeLayout.current(
                            dataDir, configFile, pluginsDir, options.overrides().get("node.id"))
                    .record();
        } catch (IOException e) {
            System.err.println("rmqttd: failed to record the options of this start, so a backup may lack the"
                    + " configuration and the plug-in jars: " + Main.describe(e));
        }
    }
}
