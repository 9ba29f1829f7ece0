package org.rmqtt.runtime.plugin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.rmqtt.api.broker.PluginView;

/** What an operator has added to the shipped bundles. Any thread. */
record Deployments(BundleContext context) {
    /** The launcher installs its bundles by reference. Without the launcher, every bundle counts as shipped. */
    boolean has(Bundle bundle) {
        return context.getProperty("rmqtt.bundles.dir") != null
                && bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID
                && bundle.getSymbolicName() != null
                && !bundle.getLocation().startsWith("reference:");
    }

    List<Bundle> bundles() {
        return Arrays.stream(context.getBundles()).filter(this::has).toList();
    }

    /** The jars in the --plugins-dir directory that are not bundles, by file name. File Install skips them without a word. */
    List<PluginView> ignoredJars() {
        String directory = context.getProperty("felix.fileinstall.dir");
        if (directory == null) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(Path.of(directory))) {
            return files.filter(file -> file.toString().endsWith(".jar") && Files.isRegularFile(file))
                    .filter(file ->
                            context.getBundle(file.toFile().toURI().normalize().toString()) == null)
                    .flatMap(file -> defect(file).stream()
                            .map(defect ->
                                    new PluginView(file.getFileName().toString(), "", PluginView.State.FAILED, defect)))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            // File Install reports a directory that it cannot read
            return List.of();
        }
    }

    private static Optional<String> defect(Path file) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            return manifest != null && manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME) != null
                    ? Optional.empty()
                    : Optional.of("not an OSGi bundle: the manifest has no Bundle-SymbolicName");
        } catch (IOException e) {
            // with the size, the explanation changes while the file is being copied, and is not logged
            return Optional.of(
                    "not a valid jar: " + e.getMessage() + " (" + file.toFile().length() + " bytes)");
        }
    }
}
