package org.rmqtt.itest.containers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.rmqtt.itest.fixture.Tools;

/**
 * What remains of the broker in a container's JVM after a full garbage collection. Poll it: some threads terminate only after a
 * collection, and their classes are unloaded by the next one.
 *
 * @param threads the names of the threads of the broker and its libraries
 * @param classes the names of their loaded classes, once for each class loader
 */
record Leftovers(List<String> threads, List<String> classes) {
    private static final Pattern THREAD = Pattern.compile(
            "(?m)^\"((?:rmqtt-|grpc-|kafka-|HttpClient-|JvmPauseMonitor|globalEventExecutor|timer\\d|[^\"\\n]*-thread\\d)[^\"\\n]*)\" #");
    private static final Pattern CLASS =
            Pattern.compile("--((?:org\\.rmqtt|io\\.netty|io\\.grpc|org\\.apache\\.ratis)\\.[^/\\s]+)/");

    /** Inspects a JVM, and writes the output of jcmd to a directory. */
    static Leftovers of(long pid, Path directory) throws IOException, InterruptedException {
        jcmd(pid, directory, "GC.run");
        return new Leftovers(
                find(THREAD, jcmd(pid, directory, "Thread.print")),
                find(CLASS, jcmd(pid, directory, "VM.class_hierarchy")));
    }

    /**
     * The loaded classes of one package and its subpackages. On Java 17, some bundles may remain: the method handles that all records
     * share hold a class of their last user (JDK-8078641), and the delay thread of CompletableFuture holds its first user.
     */
    List<String> classesIn(String prefix) {
        return classes.stream().filter(name -> name.startsWith(prefix + ".")).toList();
    }

    private static List<String> find(Pattern pattern, String output) {
        return pattern.matcher(output)
                .results()
                .map(row -> row.group(1))
                .sorted()
                .toList();
    }

    private static String jcmd(long pid, Path directory, String command) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return Tools.run(directory, jcmd, Long.toString(pid), command);
    }

    @Override
    public String toString() {
        List<String> packages = classes.stream()
                .map(name -> name.substring(0, name.lastIndexOf('.')))
                .distinct()
                .toList();
        return "threads " + threads + ", " + classes.size() + " classes in " + packages;
    }
}
