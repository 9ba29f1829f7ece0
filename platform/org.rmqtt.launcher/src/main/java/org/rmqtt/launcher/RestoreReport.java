package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collection;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.support.backup.Archive;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.support.backup.RestorePlan;

/** Tells the operator what a restore has done, and what to do next. */
record RestoreReport(RestoreRequest request, Archive archive, NodeLayout target, RestorePlan plan) {
    /** No restore gives access back unannounced. */
    static final String ACCESS_NOTICE = """
            Access that was removed after the backup is granted again. Before clients connect, remove again any user,
            account or API token that was removed since, change again each password that was replaced since, repeat
            later bans, and install the current CRL where it is missing. Certificates that were issued since stay valid.
            If `rmqttd cert list` lacks one, `rmqttd cert revoke --serial` revokes it.
            The grants of links and their secrets are also those of the backup. Remove, disable or narrow again any grant
            that was changed since, and replace again each link secret that was replaced since.""";

    void print(Collection<Path> asides, PrintStream out) throws IOException {
        String id = archive.nodeId();
        out.println("Restored " + (id.isEmpty() ? "the node" : "node " + id)
                + (archive.created().isEmpty() ? "" : " as of " + archive.created()));
        boolean isConfigRestored = archive.hasConfiguration() && !request.keepsConfig();
        row("data", target.dataDir(), out);
        row("configuration", isConfigRestored ? target.configFile() : null, out);
        row("plug-in jars", archive.hasJars() ? target.pluginsDir() : null, out);
        asides.forEach(directory -> row("previous files", directory, out));
        plan.notes().forEach(note -> out.println("Note: " + note));
        if (!archive.missingFiles().isEmpty()) {
            out.println("Note: These files were missing at the backup: " + archive.missingFiles());
        }
        archive.logPosition().ifPresent(line -> out.println("Note: " + line));
        if (!archive.isComplete()) {
            out.println("Note: This archive is from an earlier release, and has only sessions and the cluster state."
                    + " Copy the configuration, `bans`, `http-api-accounts` and `http-api-tokens` by hand: without"
                    + " accounts and tokens, the HTTP API requires no authentication");
        } else if (!isConfigRestored) {
            out.println("Note: The configuration, password and key files were not restored");
        }
        out.println();
        out.println(ACCESS_NOTICE);
        out.println();
        printNextSteps(id, out);
    }

    private static void row(String label, @Nullable Path path, PrintStream out) {
        if (path != null) {
            out.printf("  %-15s %s%n", label, path);
        }
    }

    private void printNextSteps(String id, PrintStream out) {
        if (!archive.isOfCluster()) {
            out.println("Next, start the node, with the same environment variables as before:");
        } else if (request.role() == RestoreRequest.Role.FOUNDER) {
            out.println(
                    "Next, restore each other node from its own archive, with --join. If the nodes' addresses have");
            out.println("changed, edit them on all nodes. Start the others after this node has logged");
            out.println(
                    "`Operator request done`. Start this node first, with the same environment variables as before:");
        } else {
            out.println("Next, make sure that the cluster is running, or that the node that was restored with");
            out.println(
                    "--new-cluster has started. Then start this node, with the same environment variables as before:");
        }
        boolean needsId = !id.isEmpty() && !archive.hasAutomaticId() && !id.equals(plan.configuredId());
        String givenId = request.node().overrides().getOrDefault("node.id", needsId ? id : "");
        out.println("  rmqttd" + option("-f", target.configFile()) + option("--data-dir", target.dataDir())
                + option("--plugins-dir", target.pluginsDir()) + (givenId.isEmpty() ? "" : " --id " + givenId));
        if (NodeDirectories.serviceDataDir().filter(target.dataDir()::equals).isPresent()) {
            out.println("or start its service or container.");
        }
    }

    private static String option(String name, @Nullable Path path) {
        if (path == null) {
            return "";
        }
        String text = path.toString();
        return " " + name + " " + (text.matches("[\\w./:\\\\@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'");
    }
}
