package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;

/**
 * A paused server of Ratis still becomes a candidate, but asks for no votes. After the pause it would remain one until another server is
 * elected. The methods that start an election are package-private.
 */
public final class PausedElections {
    private PausedElections() {}

    /** Sets whether the server skips its elections. Does not block. */
    public static void setPaused(RaftServer.Division server, boolean isPaused) {
        ((RaftServerImpl) server).getRole().setLeaderElectionPause(isPaused);
    }

    /** Starts the election that a candidate has skipped. Blocks while the server writes its term and vote. */
    public static void startSkipped(RaftServer.Division server) {
        RaftServerImpl impl = (RaftServerImpl) server;
        synchronized (impl) {
            if (impl.getInfo().isAlive() && impl.getInfo().isCandidate()) {
                var unused = impl.getRole().shutdownLeaderElection();
                impl.getRole().startLeaderElection(impl, false);
            }
        }
    }
}
