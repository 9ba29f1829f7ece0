package org.rmqtt.api.host;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.config.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The facts of a node that do not depend on the container. Thread-safe. */
public final class Host {
    private static final Logger LOG = LoggerFactory.getLogger(Host.class);

    private static final String DATA_DIRECTORY = "rmqtt.data.dir";

    private Host() {}

    /**
     * The data directory of the node: the framework property {@code rmqtt.data.dir}, or else {@code rmqtt-data} in Karaf's
     * directory, or else {@code rmqtt} in the data area of the framework. It is created if it is missing.
     *
     * @throws UncheckedIOException if it cannot be created
     */
    public static Path dataDirectory(BundleContext context) {
        String configured = context.getProperty(DATA_DIRECTORY);
        Path directory = configured == null || configured.isBlank() ? byDefault(context) : Path.of(configured.strip());
        if (!Files.isDirectory(directory)) {
            create(directory);
        }
        return directory;
    }

    /** {@code karaf clean} deletes the framework's data area. Data that is already there stays, where a rollback finds it. */
    private static Path byDefault(BundleContext context) {
        Path cached = inFramework(context);
        String karaf = context.getProperty("karaf.base");
        if (karaf == null) {
            return cached;
        }
        Path outside = Path.of(karaf, "rmqtt-data").toAbsolutePath();
        return Files.exists(cached) && !Files.exists(outside) ? cached : outside;
    }

    /** The area of the system bundle, because that of any other is deleted when the bundle is uninstalled. */
    private static Path inFramework(BundleContext context) {
        File directory = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).getDataFile("rmqtt");
        if (directory == null) {
            throw new IllegalStateException("the framework has no data area; set the property " + DATA_DIRECTORY);
        }
        return directory.toPath().toAbsolutePath();
    }

    private static void create(Path directory) {
        try {
            if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Directories.createDurably(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            } else {
                Directories.createDurably(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("failed to create the data directory " + directory + ": " + e, e);
        }
    }

    /** Whether the broker's own launcher has started the framework. */
    public static boolean isRmqttd(BundleContext context) {
        return context.getProperty("rmqtt.bundles.dir") != null;
    }

    /** The directory of {@code --plugins-dir}. In Karaf, the same framework property names the directory {@code etc}. */
    public static Optional<Path> pluginDirectory(BundleContext context) {
        return Optional.ofNullable(isRmqttd(context) ? context.getProperty("felix.fileinstall.dir") : null)
                .map(Path::of);
    }

    /** The release of the broker, for display. */
    public static String version(BundleContext context) {
        return Optional.ofNullable(context.getProperty("rmqtt.version"))
                .orElseGet(() -> context.getBundle().getVersion().toString());
    }

    /** Passes a request to the node's {@link NodeControl}, and logs an error if there is none. */
    public static void control(BundleContext context, Consumer<NodeControl> request) {
        try {
            ServiceReference<NodeControl> reference = context.getServiceReference(NodeControl.class);
            NodeControl control = reference == null ? null : context.getService(reference);
            if (control == null) {
                LOG.error("Failed to stop the node: neither org.rmqtt.runtime nor org.rmqtt.container is running");
                return;
            }
            request.accept(control);
        } catch (IllegalStateException e) {
            LOG.debug("The requesting bundle has stopped already", e);
        }
    }
}
