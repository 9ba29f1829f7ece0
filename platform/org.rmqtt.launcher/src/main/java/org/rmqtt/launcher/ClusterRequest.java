package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/**
 * What {@code rmqttd cluster} asks of a node that runs: the file {@code cluster.request} in its data folder, which the
 * cluster plug-in takes away and answers with {@code cluster.answer}.
 *
 * @param verb what is to be done
 * @param argument with what, or empty
 */
record ClusterRequest(String verb, String argument) implements ToolRequest {
    private static final long POLL_MILLIS = 50;
    private static final long TAKEN_MILLIS = 10_000;
    private static final long ANSWERED_MILLIS = 600_000;

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException, InterruptedException {
        boolean isRunning = DataLock.isHeld(dataDir);
        if (!isRunning && !(verb.equals("restore") && Files.isDirectory(dataDir))) {
            throw new IOException(
                    "no node is running on the data directory " + dataDir + "; select one with --data-dir");
        }
        if (!isRunning) {
            requireRestorable(dataDir);
        }
        String number = isRunning ? UUID.randomUUID().toString() : "at-start";
        Path file = dataDir.resolve("cluster.request");
        Path answer = dataDir.resolve("cluster.answer");
        Path written = dataDir.resolve("cluster.request." + number);
        Files.write(written, List.of(number, verb, argument));
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        if (!isRunning) {
            out.println("rmqttd: the node restores " + argument + " when it starts; its log shows the result");
            out.println(RestoreReport.ACCESS_NOTICE);
            return 0;
        }
        long start = System.nanoTime();
        boolean taken = false;
        while (true) {
            Thread.sleep(POLL_MILLIS);
            List<String> lines = Files.exists(answer) ? Files.readAllLines(answer) : List.of();
            if (lines.size() == 3 && lines.get(0).equals(number)) {
                boolean done = lines.get(1).equals("done");
                (done ? out : err).println("rmqttd: " + lines.get(2));
                if (done && verb.equals("restore")) {
                    out.println(RestoreReport.ACCESS_NOTICE);
                } else if (done && verb.equals("recover")) {
                    out.println(
                            "Access that was removed while this node was cut off may be granted again. Repeat those removals, password changes and bans.");
                }
                return done ? 0 : 1;
            }
            taken |= !Files.exists(file);
            long waited = (System.nanoTime() - start) / 1_000_000;
            if (!taken && waited > TAKEN_MILLIS && Files.deleteIfExists(file)) {
                err.println("rmqttd: no node with rmqtt-cluster-raft is running on the data directory " + dataDir);
                return 1;
            }
            if (waited > ANSWERED_MILLIS) {
                err.println("rmqttd: timeout: no response from the node within " + ANSWERED_MILLIS / 1000
                        + " s; see its log");
                return 1;
            }
        }
    }

    private void requireRestorable(Path dataDir) throws IOException {
        for (String file : List.of(argument, argument + ".md5")) {
            if (!Files.isReadable(Path.of(file))) {
                throw new IOException("the backup file " + file + " does not exist or is not readable");
            }
        }
        if (Files.isDirectory(dataDir.resolve("raft/log"))) {
            throw new IOException("this node already has a Raft log; empty " + dataDir.resolve("raft") + " first");
        }
    }
}
