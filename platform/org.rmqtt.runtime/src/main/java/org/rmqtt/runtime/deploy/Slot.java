package org.rmqtt.runtime.deploy;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.support.jar.BundleFile;

/** One bundle of the plug-in directory, with the files that are versions of it. Confined to the deployer's thread. */
final class Slot {
    final List<DeployedFile> files = new ArrayList<>();

    /** The name of the file, the symbolic name and the version of the jar that was accepted last. */
    String fileName;

    String symbolicName;
    String version;

    /** The file that is installed, or being installed; null if no file is usable. */
    @Nullable
    DeployedFile installed;

    /** The persisted copy of the last jar that has run. */
    @Nullable
    BundleFile stored;

    /** Null until the first change. */
    @Nullable
    ManagedBundle managed;

    Slot(BundleFile jar) {
        fileName = jar.file().getFileName().toString();
        symbolicName = jar.symbolicName();
        version = jar.version();
    }

    /** The file that should be installed. */
    @Nullable
    DeployedFile best() {
        return files.stream()
                .filter(file -> file.rejection == null)
                .max(DeployedFile.PRECEDENCE)
                .orElse(null);
    }

    String storedName() {
        return stored == null ? "" : stored.file().getFileName().toString();
    }
}
