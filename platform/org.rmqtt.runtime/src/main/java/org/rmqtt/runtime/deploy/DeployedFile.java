package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.support.jar.InvalidJarException;

/** One state of a jar in the plug-in directory. Confined to the deployer's thread. */
final class DeployedFile {
    /** The highest version wins, and then the latest file. */
    static final Comparator<DeployedFile> PRECEDENCE = Comparator.<DeployedFile, Version>comparing(file -> file.version)
            .thenComparing(file -> file.state.modified())
            .thenComparing(DeployedFile::name);

    /** Differs after a file was written or replaced. The stamp is the part that survives a restart. */
    record State(String stamp, FileTime modified, @Nullable Object fileKey) {}

    final Path path;
    final State state;

    /** Null if the file is invalid. */
    final @Nullable BundleFile jar;

    final Version version;

    /** Empty if not even the manifest is readable. */
    final String symbolicName;

    /** Why it is not installed. */
    @Nullable
    Failure rejection;

    /** Null for an invalid file that belongs to no bundle. */
    @Nullable
    Slot slot;

    /** Reads and verifies the file. */
    DeployedFile(Path path, State state) {
        this.path = path;
        this.state = state;
        BundleFile verified = null;
        Version parsed = Version.emptyVersion;
        try {
            BundleFile read = BundleFile.verify(path);
            parsed = Version.parseVersion(read.version());
            verified = read;
        } catch (InvalidJarException e) {
            rejection = new Failure(String.valueOf(e.getMessage()), false);
        } catch (IOException e) {
            rejection = new Failure("failed to read the file: " + e, false);
        } catch (IllegalArgumentException e) {
            rejection = new Failure("invalid Bundle-Version: " + e.getMessage(), false);
        }
        jar = verified;
        version = parsed;
        symbolicName = verified == null ? BundleFile.peekSymbolicName(path).orElse("") : verified.symbolicName();
    }

    String name() {
        return path.getFileName().toString();
    }

    boolean exportsPackages() {
        return jar != null && jar.has(Constants.EXPORT_PACKAGE);
    }

    /** Whether only one version of the bundle may run. Several versions of a library can. */
    static boolean isExclusive(@Nullable BundleFile jar) {
        return jar != null
                && (jar.has(PluginRegistry.HEADER)
                        || jar.has("Service-Component")
                        || (jar.has(Constants.BUNDLE_ACTIVATOR) && !jar.has(Constants.EXPORT_PACKAGE)));
    }

    /** Whether the file that is installed makes this one obsolete, so that its rejection no longer matters. */
    boolean isSupersededBy(DeployedFile installed) {
        return jar == null
                ? installed.state.modified().compareTo(state.modified()) > 0
                : PRECEDENCE.compare(installed, this) > 0;
    }
}
