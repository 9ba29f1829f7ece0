package org.rmqtt.core.client;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;

/** The only caller of a {@link LinkConnection}. It fails closed. Confined to the connection's loop. */
final class LinkGuard {
    private static final AuthDecision.Deny FAILED =
            new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, "rmqtt-link has failed on the server");
    private static final Optional<AuthDecision.Deny> FAILED_REVOCATION = Optional.of(FAILED);
    private static final Interception DISCONNECT =
            new Interception.Refuse(ReasonCode.UNSPECIFIED_ERROR, FAILED.reasonString(), true);
    private static final Refusal STOPPED =
            new Refusal(ReasonCode.SERVER_UNAVAILABLE, "rmqtt-link has been stopped on the server");

    static final Refusal UNAVAILABLE = Refusal.of(FAILED);

    static final Permission OUTSIDE_GRANT = Permission.of(false, "it is outside the grant of the link", false, true);
    private static final Permission UNCHECKED = Permission.of(false, FAILED.reasonString(), true, false);

    private final ClientConnection client;
    private final Hooks hooks;
    private final Guarded<LinkGate> gate;
    private final Guarded<LinkConnection> link;
    private boolean isClosed;

    private LinkGuard(ClientConnection client, Hooks hooks, Guarded<LinkGate> gate, LinkConnection link) {
        this.client = client;
        this.hooks = hooks;
        this.gate = gate;
        this.link = gate.with(link);
    }

    /** Null if there is no gate, or it fails. */
    static @Nullable LinkGuard open(ClientConnection client, ClientInfo info, Connect connect) {
        Hooks hooks = client.context().services().hooks();
        Guarded<LinkGate> gate = hooks.linkGate();
        LinkConnection link = gate == null
                ? null
                : gate.call(each -> Optional.of(each.open(info, connect)), Optional.<LinkConnection>empty())
                        .orElse(null);
        return gate == null || link == null ? null : new LinkGuard(client, hooks, gate, link);
    }

    /** Calls back on the loop, at once or later, with null if the connection is admitted. */
    void admit(Consumer<@Nullable Refusal> then) {
        Optional<CompletionStage<AuthDecision>> stage = link.call(each -> Optional.of(each.admit()), Optional.empty());
        if (stage.isEmpty()) {
            then.accept(UNAVAILABLE);
            return;
        }
        PluginAnswers.orNow(
                client.connection().loop(),
                link.await(stage.get(), link.deadline(), HookResults::decision, FAILED),
                decision -> then.accept(decision instanceof AuthDecision.Deny deny ? Refusal.of(deny) : null));
    }

    /** Null if the plug-in fails. */
    @Nullable
    SiteClaim claim(SiteHolder holder) {
        return link.callOrNull(each -> Objects.requireNonNull(each.claim(holder)));
    }

    /** Why the connection must end; null if it may stay. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    Refusal revocation() {
        return hooks.linkGate() != gate
                ? STOPPED
                : link.call(each -> each.revocation().map(HookResults::decision), FAILED_REVOCATION)
                        .map(Refusal::of)
                        .orElse(null);
    }

    /** Disconnects a revoked connection. */
    void review() {
        Refusal refusal = client.isConnected() ? revocation() : null;
        if (refusal != null) {
            client.expel(ReasonCode.ADMINISTRATIVE_ACTION, refusal.detail());
        }
    }

    void onConnected() {
        if (!link.run(LinkConnection::onConnected)) {
            abort(UNAVAILABLE.detail());
        }
    }

    void onClosed() {
        if (!isClosed) {
            isClosed = true;
            boolean unused = link.run(LinkConnection::onClosed);
        }
    }

    Interception onPublish(Message message) {
        return link.call(each -> checked(each.onPublish(message)), DISCONNECT);
    }

    /** An outgoing message as it is sent; null if it is withheld. */
    @Nullable
    Message onDeliver(Message message) {
        Interception answer = link.call(each -> immediate(checked(each.onDeliver(message))), DISCONNECT);
        return switch (answer) {
            case Interception.Proceed _, Interception.Later _ -> message;
            case Interception.Replace replacement -> replacement.message();
            case Interception.Refuse refusal
            when refusal.disconnect() -> {
                // a closed connection discards it, so it stays in flight for the next one
                abort(refusal.reasonString());
                yield message.withTopic(LinkIds.PREFIX).withPayload(new byte[0]);
            }
            case Interception.Refuse _ -> null;
        };
    }

    /** The session detaches in a later task, since it may be in the middle of a write. */
    private void abort(String detail) {
        ReasonCode reason = ReasonCode.ADMINISTRATIVE_ACTION;
        client.connection().close(client.isV5() ? new Disconnect(reason, ClientConnection.reasonString(detail)) : null);
        client.connection().loop().execute(() -> client.disconnects().disconnect(reason, detail));
    }

    private static Interception checked(Interception answer) {
        if (HookResults.interception(answer) instanceof Interception.Replace replacement
                && !Topics.isValidName(replacement.message().topic())) {
            throw new IllegalArgumentException("the topic name is invalid");
        }
        return answer;
    }

    private static Interception immediate(Interception answer) {
        if (answer instanceof Interception.Later) {
            throw new IllegalArgumentException("a delivery cannot wait");
        }
        return answer;
    }

    /** This side's form of a filter; null if it is refused. */
    @Nullable
    String onFilter(String filter, boolean isUnsubscribe) {
        return link.call(each -> each.onFilter(filter, isUnsubscribe), Optional.<String>empty())
                .orElse(null);
    }

    /** Null if the access rules decide. The topic that the receiver of a direct message sees must be within the grant too. */
    @Nullable
    Permission refusal(Authorizer.Action action, String topic) {
        Addressing.Address to = action == Authorizer.Action.PUBLISH ? hooks.addressOf(topic) : null;
        Boolean permits = link.callOrNull(
                each -> each.permits(action, topic) && (to == null || each.permits(action, to.topic())));
        if (permits == null) {
            return UNCHECKED;
        }
        return permits ? null : OUTSIDE_GRANT;
    }
}
