package org.rmqtt.core.cluster;

import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;

/** The log of a node that is to be a member of a cluster, but is not: it takes nothing. */
final class RefusingLog implements StateLog {
    static final RefusingLog INSTANCE = new RefusingLog();

    private RefusingLog() {}

    @Override
    public void submit(Command command, ReplyHandler reply) {
        reply.onReply(new CommandReply.Refused(CommandReply.Reason.UNAVAILABLE));
    }
}
