package org.rmqtt.cluster.raft.server;

/** Runs a short task that blocks. */
final class Background {
    private Background() {}

    static void start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}
