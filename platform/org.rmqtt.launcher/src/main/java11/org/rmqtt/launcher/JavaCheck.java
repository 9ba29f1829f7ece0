package org.rmqtt.launcher;

/** The main class of {@code rmqtt.jar}. It is compiled for Java 11, so that a JVM which cannot load {@link Main} can say why. */
public final class JavaCheck {
    private static final int REQUIRED = 25;

    private JavaCheck() {}

    /** Passes the command line to {@link Main}. */
    public static void main(String[] args) {
        int running = Runtime.version().feature();
        if (running < REQUIRED) {
            System.err.println("rmqttd: this is Java " + running + "; Java " + REQUIRED + " or later is required");
            System.exit(1);
        }
        Main.main(args);
    }
}
