package org.rmqtt.itest.compare;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import org.rmqtt.itest.fixture.Jvm;

/** A network namespace with only loopback, from which no program can reach another host, or another server of this machine. */
final class LoopbackNamespace {
    private static final String MARKER = "rmqtt.loopback.namespace";

    private LoopbackNamespace() {}

    static boolean isInside() throws IOException {
        return Boolean.getBoolean(MARKER)
                && NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .allMatch(InetAddress::isLoopbackAddress);
    }

    /** Runs a class in a new namespace, with the options of this JVM, and returns its exit code. */
    static int run(Class<?> main, List<String> arguments) throws IOException, InterruptedException {
        if (Boolean.getBoolean(MARKER)) {
            throw new IOException("The new network namespace has other addresses than loopback");
        }
        List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        if (!System.getProperty("user.name").equals("root")) {
            command.add("--map-root-user");
        }
        // without a multicast route, several integrations of Home Assistant fail to start
        command.addAll(List.of(
                "sh",
                "-c",
                "ip link set lo up && ip route add 224.0.0.0/4 dev lo src 127.0.0.1 && exec \"$@\"",
                "sh",
                Jvm.JAVA));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-D" + MARKER + "=true", "-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }
}
