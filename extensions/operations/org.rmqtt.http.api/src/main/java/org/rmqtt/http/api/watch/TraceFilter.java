package org.rmqtt.http.api.watch;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Network;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.node.AccessActions;

/**
 * Which events a trace is about; all that is not null must fit.
 *
 * @param clientId the publisher or the receiver
 * @param network where the client of the event is
 */
record TraceFilter(String clientId, Network network, String topics) implements Predicate<BrokerEvent> {
    static TraceFilter of(Body body) {
        String address = body.word("ipaddr", null);
        TraceFilter filter = new TraceFilter(
                body.word("clientid", null),
                address == null ? null : AccessActions.checked(() -> Network.parse(address)),
                body.word("topic", null));
        if (filter.equals(new TraceFilter(null, null, null)) && !body.flag("live", false)) {
            throw ApiException.bad("a trace requires clientid, ipaddr or topic");
        }
        if (filter.topics != null && !Topics.isValidFilter(filter.topics)) {
            throw ApiException.bad("field topic = '" + filter.topics + "' is not a valid topic filter");
        }
        return filter;
    }

    @Override
    public boolean test(BrokerEvent event) {
        return (clientId == null
                        || clientId.equals(event.clientId())
                        || event instanceof BrokerEvent.OfMessage e
                                && clientId.equals(e.message().origin().clientId()))
                && (topics == null || event.topic() != null && Topics.matches(topics, event.topic()))
                && (network == null || address(event).filter(network::contains).isPresent());
    }

    private static Optional<InetAddress> address(BrokerEvent event) {
        return switch (event) {
            case BrokerEvent.MessagePublished e ->
                Optional.ofNullable(e.message().origin().remoteAddress()).map(TraceFilter::host);
            case BrokerEvent.OfClient e -> addressOf(e.client());
            case BrokerEvent.MessageDropped e -> addressOf(e.client());
            case BrokerEvent.MessageQueued e -> addressOf(e.client());
            case BrokerEvent.MessageExpired _, BrokerEvent.SessionTerminated _ -> Optional.empty();
        };
    }

    private static Optional<InetAddress> addressOf(ClientInfo client) {
        return Optional.ofNullable(client)
                .map(known -> known.connection().remote().getAddress());
    }

    /** Null for what is no address, such as the server of a bridge. */
    private static InetAddress host(String withPort) {
        try {
            return Network.parse(withPort.substring(0, Math.max(0, withPort.lastIndexOf(':')))
                            .replace("[", "")
                            .replace("]", ""))
                    .address();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
