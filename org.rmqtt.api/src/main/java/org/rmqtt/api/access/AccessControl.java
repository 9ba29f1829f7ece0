package org.rmqtt.api.access;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.TenantDecision;

/** The access control of this node, a service of the core. Thread-safe; nothing blocks. */
@ProviderType
public interface AccessControl {
    /**
     * The service property, true, of an authenticator, authoriser or gatekeeper that nobody may get past while its bundle is updated.
     * When it is unregistered, requests wait for its successor for ten seconds, and are refused after that, until its bundle is
     * {@linkplain #dismiss dismissed}. The services of a bundle with the header {@code RMQTT-Plugin} do not need the property.
     */
    String GUARDS = "rmqtt.guards";

    /**
     * The verdict on a request of a client, with the reason. The topic or filter is checked, rewritten and authorized as for a real
     * request. For a tenant's client, it may be in the local or the mounted form.
     */
    CompletionStage<Verdict.Known> explain(
            ClientInfo client, Authorizer.Action action, String topic, QoS qos, boolean retain);

    /** The tenant that a client would get if it connected with this client id and were authenticated. */
    default CompletionStage<TenantDecision> tenantOf(ClientInfo client) {
        return CompletableFuture.completedFuture(TenantDecision.NONE);
    }

    /**
     * Closes connections of this node with Administrative action (0x98). Their sessions stay.
     *
     * @param wanted says which; it runs on session loops, so it must be quick
     * @param why for the log and the clients
     */
    CompletionStage<Void> disconnect(Predicate<ClientInfo> wanted, String why);

    /**
     * Closes connections of this node with Use another server (0x9C). Their sessions stay.
     *
     * @param wanted as for {@link #disconnect}
     * @param serverReference the address that MQTT 5.0 clients are told to use, or an empty string
     */
    CompletionStage<Void> redirect(Predicate<ClientInfo> wanted, String serverReference);

    /** What to tell an operator if a listener beyond loopback lets anybody publish, with the line that ends it. */
    Optional<String> warning(ListenerInfo listener);

    /** A bundle of this symbolic name has been stopped on purpose: nothing waits for it. */
    void dismiss(String bundle);

    /** The symbolic names of the bundles whose security services are gone, and for which requests wait or are refused. */
    default Set<String> awaitedBundles() {
        return Set.of();
    }
}
