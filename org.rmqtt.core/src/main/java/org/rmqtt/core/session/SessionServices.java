package org.rmqtt.core.session;

import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.throttle.ThrottledClients;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.OpenWills;
import org.rmqtt.core.plugin.Events;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.state.Command.NodeRef;

/**
 * What all sessions use of the broker; each part may be used by any thread.
 *
 * @param log where commands go
 * @param registry the sessions of this node
 * @param hooks what plug-ins have hung in
 * @param events who wants to know what happens
 * @param retained the retained messages
 * @param delayed the delayed messages
 * @param cluster what is asked of a cluster
 * @param wills the wills that are not published yet
 * @param throttled the clients that are slowed down
 * @param presence reports who is connected
 */
public record SessionServices(
        Environment env,
        LogSwitch log,
        SessionRegistry registry,
        Hooks hooks,
        Events events,
        RetainedMessages retained,
        DelayedMessages delayed,
        ClusterSide cluster,
        OpenWills wills,
        ThrottledClients throttled,
        Presence presence) {
    /** This node in its present incarnation. */
    public NodeRef node() {
        return log.node();
    }
}
