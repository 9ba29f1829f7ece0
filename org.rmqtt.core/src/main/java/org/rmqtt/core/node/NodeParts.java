package org.rmqtt.core.node;

import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.session.Presence;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;

/**
 * What the single node needs of the broker.
 *
 * @param shells creates a session without a connection
 */
public record NodeParts(
        Environment env,
        long nodeId,
        List<SessionLoop> loops,
        LogSwitch log,
        Routing routing,
        SessionRegistry registry,
        Function<String, Session> shells,
        ObligationRunner obligations,
        Counters counters,
        Presence presence) {}
