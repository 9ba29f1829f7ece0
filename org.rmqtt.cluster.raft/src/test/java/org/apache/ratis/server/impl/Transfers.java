package org.apache.ratis.server.impl;

import java.lang.reflect.Proxy;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/** Produces the outcome of a race in Ratis, through its package-private methods. */
public final class Transfers {
    private Transfers() {}

    /** Starts a leadership transfer that fails before Ratis has scheduled its timeout. */
    public static void failImmediately(RaftServer.Division leader) {
        LogAppender withoutFollower = (LogAppender) Proxy.newProxyInstance(
                Transfers.class.getClassLoader(),
                new Class<?>[] {LogAppender.class},
                (proxy, method, arguments) ->
                        method.getName().equals("getFollowerId") ? RaftPeerId.valueOf("gone") : null);
        ((RaftServerImpl) leader).getTransferLeadership().start(withoutFollower);
    }
}
