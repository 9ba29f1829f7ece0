package org.rmqtt.launcher;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the class data sharing archive that {@code rmqttd} asks for, when a single node shuts down. Thread-safe. */
final class ClassArchive {
    private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);

    /** The file to write, or empty. The JVM then runs with {@code -XX:+RecordDynamicDumpInfo}. */
    private final String file = System.getProperty("rmqtt.class.archive", "");

    private volatile boolean hasBooted;
    private volatile boolean wasClustered;

    /** Whether the classes of bundles must be tracked, to link them before an archive is written. */
    boolean tracksClasses() {
        return !file.isEmpty() || isWrittenByJvm();
    }

    /** Set together with {@code -XX:ArchiveClassesAtExit}, which writes an archive unconditionally. */
    static boolean isWrittenByJvm() {
        return Boolean.getBoolean("rmqtt.archives.classes");
    }

    /** An archive from before the core has started would lack the classes that matter. */
    void coreStarted() {
        hasBooted = true;
    }

    /** A cluster node writes no archive: it has twice as many classes, and that would lengthen its downtime in a rolling update. */
    void bundleStarting(Bundle bundle) {
        String plugin = bundle.getHeaders("").get(Installation.PLUGIN_HEADER);
        if (plugin != null && plugin.startsWith("rmqtt-cluster-")) {
            wasClustered = true;
        }
    }

    boolean isDue() {
        return !file.isEmpty() && hasBooted && !wasClustered && ExitCode.get() == 0;
    }

    /** Writes under a name of its own first, because several nodes may share the directory. */
    void write() {
        Path archive = Path.of(file).toAbsolutePath();
        Path partial = Path.of(archive + "." + ProcessHandle.current().pid());
        try {
            // The JVM joins the arguments and splits them again at spaces outside of quotes.
            String quote = partial.toString().contains("\"") ? "'" : "\"";
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "vmCds",
                            new Object[] {new String[] {"dynamic_dump", quote + partial + quote}},
                            new String[] {String[].class.getName()});
            Files.move(partial, archive, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | JMException | JMRuntimeException e) {
            LOG.warn("Failed to write the class archive {}; the next start will be slower: {}", archive, e.toString());
        }
    }
}
